using System.Collections.Immutable;
using OrleansStore.Client.Interceptors;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>
/// A view of a store with session consistency. The nearest replica serves reads, and they reflect all earlier writes and reads through this object.
/// </summary>
/// <remarks>
/// <para>A read whose options set a consistency level uses that level. Writes of other callers may become visible slightly later than with linearizable reads.
/// After a lock is acquired through the session, all writes of its former holders are visible.</para>
/// <para>Safe for concurrent use. Concurrent calls are not guaranteed to see one another.</para>
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="position">The position that the caller has seen so far.</param>
public sealed class StoreSession(IStore store, StorePosition position) : IStore, ILockSource, ILeaseSource, IForwardingStore
{
    private readonly SessionInterceptor _interceptor = new(store, position);

    /// <summary>The position that the caller has seen. Its text continues the session elsewhere: in another process, or as <c>after=</c> over HTTP.</summary>
    public StorePosition Position => position;

    /// <inheritdoc/>
    ITransport IForwardingStore.Transport => _interceptor;

    private IForwardingStore View => _interceptor;

    /// <inheritdoc/>
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        View.GetAsync(key, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        View.CommitAsync(transaction, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> PutAsync(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition = default,
        string? contentType = null,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.PutAsync(key, value, condition, contentType, _interceptor.Track(options), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key,
        WriteCondition condition = default,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.DeleteAsync(key, condition, _interceptor.Track(options), cancellationToken);

    /// <inheritdoc/>
    public IStore Namespace(string name) => new NamespaceInterceptor(this, new StoreNamespace(name));

    /// <summary>Returns this session in another keyspace. Both share one <see cref="Position"/>.</summary>
    /// <inheritdoc cref="IStore.InKeyspace"/>
    public StoreSession InKeyspace(string name) => new(store.InKeyspace(name), position);

    /// <inheritdoc/>
    IStore IStore.InKeyspace(string name) => InKeyspace(name);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        View.ScanAsync(options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        View.DeletePrefixAsync(prefix, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key,
        RequestId requestId,
        OutcomeOptions? options = null,
        CancellationToken cancellationToken = default) => View.GetOutcomeAsync(key, requestId, options, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        View.WatchAsync(request, cancellationToken);

    /// <inheritdoc/>
    public TimeProvider LockClock => View.LockClock;

    /// <inheritdoc/>
    public ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.TakeLockAsync(name, options, waits, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.KeepLockAsync(place, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.ReleaseLockAsync(place, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.FindLockAsync(name, timeout, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        View.ScanLocksAsync(prefix, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) => View.ScanLeasesAsync(cancellationToken);

    /// <inheritdoc/>
    public TimeProvider LeaseClock => View.LeaseClock;

    /// <inheritdoc/>
    public ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.MakeLeaseAsync(timeToLive, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.KeepLeaseAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.KeepLeasesAsync(leases, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        View.KeepLeaseWithOthersAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.EndLeaseAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        View.FindLeaseAsync(lease, timeout, cancellationToken);
}
