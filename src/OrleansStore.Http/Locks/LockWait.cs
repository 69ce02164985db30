namespace OrleansStore.Http.Locks;

/// <summary>Waits for a lock on behalf of a caller that does not want to poll.</summary>
internal static class LockWait
{
    // The timeout of one poll. The store holds a poll for half a second, and electing a new leader takes about a second.
    private static readonly TimeSpan QuestionTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits until the caller holds the lock. If the wait times out, the queue entry is deleted.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="place">The caller's queue entry.</param>
    /// <param name="wait">How long to wait.</param>
    public static async ValueTask<bool> WaitAsync(Exchange exchange, LockToken place, TimeSpan wait)
    {
        var store = exchange.Store;
        var aborted = exchange.Http.RequestAborted;

        // The wait time is added to the timeout of the request.
        exchange.Timeout += wait;
        var context = exchange.Enter(isWrite: true) with { Timeout = QuestionTimeout };
        for (var end = exchange.Elapsed + wait; exchange.Elapsed < end;)
        {
            var left = end - exchange.Elapsed;
            var answer = (await store.ReadAsync(
                place.Key, ReadConsistency.Linearizable, context with { Timeout = left < QuestionTimeout ? left : QuestionTimeout }, aborted)).Result;
            switch (answer)
            {
                case { Status: ReadStatus.Found, RetryAfter: null }:
                    return true;
                case { Status: ReadStatus.NotFound }:
                    return false;
                case { Status: ReadStatus.Found }:
                    break;
                default:
                    await Task.Delay(Pause, exchange.Facade.Time, aborted);
                    break;
            }
        }

        await LeaveAsync(exchange, place);
        return false;
    }

    /// <summary>Deletes a queue entry, whether or not the caller is still connected. If that fails, the entry expires for lack of keep-alives.</summary>
    public static async Task LeaveAsync(Exchange exchange, LockToken place)
    {
        var context = exchange.Enter(isWrite: true) with { Timeout = ReleaseTimeout };
        await exchange.Store.WriteAsync(Transaction.Of(Operation.Delete(place.Key)), default, context, CancellationToken.None);
    }
}
