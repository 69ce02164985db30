using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Discovery;

/// <summary>The last known instances of one service, which a watch keeps current. Safe for concurrent use.</summary>
internal sealed partial class WatchedService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _firstAttempt = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _watching;
    private volatile Known? _known;
    private volatile StoreException? _failure;

    /// <summary>Starts the watch, which runs until the token is cancelled.</summary>
    public WatchedService(StoreServices registry, string name, TimeProvider time, ILogger log, CancellationToken stopping) =>
        _watching = WatchAsync(registry, name, time, log, stopping);

    /// <summary>Returns the instances, and a token that fires when they change.</summary>
    /// <exception cref="StoreException">No list has been read yet. An empty list would send the request to a host of the same name.</exception>
    public async Task<(IReadOnlyList<ServiceInstanceInfo> Instances, IChangeToken Changed)> ReadAsync(CancellationToken cancellationToken)
    {
        await (await Task.WhenAny(_firstAttempt.Task, _watching).WaitAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        return _known is { } known
            ? (known.Instances, new CancellationChangeToken(known.Replaced.Token))
            : throw new StoreException(_failure!.Code, _failure.Message, _failure.IsTransient, _failure);
    }

    private async Task WatchAsync(StoreServices registry, string name, TimeProvider time, ILogger log, CancellationToken stopping)
    {
        for (; ; await Task.Delay(RetryDelay, time, stopping).ConfigureAwait(false))
        {
            try
            {
                await foreach (var snapshot in registry.WatchAsync(name, stopping).ConfigureAwait(false))
                {
                    var previous = _known;
                    (_known, _failure) = (new Known(snapshot.Instances), null);
                    _firstAttempt.TrySetResult();
                    await (previous?.Replaced.CancelAsync() ?? Task.CompletedTask).ConfigureAwait(false);
                }
            }
            catch (StoreException failure)
            {
                if (_failure?.Code != failure.Code)
                {
                    LogFailure(log, name, failure.Message);
                }

                _failure = failure;
                _firstAttempt.TrySetResult();
            }
        }
    }

    [LoggerMessage(EventId = 9410, Level = LogLevel.Warning, Message = "The instances of {Service} cannot be read. Any known ones stay in use. {Reason}")]
    private static partial void LogFailure(ILogger logger, string service, string reason);

    private sealed record Known(IReadOnlyList<ServiceInstanceInfo> Instances)
    {
        // It has no timer, and providers may still register with it after it has fired. So it is never disposed of.
        public CancellationTokenSource Replaced { get; } = new();
    }
}
