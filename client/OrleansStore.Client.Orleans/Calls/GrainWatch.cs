using System.Runtime.CompilerServices;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Watches through routers: if one cannot continue, or its silo dies or freezes, the next resumes from the last token.</summary>
internal sealed class GrainWatch(IStoreRouter router, RetryLoop retries, WatchRequest request)
{
    // A silo sends a heartbeat every 2 s.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);

    // A silo answers within 5 s, even if it cannot serve the watch.
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(7);

    // Until the cluster notices a frozen silo, the next grain may be placed on it again.
    private static readonly TimeSpan FirstResumeTimeout = TimeSpan.FromSeconds(1);

    private readonly WatchProgress _progress = new(request);
    private TimeSpan _openTimeout = OpenTimeout;
    private long _servedAt;
    private string? _lastFault;

    /// <exception cref="StoreException">The store refuses the watch, it cannot begin in time, or it cannot continue from its position.</exception>
    public async IAsyncEnumerable<WatchEvent> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _servedAt = retries.Time.GetTimestamp();
        while (true)
        {
            var stream = new GrainWatchStream(router, request with { From = _progress.Token }, retries.Time, cancellationToken) { Timeout = _openTimeout };
            await using (stream)
            {
                while (await NextAsync(stream, cancellationToken) is { } received)
                {
                    yield return received;
                }
            }

            _openTimeout = stream.IsOpen ? FirstResumeTimeout : TimeSpan.FromTicks(Math.Min(_openTimeout.Ticks * 3 / 2, OpenTimeout.Ticks));
            _servedAt = stream.IsOpen ? retries.Time.GetTimestamp() : _servedAt;
            if (retries.Time.GetElapsedTime(_servedAt) >= retries.Options.Timeout)
            {
                if (!_progress.HasBegun)
                {
                    throw new StoreException(ErrorCode.Unavailable, $"The store cannot be watched now. {_lastFault}".TrimEnd(), isTransient: true);
                }

                if (_progress.ReportOutage(_lastFault) is { } outage)
                {
                    yield return outage;
                }
            }

            await Task.Delay(_progress.NextPause(retries), retries.Time, cancellationToken);
        }
    }

    /// <returns>Null if another router has to continue.</returns>
    private async ValueTask<WatchEvent?> NextAsync(GrainWatchStream stream, CancellationToken cancellationToken)
    {
        while (true)
        {
            RouterAnswer<WatchEvent>? answer;
            try
            {
                answer = await stream.ReadAsync();
            }
            catch (Exception reason) when (!cancellationToken.IsCancellationRequested)
            {
                // Orleans reports a lost silo with many exception types. The events so far are valid, and the token says where to resume.
                _lastFault = reason.Message;
                return null;
            }

            if (answer is { Result: null })
            {
                throw Verdicts.RefusalOf(answer);
            }

            if (answer?.Result is { Kind: WatchEventKind.Open })
            {
                // Older silos, and the router of this process, send no heartbeats.
                stream.Timeout = Timeout.InfiniteTimeSpan;
            }
            else if (answer?.Result is { } received && _progress.IsHeartbeat(received))
            {
                stream.Timeout = MaxSilence;
            }

            if (!_progress.Take(answer?.Result, out var deliver))
            {
                _lastFault = _progress.EndReason;
                return null;
            }

            if (deliver is not null)
            {
                return deliver;
            }
        }
    }
}
