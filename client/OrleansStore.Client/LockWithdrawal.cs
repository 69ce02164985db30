namespace OrleansStore.Client;

/// <summary>Releases locks and queue entries that their callers will never use, so that they do not block others for their time to live.</summary>
internal static class LockWithdrawal
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Waits for the answer to a lock request and releases the queue entry that it got. Does not throw if the store is unreachable.</summary>
    public static async Task ReleaseAsync(ILockSource source, Task<LockPlace?> request)
    {
        try
        {
            if (await request.ConfigureAwait(false) is { } place)
            {
                await source.ReleaseLockAsync(place.Token, ReleaseTimeout, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is StoreException or ObjectDisposedException)
        {
            // The call fails or returns no lock in any case. An entry that remains expires, because it gets no keep-alives.
        }
    }

    /// <summary>Handles a lock request whose outcome is unknown. In the background, it settles the outcome and releases a lock that was granted.</summary>
    /// <param name="store">The store that sent the request.</param>
    /// <param name="name">The name of the lock.</param>
    /// <param name="unknown">The unknown outcome.</param>
    /// <param name="findPlace">Returns the queue entry of a request that was applied at a revision.</param>
    /// <returns>The exception for the caller.</returns>
    public static StoreException Abandon(IStore store, StoreKey name, OutcomeUnknownException unknown, Func<Revision, Task<LockPlace?>> findPlace)
    {
        _ = ReleaseAsync(LockExtensions.SourceOf(store), SettleAsync());
        return unknown.ToExpiringFailure("lock");

        async Task<LockPlace?> SettleAsync()
        {
            var options = new OutcomeOptions { Timeout = CallOptions.MaxTimeout };
            var settled = await store.GetOutcomeAsync(name, unknown.RequestId, options).ConfigureAwait(false);
            return settled is { Status: OutcomeStatus.Applied, Result: { } result } ? await findPlace(result.Revision).ConfigureAwait(false) : null;
        }
    }
}
