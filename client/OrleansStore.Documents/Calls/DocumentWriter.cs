using System.Collections.Immutable;
using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>The puts and deletes of a collection outside transactions. A single one is one request. Safe for concurrent use.</summary>
internal sealed class DocumentWriter<T>(StoredCollection collection, DocumentCodec<T> codec)
{
    private const int MaxAttempts = 30;
    private const int MaxLostWrites = 3;
    private const int MaxConcurrentWrites = 32;

    // In a keyspace of up to this many buckets, each group lies in one bucket. With more, its transaction spans a few of them.
    private const int DeletionGroups = 64;

    /// <summary>Runs a function for each input, several at a time.</summary>
    public static Task ForEachAsync<TInput>(IEnumerable<TInput> inputs, Func<TInput, CancellationToken, ValueTask> run, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(inputs, new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken }, run);

    public Operation PutOf(string id, T document, TimeSpan? timeToLive, KnownSchema schema) => Operation.Put(
        collection.Keys.Document(id), codec.Write(document, schema), codec.ContentType, timeToLive is { } time ? Expiry.After(time) : Expiry.Never);

    /// <summary>Refuses a put with a new unique value while the collection has documents whose version may store that value differently.</summary>
    /// <exception cref="InvalidOperationException">It does.</exception>
    public ValueTask CheckGainsAsync(Operation put, HashSet<UniqueValue> held, KnownSchema schema, CancellationToken cancellationToken) =>
        schema.HasUniqueVersions && !UniqueValue.Of(put.Value, schema.Unique).IsSubsetOf(held) ? collection.RequireCompatibleAsync(cancellationToken) : default;

    public async ValueTask<Revision> PutAsync(string id, T document, WriteCondition condition, TimeSpan? timeToLive, CancellationToken cancellationToken) =>
        (await WriteAsync(id, schema => PutOf(id, document, timeToLive, schema), condition, cancellationToken).ConfigureAwait(false)).Revision;

    public async ValueTask<bool> DeleteAsync(string id, WriteCondition condition, CancellationToken cancellationToken) =>
        (await WriteAsync(id, _ => Operation.Delete(collection.Keys.Document(id)), condition, cancellationToken).ConfigureAwait(false)).HasChanged;

    public async ValueTask<ImmutableArray<Revision>> PutManyAsync(
        IEnumerable<KeyValuePair<string, T>> documents, TimeSpan? timeToLive, CancellationToken cancellationToken)
    {
        // A batch has no guards, so the schema is checked before it.
        var all = documents.Take(PutManyExtensions.MaxPuts + 1).ToList();
        var schema = await collection.DeclareAsync(prefersNearby: false, cancellationToken).ConfigureAwait(false);
        var puts = all.ConvertAll(each => PutOf(each.Key, each.Value, timeToLive, schema));
        if (schema.HasUniqueVersions)
        {
            await collection.RequireCompatibleAsync(cancellationToken).ConfigureAwait(false);
        }

        var results = await collection.Store.TryPutManyAsync(await LocateAsync(puts, cancellationToken).ConfigureAwait(false), null, cancellationToken)
            .ConfigureAwait(false);
        var named = results.Select((result, i) =>
            (result.Error is { } error && collection.Explain(error) is UniqueIndexException unique ? new PutResult(unique) : result)
                .WithKey(StoreKey.FromText(all[i].Key)));
        return [.. PutManyException.OutcomesOf([.. named]).Select(static outcome => outcome.ThrowIfNotApplied().Revision)];
    }

    public async ValueTask<int> DeleteManyAsync(IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var (all, deleted) = (ids.Take(PutManyExtensions.MaxPuts + 1).ToList(), 0);
        if (all.Count > PutManyExtensions.MaxPuts)
        {
            throw new ArgumentException($"One call deletes at most {PutManyExtensions.MaxPuts} documents.", nameof(ids));
        }

        // An invalid id must stop the call before it deletes anything. The store may need two operations for one id.
        var (keys, space) = (all.ConvertAll(collection.Keys.Document), StorePlace.Of(collection.Store).Namespace);
        var groups = keys.Distinct().GroupBy(key => KeyPlacement.BucketOf((space?.Qualify(key) ?? key).Bytes.Span, DeletionGroups))
            .SelectMany(static group => group.Chunk(StoreLimits.MaxOperations / 2));
        await ForEachAsync(
            groups, async (group, stop) =>
            {
                var existed = await DeleteTogetherAsync(group, stop).ConfigureAwait(false);
                Interlocked.Add(ref deleted, existed);
            },
            cancellationToken).ConfigureAwait(false);
        return deleted;
    }

