using System.Collections.Immutable;

namespace OrleansStore.Client.Pipeline;

/// <summary>Implements the public interfaces for every store of this library, by turning each call into a request for its transport.</summary>
/// <remarks>It is an interface with default methods, because a public class cannot have an internal base class.</remarks>
internal interface IForwardingStore : IStore, ILockSource, ILeaseSource
{
    ITransport Transport { get; }

    ValueTask<StoreItem?> IStore.GetAsync(StoreKey key, ReadOptions? options, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.Get(key, options), cancellationToken);

    ValueTask<WriteOutcome> IStore.CommitAsync(Transaction transaction, WriteOptions? options, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.Commit(transaction, options), cancellationToken);

    ValueTask<OutcomeResult> IStore.GetOutcomeAsync(StoreKey key, RequestId requestId, OutcomeOptions? options, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.GetOutcome(key, requestId, options), cancellationToken);

    ValueTask<DeletePrefixOutcome> IStore.DeletePrefixAsync(ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.DeletePrefix(prefix, options ?? new()), cancellationToken);

    IAsyncEnumerable<StoreItem> IStore.ScanAsync(ScanOptions? options, CancellationToken cancellationToken) =>
        Transport.StreamAsync(new Request.Scan(options ?? new()), cancellationToken);

    IAsyncEnumerable<WatchEvent> IStore.WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        Transport.StreamAsync(new Request.Watch(request), cancellationToken);

    ValueTask<LockPlace?> ILockSource.TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.TakeLock(name, options, waits, timeout), cancellationToken);

    ValueTask<LockStanding> ILockSource.KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.KeepLock(place, timeout), cancellationToken);

    ValueTask<bool> ILockSource.ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.ReleaseLock(place, timeout), cancellationToken);

    ValueTask<LockInfo?> ILockSource.FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.FindLock(name, timeout), cancellationToken);

    IAsyncEnumerable<ListedLock> ILockSource.ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        Transport.StreamAsync(new Request.ListLocks(prefix), cancellationToken);

    ValueTask<LeaseId> ILeaseSource.MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.GrantLease(timeToLive, timeout), cancellationToken);

    ValueTask<bool> ILeaseSource.KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.KeepLease(lease, timeout), cancellationToken);

    ValueTask<bool> ILeaseSource.KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.KeepLeaseInBatch(lease, timeout), cancellationToken);

    ValueTask<ImmutableArray<bool?>> ILeaseSource.KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.KeepLeases(leases, timeout), cancellationToken);

    ValueTask<LeaseState?> ILeaseSource.FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.FindLease(lease, timeout), cancellationToken);

    ValueTask<bool> ILeaseSource.EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Transport.ExecuteAsync(new Request.RevokeLease(lease, timeout), cancellationToken);

    IAsyncEnumerable<ListedLease> ILeaseSource.ScanLeasesAsync(CancellationToken cancellationToken) =>
        Transport.StreamAsync(new Request.ListLeases(), cancellationToken);
}
