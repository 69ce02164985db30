using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>A watch that is read step by step, each step within a timeout. After a failure, the next step resumes from the last token.</summary>
internal sealed class ObservedWatch(IStore store, WatchRequest request, NemesisClock clock, TimeSpan timeout) : IAsyncDisposable
{
    private readonly CancellationTokenSource _timeout = new(Timeout.InfiniteTimeSpan, clock.Provider);
    private IAsyncEnumerator<WatchEvent>? _events;

    /// <summary>The last token that was delivered.</summary>
    public string? Token { get; private set; } = request.From;

    /// <summary>Reads up to the first event that meets a condition.</summary>
    /// <exception cref="StoreException">The watch has ended, or no such event came in time.</exception>
    public async Task ReadUntilAsync(Func<WatchEvent, bool> condition)
    {
        var events = _events ?? store.WatchAsync(request with { From = Token }, _timeout.Token).GetAsyncEnumerator(_timeout.Token);
        _events = null;
        _timeout.CancelAfter(timeout);
        try
        {
            while (await events.MoveNextAsync().ConfigureAwait(false))
            {
                Token = events.Current.Token ?? Token;
                if (condition(events.Current))
                {
                    _events = events;
                    return;
                }
            }

            throw new StoreException(ErrorCode.Unavailable, "The watch ended without a reason.");
        }
        catch (OperationCanceledException) when (_timeout.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The watch was silent for {timeout.TotalSeconds:0} s.");
        }
        finally
        {
            _timeout.CancelAfter(Timeout.InfiniteTimeSpan);
            if (_events is null)
            {
                await events.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_events is not null)
        {
            await _events.DisposeAsync().ConfigureAwait(false);
        }

        _timeout.Dispose();
    }
}
