using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Client.Namespaces;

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
public sealed class StoreSession(IStore store, StorePosition position) : IStore, ILockSource, ILeaseSource
{
    // The queue entries that are still waiting for their locks.
    private readonly ConcurrentDictionary<LockToken, bool> _waiting = new();

    /// <summary>The position that the caller has seen. Its text continues the session elsewhere: in another process, or as <c>after=</c> over HTTP.</summary>
    public StorePosition Position => position;

    /// <inheritdoc/>
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= ReadOptions.Default;
        if (MustAskLeaders)
        {
            return store.GetAsync(
                key, options with { Seen = position, GivenConsistency = ReadConsistency.Linearizable, MaxStaleness = null }, cancellationToken);
        }

        return store.GetAsync(
            key,
            options with { Seen = position, GivenConsistency = options.GivenConsistency ?? Nearby(options.Revision is null, options.MaxStaleness) },
            cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        store.CommitAsync(transaction, (options ?? new WriteOptions()) with { Seen = position }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> PutAsync(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition = default,
        string? contentType = null,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.PutAsync(key, value, condition, contentType, (options ?? new WriteOptions()) with { Seen = position }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key,
        WriteCondition condition = default,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.DeleteAsync(key, condition, (options ?? new WriteOptions()) with { Seen = position }, cancellationToken);

    /// <inheritdoc/>
    public IStore Namespace(string name) => new NamespacedStore(this, new StoreNamespace(name));

    /// <summary>Returns this session in another keyspace. Both share one <see cref="Position"/>.</summary>
    /// <inheritdoc cref="IStore.InKeyspace"/>
    public StoreSession InKeyspace(string name) => new(store.InKeyspace(name), position);

    /// <inheritdoc/>
    IStore IStore.InKeyspace(string name) => InKeyspace(name);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ScanOptions();
        if (MustAskLeaders)
        {
            return store.ScanAsync(options with { Seen = position, GivenConsistency = ReadConsistency.Linearizable, MaxStaleness = null }, cancellationToken);
        }

        return store.ScanAsync(
            options with { Seen = position, GivenConsistency = options.GivenConsistency ?? Nearby(options.Moment.IsNow, options.MaxStaleness) },
            cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        store.DeletePrefixAsync(prefix, (options ?? new DeletePrefixOptions()) with { Seen = position }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key,
        RequestId requestId,
        OutcomeOptions? options = null,
        CancellationToken cancellationToken = default) =>
        store.GetOutcomeAsync(key, requestId, (options ?? new OutcomeOptions()) with { Seen = position }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var told in store.WatchAsync(request, cancellationToken).ConfigureAwait(false))
        {
            if (told.Changes is not null)
            {
                // After seeing a change, the caller must not read an older state, even from another datacenter.
                position.Note(told.Bucket, LogIndex.None);
            }

            yield return told;
        }
    }

    /// <inheritdoc/>
    public TimeProvider LockClock => Locks.LockClock;

    private ILockSource Locks => LockExtensions.SourceOf(store);

    /// <inheritdoc/>
    public async ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var place = await Locks.TakeLockAsync(name, options, waits, timeout, cancellationToken).ConfigureAwait(false);
        if (place is { IsHeld: false })
        {
            _waiting.TryAdd(place.Token, true);
        }

        // The position does not include the writes of former holders, which may be in any bucket.
        position.Forget();
        return place;
    }

    /// <inheritdoc/>
    public async ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var standing = await Locks.KeepLockAsync(place, timeout, cancellationToken).ConfigureAwait(false);
        if (standing != LockStanding.Waiting && _waiting.TryRemove(place, out _))
        {
            position.Forget();
        }

        return standing;
    }

    /// <inheritdoc/>
    public ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        _waiting.TryRemove(place, out _);
        return Locks.ReleaseLockAsync(place, timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Locks.FindLockAsync(name, timeout, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        Locks.ScanLocksAsync(prefix, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ListedLease> ScanLeasesAsync(CancellationToken cancellationToken) => Leases.ScanLeasesAsync(cancellationToken);

    /// <inheritdoc/>
    public TimeProvider LeaseClock => Leases.LeaseClock;

    private ILeaseSource Leases => LeaseExtensions.SourceOf(store);

    /// <inheritdoc/>
    public ValueTask<LeaseId> MakeLeaseAsync(TimeSpan timeToLive, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.MakeLeaseAsync(timeToLive, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> KeepLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ImmutableArray<bool?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeasesAsync(leases, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> KeepLeaseWithOthersAsync(LeaseId lease, TimeSpan timeout, CancellationToken cancellationToken) =>
        Leases.KeepLeaseWithOthersAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> EndLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.EndLeaseAsync(lease, timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LeaseState?> FindLeaseAsync(LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        Leases.FindLeaseAsync(lease, timeout, cancellationToken);

    // Until a response has identified the store, the position has no token that could request linearizable reads.
    private bool MustAskLeaders => position.HasForgotten && position.ToString().Length == 0;

    // Only leaders serve reads of the past.
    private static ReadConsistency Nearby(bool isNow, TimeSpan? maxStaleness) =>
        !isNow ? ReadConsistency.Linearizable : maxStaleness is null ? ReadConsistency.Eventual : ReadConsistency.Bounded;
}
