using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>Batches the keep-alives of leases that are due at the same time into one request. Safe for concurrent use.</summary>
/// <param name="source">Sends them.</param>
internal sealed class LeaseKeeper(ILeaseSource source)
{
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private List<Waiter> _due = [];

    /// <inheritdoc cref="ILeaseSource.KeepLeaseWithOthersAsync"/>
    public async ValueTask<bool> KeepAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(lease, timeout, new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously));
        bool isFirst;
        lock (_lock)
        {
            isFirst = _due.Count == 0;
            _due.Add(waiter);
        }

        // The first caller sends the batch. Its cancellation does not cancel the request.
        var sending = isFirst ? SendAsync() : Task.CompletedTask;
        var lives = await waiter.Answer.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await sending.ConfigureAwait(false);
        return lives;
    }

    private async Task SendAsync()
    {
        await Task.Delay(BatchDelay, source.LeaseClock).ConfigureAwait(false);
        List<Waiter> due;
        lock (_lock)
        {
            (due, _due) = (_due, []);
        }

        // The shortest lease of a request decides how soon another address is tried.
        var parts = due.Chunk(StoreLimits.MaxKeptLeases);
        await Task.WhenAll(parts.Select(part => SendAsync(part, part.Min(static waiter => waiter.Timeout)))).ConfigureAwait(false);
    }

    /// <summary>Sends a batch of keep-alives. Results and failures go to the waiters, so this task never throws.</summary>
    private async Task SendAsync(Waiter[] part, TimeSpan timeout)
    {
        var sent = RequestAsync(part, timeout);
        await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        for (var i = 0; i < part.Length; i++)
        {
            if (!sent.IsCompletedSuccessfully)
            {
                part[i].Fail(sent.Exception?.InnerException ?? new TaskCanceledException(sent));
            }
            else if (sent.Result[i] is { } lives)
            {
                part[i].Answer.SetResult(lives);
            }
            else
            {
                part[i].Fail(new StoreException(ErrorCode.Unavailable, "The bucket of the lease did not answer in time.", isTransient: true));
            }
        }
    }

    private async Task<ImmutableArray<bool?>> RequestAsync(Waiter[] part, TimeSpan timeout) => part is [var single]
        ? [await source.KeepLeaseAsync(single.Lease, timeout, CancellationToken.None).ConfigureAwait(false)]
        : await source.KeepLeasesAsync([.. part.Select(static waiter => waiter.Lease)], timeout, CancellationToken.None).ConfigureAwait(false);

    private readonly record struct Waiter(LeaseId Lease, TimeSpan Timeout, TaskCompletionSource<bool> Answer)
    {
        public void Fail(Exception reason)
        {
            Answer.SetException(reason);

            // Observe the exception, because the caller may have stopped waiting.
            _ = Answer.Task.Exception;
        }
    }
}
