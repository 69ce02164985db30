using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Documents.Declarations;
using OrleansStore.Documents.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>A collection in one view of a store, with the schema that this program saw last. Safe for concurrent use.</summary>
/// <param name="store">The view.</param>
/// <param name="keys">The name and the keys.</param>
/// <param name="declared">The indexes of the program.</param>
/// <param name="version">The version of the documents that the program writes.</param>
/// <param name="clock">The clock for waits.</param>
internal sealed class StoredCollection(IStore store, CollectionKeys keys, List<DeclaredIndex> declared, DocumentVersion version, TimeProvider clock)
{
    private const int MaxQueryAttempts = 20;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxTimeWithoutProgress = TimeSpan.FromMinutes(2);

    // No document has the version 0, so this query only checks the versions.
    private static readonly IndexQuery VersionProbe = new(DocumentVersion.IndexName) { Equal = [[JsonElement.Parse("0")]], Limit = 1 };

    private readonly ConcurrentDictionary<string, bool> _withdrawn = new(concurrencyLevel: 1, capacity: 0);
    private readonly ITransport _transport = store is IForwardingStore own ? own.Transport : new CustomStoreTransport(store);
    private volatile KnownSchema? _schema;

    /// <summary>The options of a read that must not be outdated, even in a session.</summary>
    public static ReadOptions Latest { get; } = new() { Consistency = ReadConsistency.Linearizable };

    public IStore Store => store;

    public CollectionKeys Keys => keys;

    public List<DeclaredIndex> Declared => declared;

    /// <summary>It may be outdated, so every put has its guard.</summary>
    public KnownSchema Schema => _schema!;

    private IEnumerable<DeclaredIndex> Claimed => declared.Where(index => !_withdrawn.ContainsKey(index.Definition.Name));

