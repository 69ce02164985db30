using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans;

/// <summary>
/// A client that reaches the store through Orleans: through the router grain of a cluster, or through the router of the caller's own silo. Create one instance
/// and reuse it.
/// </summary>
/// <remarks>
/// Results, errors and retries are the same as with <see cref="HttpStore"/>. This client also supports other namespace ids, all owners, and guards with several
/// revisions. Within a silo nothing is copied: keys, values and records are shared with the store, so do not modify their bytes.
/// </remarks>
public sealed class GrainStore : IStore, ILockSource, ILeaseSource, IForwardingStore
{
    private readonly RouterClient _client;
    private readonly GrainTransport _transport;
    private readonly KeyspaceViews<GrainStore> _keyspaces = new();

    /// <summary>Creates a client that uses the routers of a cluster.</summary>
    /// <param name="grains">A cluster client, or the grain factory of a silo.</param>
    /// <param name="options">The call settings; null for the defaults. Do not modify them afterwards.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public GrainStore(IGrainFactory grains, GrainStoreOptions? options = null, TimeProvider? time = null)
        : this(new ClusterRouter(grains, time ?? TimeProvider.System), options ?? new GrainStoreOptions(), time ?? TimeProvider.System)
    {
    }

    /// <summary>Creates a client that uses one router, that of the caller's own silo.</summary>
    /// <param name="router">The router.</param>
    /// <param name="options">The call settings. Do not modify them afterwards.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public GrainStore(IStoreRouter router, GrainStoreOptions options, TimeProvider time)
        : this(router, options, time, logger: null)
    {
    }

    internal GrainStore(IStoreRouter router, GrainStoreOptions options, TimeProvider time, ILogger? logger)
    {
        ArgumentNullException.ThrowIfNull(router);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        if (options.FindErrors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        // The router of the caller's own silo gets no message, and limits the bytes itself.
        var retries = new RetryLoop(options, time, LockedRandom.Create());
        _client = new RouterClient(new RouterSource(router, options, time), retries, router is ClusterRouter ? new WriteWindow(retries) : null);
        _transport = new GrainTransport(this, _client, new ClientSettings(options.JsonOptions, logger ?? NullLogger.Instance) { KeepsContext = true });
    }

    private GrainStore(GrainStore whole, string keyspace)
    {
        (_client, _keyspaces) = (whole._client.InKeyspace(keyspace), whole._keyspaces);
        _transport = new GrainTransport(this, _client, whole._transport.Settings);
    }

    /// <inheritdoc/>
    ITransport IForwardingStore.Transport => _transport;

    /// <inheritdoc/>
    TimeProvider ILockSource.LockClock => _client.Retries.Time;

    /// <inheritdoc/>
    TimeProvider ILeaseSource.LeaseClock => _client.Retries.Time;

    /// <summary>Returns the same store with the keys, locks and leases of a keyspace.</summary>
    /// <param name="name">The keyspace. Until it exists, calls fail with <see cref="ErrorCode.KeyspaceNotFound"/>.</param>
    public GrainStore InKeyspace(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return _keyspaces.GetOrCreate(name, keyspace => new GrainStore(this, keyspace));
    }

    /// <inheritdoc/>
    IStore IStore.InKeyspace(string name) => InKeyspace(name);

    /// <inheritdoc/>
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.Get(key, options), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.Commit(transaction, options), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.StreamAsync(new Request.Scan(options ?? new()), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.DeletePrefix(prefix, options ?? new()), cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        _transport.StreamAsync(new Request.Watch(request), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.GetOutcome(key, requestId, options), cancellationToken);
}
