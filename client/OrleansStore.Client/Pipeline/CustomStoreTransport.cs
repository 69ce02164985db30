namespace OrleansStore.Client.Pipeline;

/// <summary>Turns requests back into calls of the public interfaces, so that the views also work over a user's own <see cref="IStore"/>.</summary>
internal sealed class CustomStoreTransport(IStore store) : ITransport
{
    public StorePlace Place => StorePlace.Of(store);

    private ILockSource Locks => LockExtensions.SourceOf(store);

    private ILeaseSource Leases => LeaseExtensions.SourceOf(store);

    public ValueTask<T> ExecuteAsync<T>(UnaryRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Get get => get.Return<T>(store.GetAsync(get.Key, get.Options, cancellationToken)),
        Request.Commit commit => commit.Return<T>(store.CommitAsync(commit.Transaction, commit.Options, cancellationToken)),
        Request.GetOutcome get => get.Return<T>(store.GetOutcomeAsync(get.Key, get.Id, get.Options, cancellationToken)),
        Request.DeletePrefix delete => delete.Return<T>(store.DeletePrefixAsync(delete.Prefix, delete.Options, cancellationToken)),
        Request.Count count => count.Return<T>(CountAsync(count.Options, cancellationToken)),
        Request.TakeLock take => take.Return<T>(Locks.TakeLockAsync(take.Name, take.Options, take.Waits, take.Timeout, cancellationToken)),
        Request.KeepLock keep => keep.Return<T>(Locks.KeepLockAsync(keep.Token, keep.Timeout, cancellationToken)),
        Request.ReleaseLock release => release.Return<T>(Locks.ReleaseLockAsync(release.Token, release.Timeout, cancellationToken)),
        Request.FindLock find => find.Return<T>(Locks.FindLockAsync(find.Name, find.Timeout, cancellationToken)),
        Request.GrantLease grant => grant.Return<T>(Leases.MakeLeaseAsync(grant.TimeToLive, grant.Timeout, cancellationToken)),
        Request.KeepLease keep => keep.Return<T>(Leases.KeepLeaseAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeaseInBatch keep => keep.Return<T>(Leases.KeepLeaseWithOthersAsync(keep.Lease, keep.Timeout, cancellationToken)),
        Request.KeepLeases keep => keep.Return<T>(Leases.KeepLeasesAsync(keep.Leases, keep.Timeout, cancellationToken)),
        Request.FindLease find => find.Return<T>(Leases.FindLeaseAsync(find.Lease, find.Timeout, cancellationToken)),
        Request.RevokeLease revoke => revoke.Return<T>(Leases.EndLeaseAsync(revoke.Lease, revoke.Timeout, cancellationToken)),
        Request.Collection or Request.Queue => throw new NotSupportedException(
            $"{store.GetType().Name} does not support collections or queues. Open them on a store of this library, or on a view of one."),
        _ => throw new NotSupportedException($"{store.GetType().Name} does not support the request {request.GetType().Name}."),
    };

    public IAsyncEnumerable<T> StreamAsync<T>(StreamRequest<T> request, CancellationToken cancellationToken) => request switch
    {
        Request.Scan scan => (IAsyncEnumerable<T>)store.ScanAsync(scan.Options, cancellationToken),
        Request.Watch watch => (IAsyncEnumerable<T>)store.WatchAsync(watch.Target, cancellationToken),
        Request.ListLocks list => (IAsyncEnumerable<T>)Locks.ScanLocksAsync(list.Prefix, cancellationToken),
        Request.ListLeases => (IAsyncEnumerable<T>)Leases.ScanLeasesAsync(cancellationToken),
        _ => throw new NotSupportedException($"{store.GetType().Name} does not support the request {request.GetType().Name}."),
    };

    // IStore has no method that counts.
    private async ValueTask<RecordCount> CountAsync(ScanOptions options, CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var _ in store.ScanAsync(options with { IncludeValues = false, Limit = null }, cancellationToken).ConfigureAwait(false))
        {
            count++;
        }

        return new RecordCount(count, options.Revision);
    }
}
