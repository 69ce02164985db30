using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using OrleansStore.Client.Deletions;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Identity;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans;

/// <summary>
/// A client that reaches the store through Orleans: through the router grains of a cluster, or through the router of the caller's own silo. Create one instance
/// and reuse it.
/// </summary>
/// <remarks>
/// Results, errors and retries are the same as with <see cref="HttpStore"/>. This client also supports other namespace ids, all owners, and guards with several
/// revisions. Within a silo nothing is copied: keys, values and records are shared with the store, so do not modify their bytes.
/// </remarks>
public sealed partial class GrainStore : IStore
{
    private readonly IStoreRouter _router;
    private readonly CallSettings _settings;
    private readonly WriteTickets _tickets;
    private readonly LeaseKeeper _leaseKeeper;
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
    {
        ArgumentNullException.ThrowIfNull(router);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        if (options.FindErrors() is { Count: > 0 } errors)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        _router = router;
        _settings = new CallSettings(options, time, new LockedRandom(new SplitMix64(RandomBits())));
        _tickets = new WriteTickets(time, _settings.Random);
        _leaseKeeper = new LeaseKeeper(this);
    }

    private GrainStore(GrainStore whole, string keyspace)
        : this(whole._router.InKeyspace(keyspace), whole._settings.Options, whole._settings.Time) => _keyspaces = whole._keyspaces;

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
    public ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        CheckKey(key);
        return options?.Revision is { } revision
            ? GetPastAsync(key, revision, options, cancellationToken)
            : Run(new GetCall(_router, key, options) { Seen = options?.Seen }, options, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        WriteOptions.CheckForCommit(options);
        return _tickets.CommitAsync(
            options?.IdempotencyKey,
            options?.Timeout ?? _settings.Options.Timeout,
            (ticket, timeout) => new CommitCall(_router, transaction, ticket) { Seen = options?.Seen }.RunAsync(_settings, timeout, cancellationToken));
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        options ??= new ScanOptions();
        var start = options.Start;
        while (true)
        {
            var page = await Run(
                new PageCall(_router, PageCall.Request(options, start), options.MaxStaleness) { Seen = options.Seen }, options, cancellationToken);
            if (page.IncompleteBuckets > 0)
            {
                options.OnHistoryGap?.Invoke(new HistoryGap(page.IncompleteBuckets, page.OldestTime));
            }

            foreach (var record in page.Records)
            {
                yield return StoreItems.Of(record);
            }

            if (page.Next is not { } next)
            {
                yield break;
            }

            start = next;
        }
    }

    /// <inheritdoc/>
    public ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        PrefixRun.RunAsync(prefix, options, request => Run(new PrefixDeletionCall(_router, request) { Seen = options?.Seen }, options, cancellationToken));

    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return new GrainWatch(_router, _settings, request).RunAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<OutcomeResult> GetOutcomeAsync(
        StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (options?.Keyspace is { } keyspace)
        {
            return InKeyspace(keyspace).GetOutcomeAsync(key, requestId, options with { Keyspace = null }, cancellationToken);
        }

        CheckKey(key);
        return requestId.Form is RequestIdForm.None
            ? throw new ArgumentException("A request without identity has no outcome to ask for.", nameof(requestId))
            : Run(new OutcomeCall(_router, key, requestId, options?.FirstSentTime) { Seen = options?.Seen }, options, cancellationToken);
    }

    private async ValueTask<StoreItem?> GetPastAsync(StoreKey key, Revision revision, ReadOptions options, CancellationToken cancellationToken)
    {
        var range = KeyRange.Of(key);
        var scan = new ScanRequest(range.Namespace, default, range.Start, range.End, limit: 1, consistency: options.Consistency)
        {
            Moment = ReadMoment.At(revision)
        };
        var page = await Run(new PageCall(_router, scan) { Seen = options.Seen }, options, cancellationToken);
        return page.Records is [var record] ? StoreItems.Of(record) : null;
    }

    private static void CheckKey(StoreKey key)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("This is no key.", nameof(key));
        }
    }

    private static ulong RandomBits() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private ValueTask<TResult> Run<TAnswer, TResult>(GrainCall<TAnswer, TResult> call, CallOptions? options, CancellationToken cancellationToken)
        where TAnswer : class => call.RunAsync(_settings, options?.Timeout ?? _settings.Options.Timeout, cancellationToken);
}