    /// <summary>Creates the collection and the declared indexes unless they exist, and waits until they are enforced.</summary>
    /// <exception cref="InvalidOperationException">A declaration contradicts a stored index, or there would be too many.</exception>
    public async ValueTask<KnownSchema> DeclareAsync(bool prefersNearby, CancellationToken cancellationToken)
    {
        var schema = version.Number > 1 ? null : await TryDeclareAsIsAsync(prefersNearby, cancellationToken).ConfigureAwait(false);
        if (schema is null)
        {
            var change = new CollectionChange { Creates = true, Declare = version.Number > 1 ? [DocumentVersion.Index] : [] };
            var stored = schema = await ChangeAsync(change, prefersNearby, cancellationToken).ConfigureAwait(false);
            var indexes = Claimed.Select(index => index.Against(stored.Find(index.Definition.Name)?.Definition, version.Number > 1)).ToImmutableArray();
            if (!indexes.All(index => stored.Find(index.Name)?.Definition is { IsDropped: false } own && own.IsSameAs(index)))
            {
                schema = await ChangeAsync(change with { Declare = indexes }, prefersNearby: false, cancellationToken).ConfigureAwait(false);
            }
        }

        return await WaitAsync(schema, static status => status.IsPreparing, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops declaring an index, because this program has dropped it.</summary>
    public void Withdraw(string index) => _withdrawn[index] = true;

    /// <summary>Requires that all documents have a version that is compatible with this program's, so that the unique indexes compare like with like.</summary>
    /// <exception cref="InvalidOperationException">One has another version.</exception>
    public async ValueTask RequireCompatibleAsync(CancellationToken cancellationToken) =>
        await QueryAsync(VersionProbe, Latest, cancellationToken).ConfigureAwait(false);

    /// <summary>Loads the schema after the guard of a write has failed, unless another call has done so meanwhile.</summary>
    public async ValueTask RefreshAsync(KnownSchema outdated, CancellationToken cancellationToken)
    {
        if (Schema.Status.Version == outdated.Status.Version)
        {
            await DeclareAsync(prefersNearby: false, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask<KnownSchema> LoadAsync(CancellationToken cancellationToken) => ChangeAsync(new(), prefersNearby: false, cancellationToken);

    public async ValueTask<KnownSchema> ChangeAsync(CollectionChange change, bool prefersNearby, CancellationToken cancellationToken)
    {
        try
        {
            var request = new Request.Collection(keys.Name, change) { PrefersNearby = prefersNearby };
            return new KnownSchema(await _transport.ExecuteAsync(request, cancellationToken).ConfigureAwait(false), declared);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed || (refusal.Code == ErrorCode.IndexNotReady && change.Creates))
        {
            throw new InvalidOperationException(refusal.Message, refusal);
        }
    }

    /// <summary>Polls while the store works on the indexes, and makes the result the schema of this program's writes.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: the work makes no progress.</exception>
    public async ValueTask<KnownSchema> WaitAsync(KnownSchema schema, Func<CollectionStatus, bool> isBusy, CancellationToken cancellationToken)
    {
        var movedAt = clock.GetTimestamp();
        for (var poll = 0; isBusy(schema.Status); poll++)
        {
            if (schema.Status.Stall is not null || clock.GetElapsedTime(movedAt) > MaxTimeWithoutProgress)
            {
                throw new StoreException(
                    ErrorCode.Unavailable, $"The work on the indexes of '{keys.Name}' is not making progress. {schema.Status.Stall}".TrimEnd(),
                    isTransient: true);
            }

            await PauseAsync(poll, cancellationToken).ConfigureAwait(false);
            (var before, schema) = (schema.Status, await LoadAsync(cancellationToken).ConfigureAwait(false));
            movedAt = (before.Version, before.Progress) == (schema.Status.Version, schema.Status.Progress) ? movedAt : clock.GetTimestamp();
        }

        if (_schema?.Status.Version != schema.Status.Version && FindFailed(schema).ToList() is [_, ..] failed)
        {
            failed.ForEach(static error => Trace.TraceWarning(error.Message));
        }

        return _schema = schema;
    }

    /// <summary>Waits until no index is being built. It outlasts outages.</summary>
    public async Task<KnownSchema> WaitForBuildsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var schema = await DeclareAsync(prefersNearby: false, cancellationToken).ConfigureAwait(false);
                return await WaitAsync(schema, static status => status.IsPreparing || IsBuilding(status), cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException outage) when (outage.IsTransient)
            {
                await Task.Delay(MaxPause, clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public static bool IsBuilding(CollectionStatus status) => status.Indexes.Any(static index => index.Phase == IndexPhase.Building);

    public IEnumerable<IndexNotReadyException> FindFailed(KnownSchema schema) => declared.Select(static index => index.Definition.Name)
        .Append(DocumentVersion.IndexName).Select(schema.Find)
        .Where(static index => index?.Phase == IndexPhase.Failed).Select(index => new IndexNotReadyException(keys.Name, IndexStatus.Of(index!)));

    /// <summary>Runs a query. If its index is missing, as after a restore, it is declared again.</summary>
    /// <exception cref="ArgumentException">The query is invalid.</exception>
    /// <exception cref="IndexNotReadyException">The index is not ready.</exception>
    public async ValueTask<IndexPage> QueryAsync(IndexQuery query, ReadOptions? options, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await QueryOnceAsync(query with { Version = version }, options, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException refusal) when (refusal.Code is ErrorCode.IndexNotReady or ErrorCode.NotFound && attempt < MaxQueryAttempts)
            {
                var schema = await DeclareAsync(prefersNearby: false, cancellationToken).ConfigureAwait(false);
                if (new[] { schema.Find(query.Index), schema.Find(DocumentVersion.IndexName) }.FirstOrDefault(IsNotReady) is { } index)
                {
                    throw new IndexNotReadyException(keys.Name, IndexStatus.Of(index));
                }

                // The index has just become ready.
                await PauseAsync(attempt, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <exception cref="ArgumentException">The query is invalid.</exception>
    public async ValueTask<IndexPage> QueryOnceAsync(IndexQuery query, ReadOptions? options, CancellationToken cancellationToken)
    {
        try
        {
            return await _transport.ExecuteAsync(new Request.QueryIndex(keys.Name, query, options), cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.BadRequest)
        {
            throw new ArgumentException(refusal.Message, refusal);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed)
        {
            throw new InvalidOperationException(refusal.Message, refusal);
        }
    }

    public ValueTask<IndexDifferences> VerifyAsync(string index, string? cursor, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.VerifyIndex(keys.Name, index, cursor), cancellationToken);

    /// <summary>Returns the documented exception for a write that the collection has refused; null for any other failure.</summary>
    public Exception? Explain(StoreException error) => error switch
    {
        { Code: ErrorCode.DuplicateValue, Refusal: { } refusal } => new UniqueIndexException(
            keys.Name, refusal.Index, DocumentIds.Of(refusal.Document), refusal.Holder is { } holder ? DocumentIds.Of(holder) : ""),
        { Refusal.Reason: DocumentVersion.Lowered } => new NotSupportedException(error.Message, error),
        { Code: ErrorCode.InvalidDocument } => new ArgumentException(error.Message, error),
        _ => null,
    };

    public StoreException ConditionFailed(string id) =>
        new(ErrorCode.PreconditionFailed, $"The condition on the document '{id}' of '{keys.Name}' failed. Nothing was written.");

    /// <summary>Waits before a repetition. The pause doubles with each one.</summary>
    public Task PauseAsync(int repetitions, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromTicks(Math.Min(FirstPause.Ticks << Math.Min(repetitions, 10), MaxPause.Ticks)), clock, cancellationToken);

    private static bool IsNotReady(IndexInfo? index) => index is { Phase: not IndexPhase.Ready };

    /// <summary>Returns null if the store has another definition of an index, which may still suit this program.</summary>
    private async ValueTask<KnownSchema?> TryDeclareAsIsAsync(bool prefersNearby, CancellationToken cancellationToken)
    {
        try
        {
            var change = new CollectionChange { Creates = true, Declare = [.. Claimed.Select(static index => index.Definition)] };
            return await ChangeAsync(change, prefersNearby, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException refusal) when (refusal.InnerException is StoreException)
        {
            return null;
        }
    }
}