    /// <summary>Moves the puts of documents that have their literal keys there, because a batch names records.</summary>
    private async ValueTask<List<Operation>> LocateAsync(List<Operation> puts, CancellationToken cancellationToken)
    {
        var literals = puts.Select(static put => DocumentIds.TwinOf(put.Key)).OfType<StoreKey>().ToList();
        var stored = literals.Count == 0 ? [] : await collection.Store.GetManyAsync(literals, StoredCollection.Latest, cancellationToken).ConfigureAwait(false);
        foreach (var literal in stored.OfType<StoreItem>().Select(static item => item.Key))
        {
            var escaped = DocumentIds.TwinOf(literal) ?? collection.Keys.Document(DocumentIds.Of(literal));
            if (await collection.Store.GetAsync(escaped, StoredCollection.Latest, cancellationToken).ConfigureAwait(false) is null)
            {
                var index = puts.FindIndex(put => put.Key == escaped);
                puts[index] = puts[index].WithKey(literal);
            }
        }

        return puts;
    }

    private async ValueTask<int> DeleteTogetherAsync(StoreKey[] keys, CancellationToken cancellationToken)
    {
        var transaction = new Transaction([], [.. keys.Select(static key => Operation.Delete(key).ById())]);
        for (var lost = 0; lost < MaxLostWrites; lost++)
        {
            if (await CommitAsync(transaction, cancellationToken).ConfigureAwait(false) is { } outcome)
            {
                // After a lost response, the outcomes come from the bucket of the first key, which may have had only some of the keys.
                return outcome.ThrowIfNotApplied().Operations is var outcomes && outcomes.Length == keys.Length
                    ? outcomes.Count(static each => each == OperationOutcome.Deleted)
                    : throw new StoreException(
                        ErrorCode.Unavailable,
                        $"A response was lost, so the number of deleted documents of '{collection.Keys.Name}' is unknown. Repeat the call.", isTransient: true);
            }
        }

        throw new StoreException(
            ErrorCode.Unavailable, $"The store did not delete the documents of '{collection.Keys.Name}' in time. Repeat the call.", isTransient: true);
    }

    private async ValueTask<WriteOutcome.Applied> WriteAsync(
        string id, Func<KnownSchema, Operation> create, WriteCondition condition, CancellationToken cancellationToken)
    {
        for (var (attempt, lost) = (0, 0); attempt < MaxAttempts && lost < MaxLostWrites; attempt++)
        {
            var schema = collection.Schema;
            var write = create(schema);
            await CheckGainsAsync(write, held: [], schema, cancellationToken).ConfigureAwait(false);
            var conditions = ImmutableArray.CreateRange(condition.ToGuards(write.Key), static guard => guard.ById());
            var isPut = write.Kind == OperationKind.Put;
            var transaction = new Transaction(
                isPut ? [schema.GuardFor(write.Key), .. conditions] : conditions, [write.ById()], StoreLimits.MaxValueBytes);
            switch (await CommitAsync(transaction, cancellationToken).ConfigureAwait(false))
            {
                case WriteOutcome.Applied applied:
                    return applied;
                case WriteOutcome.PreconditionFailed failed when !isPut || failed.FailedGuard > 0:
                    throw collection.ConditionFailed(id);
                case WriteOutcome.PreconditionFailed:
                    await (attempt == 0 ? Task.CompletedTask : collection.PauseAsync(attempt - 1, cancellationToken)).ConfigureAwait(false);
                    await collection.RefreshAsync(schema, cancellationToken).ConfigureAwait(false);
                    break;
                default:
                    lost++;
                    break;
            }
        }

        throw new StoreException(
            ErrorCode.Unavailable, $"The store did not accept the document '{id}' of '{collection.Keys.Name}' in time. Nothing was written.",
            isTransient: true);
    }

    /// <returns>Null if the write got no response, has changed nothing and never will.</returns>
    private async ValueTask<WriteOutcome?> CommitAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        try
        {
            return await collection.Store.CommitAsync(transaction, options: null, cancellationToken).ConfigureAwait(false);
        }
        catch (OutcomeUnknownException unknown)
        {
            var key = transaction.Operations[0].Key;
            return await unknown.WithKey(key).SettleAsync(collection.Store, key, new(), cancellationToken).ConfigureAwait(false) is { } result
                ? new WriteOutcome.Applied(unknown.RequestId, result.Revision, result.DurableCopies, result.Operations)
                : null;
        }
        catch (StoreException refusal) when (collection.Explain(refusal) is { } explained)
        {
            throw explained;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.BadRequest)
        {
            throw new ArgumentException(refusal.Message, refusal);
        }
    }
}
