namespace OrleansStore.Client;

/// <summary>The loop behind <see cref="LockExtensions.RunAsLeaderAsync"/>: wins the lock, runs the work for one term, and campaigns again.</summary>
internal static class LeaderCampaign
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    public static async Task RunAsync(
        IStore store, string name, Func<StoreLock, CancellationToken, Task> work, LockOptions? options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(work);
        while (true)
        {
            var held = await ElectAsync(store, name, options, cancellationToken).ConfigureAwait(false);
            await using var release = held.ConfigureAwait(false);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, held.HandleLostToken);
            try
            {
                await work(held, end.Token).ConfigureAwait(false);
                if (!held.IsLost || cancellationToken.IsCancellationRequested)
                {
                    return;
                }
            }
            catch (Exception e) when (e is OperationCanceledException or StoreException { Code: ErrorCode.LockLost }
                && held.HandleLostToken.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                // The lock was lost: campaign for the next term.
            }
        }
    }

    private static async ValueTask<StoreLock> ElectAsync(IStore store, string name, LockOptions? options, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await store.AcquireLockAsync(name, options, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException e) when (e.IsTransient)
            {
                await Task.Delay(RetryPause, LockExtensions.SourceOf(store).LockClock, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
