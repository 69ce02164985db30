using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>A view of a store that adds a lock guard to every write.</summary>
/// <param name="store">The store.</param>
/// <param name="token">The lock.</param>
/// <param name="onLost">Called when the store refuses a write because this lock, or another lock of the write, is lost. May be null.</param>
internal sealed class FencedStore(IStore store, LockToken token, Func<Task>? onLost) : IStore, ILockSource, ILeaseSource
{
    private readonly Guard _guard = Guard.HoldsLock(token);

    public TimeProvider LockClock => Locks.LockClock;

    private ILockSource Locks => LockExtensions.SourceOf(store);

    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        store.GetAsync(key, options, cancellationToken);

    public async ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);

        // The lock guard goes last, so that the caller's guards keep their indexes.
        var fenced = new Transaction(
            [.. transaction.Guards, _guard], transaction.Operations, transaction.HasOtherwise ? transaction.Otherwise : default, StoreLimits.MaxValueBytes);
        return await FenceAsync(() => store.CommitAsync(fenced, options, cancellationToken)).ConfigureAwait(false);
    }

    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new DeletePrefixOptions();
        return FenceAsync(() => store.DeletePrefixAsync(prefix, options with { Locks = options.Locks.Add(token) }, cancellationToken));
    }

    public IStore InKeyspace(string name) => new FencedStore(store.InKeyspace(name), token, onLost);

    private async ValueTask<T> FenceAsync<T>(Func<ValueTask<T>> write)
    {
        try
        {
            return await write().ConfigureAwait(false);
        }
        catch (StoreException e) when (e.Code == ErrorCode.LockLost)
        {
            await (onLost?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
            throw;
        }
    }

    public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        store.ScanAsync(options, cancellationToken);

    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        store.WatchAsync(request, cancellationToken);

    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key,
        RequestId requestId,
        OutcomeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.GetOutcomeAsync(key, requestId, options, cancellationToken);

    public ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.TakeLockAsync(name, options, waits, timeout, cancellationToken);

    public ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.KeepLockAsync(place, timeout, cancellationToken);

    public ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.ReleaseLockAsync(place, timeout, cancellationToken);

    public ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.FindLockAsync(name, timeout, cancellationToken);

    public IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        Locks.ScanLocksAsync(prefix, cancellationToken);

    public IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) => Leases.ScanLeasesAsync(cancellationToken);

    public TimeProvider LeaseClock => Leases.LeaseClock;

    private ILeaseSource Leases => LeaseExtensions.SourceOf(store);

    public ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.MakeLeaseAsync(timeToLive, timeout, cancellationToken);

    public ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseAsync(lease, timeout, cancellationToken);

    public ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeasesAsync(leases, timeout, cancellationToken);

    public ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseWithOthersAsync(lease, timeout, cancellationToken);

    public ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.EndLeaseAsync(lease, timeout, cancellationToken);

    public ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.FindLeaseAsync(lease, timeout, cancellationToken);
}
