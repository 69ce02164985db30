using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using OrleansStore.Client;
using OrleansStore.Client.Transactions;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>The state of one collection in one round of a transaction. Safe for concurrent use.</summary>
/// <remarks>The store checks unique values at the commit. The round looks them up earlier, so that its function can catch the exception.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore never creates a wait handle.")]
internal sealed class CollectionRound(StoredCollection collection, StoreTransaction transaction) : IRoundPart
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly ConcurrentDictionary<UniqueValue, Task<IndexPage>> _lookups = [];
    private readonly ConcurrentDictionary<UniqueValue, bool> _guarded = [];
    private readonly ConcurrentDictionary<Operation, HashSet<UniqueValue>> _values = new(ReferenceEqualityComparer.Instance);

    // The documents and indexes for which the round has found a value to be free.
    private readonly ConcurrentDictionary<(string Id, string Index), bool> _foundFree = [];
    private bool _hasGuard;

    public StoreTransaction Transaction => transaction;

    public KnownSchema Schema { get; } = collection.Schema;

    /// <summary>Whether puts look their new unique values up. A round that only updates one document leaves that to its commit.</summary>
    public bool LooksUp { get; init; }

    /// <summary>Returns the document that has a value after the writes of this round, and makes the round depend on that.</summary>
    public async ValueTask<(StoreKey Key, StoreRecord? Stored)?> FindAsync(UniqueValue value, CancellationToken cancellationToken)
    {
        if (FindOwn(value, except: null) is { } own)
        {
            return (own, null);
        }

        var page = await _lookups.GetOrAdd(value, _ => collection.QueryAsync(value.Lookup, StoredCollection.Latest, cancellationToken).AsTask())
            .ConfigureAwait(false);
        DependOn(value, page);
        return HolderIn(page) is { } holder ? (holder.Key, holder) : null;
    }

    /// <summary>Returns the key that a document has, or would get. Only an id with a literal key needs a read.</summary>
    public async ValueTask<StoreKey> LocateAsync(string id, CancellationToken cancellationToken)
    {
        var key = collection.Keys.Document(id);

        // The round depends on both keys only if the literal one is in use, so that usual ids do not count against its limit of reads.
        return DocumentIds.TwinOf(key) is { } literal
            && await collection.Store.GetAsync(literal, StoredCollection.Latest, cancellationToken).ConfigureAwait(true) is not null
            && await transaction.GetAsync(key, cancellationToken).ConfigureAwait(true) is null
            && await transaction.GetAsync(literal, cancellationToken).ConfigureAwait(true) is not null
                ? literal
                : key;
    }

    /// <summary>Buffers a put, unless its condition fails or another document has one of its unique values.</summary>
    /// <param name="put">The put.</param>
    /// <param name="isUpdate">Whether the record keeps its expiry, lease and flags.</param>
    /// <param name="condition">A condition on the document.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public async ValueTask PutAsync(Operation put, bool isUpdate, WriteCondition condition, CancellationToken cancellationToken)
    {
        var values = LooksUp && Schema.Unique.Any() ? UniqueValue.Of(put.Value, Schema.Unique) : [];
        var old = condition.IsGiven ? await transaction.GetAsync(put.Key, cancellationToken).ConfigureAwait(false) : null;
        var gained = values.Except(old is null || values.Count == 0 ? [] : UniqueValue.Of(old.Value, Schema.Unique)).ToList();
        var pages = await Task.WhenAll(gained.Select(value => TryLookUpAsync(value, cancellationToken))).ConfigureAwait(false);

        // Two writes of one round may overlap. Each must see the other, or both could take the same value.
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await RequireAsync(put.Key, condition, cancellationToken).ConfigureAwait(false);
            foreach (var (value, page) in gained.Zip(pages))
            {
                RequireFree(put.Key, value, page);
            }

            if (!_hasGuard)
            {
                transaction.DependOn(Schema.GuardFor(put.Key));
                _hasGuard = true;
            }

            if (isUpdate)
            {
                await transaction.UpdateAsync(put.Key, put.Value, put.ContentType, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                transaction.Then(put);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Buffers a delete unless its condition fails, and returns whether the document exists.</summary>
    public async ValueTask<bool> DeleteAsync(StoreKey key, WriteCondition condition, CancellationToken cancellationToken)
    {
        // The reads of overlapping deletes run at the same time.
        await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false);
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await RequireAsync(key, condition, cancellationToken).ConfigureAwait(false);
            var exists = await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false) is not null;
            transaction.Delete(key);
            return exists;
        }
        finally
        {
            _turn.Release();
        }
    }

    public ValueTask OnRejectedAsync(Guard? failed, CancellationToken cancellationToken) =>
        _hasGuard && failed is null or { Field: CompareField.Schema } ? collection.RefreshAsync(Schema, cancellationToken) : default;

    public bool IsConflict(StoreException error) => error is { Code: ErrorCode.DuplicateValue, Refusal: { Holder: not null } refusal } && IsOwn(refusal)
        && _foundFree.ContainsKey((DocumentIds.Of(refusal.Document), refusal.Index));

    public Exception? Explain(StoreException error) => error.Refusal is { } refusal && !IsOwn(refusal) ? null : collection.Explain(error);

    private bool IsOwn(IndexRefusal refusal) => refusal.Document.Bytes.Span.StartsWith(transaction.WholeKey(Prefix).Bytes.Span);

    private StoreKey Prefix => StoreKey.FromText(collection.Keys.Documents);

    private async ValueTask RequireAsync(StoreKey key, WriteCondition condition, CancellationToken cancellationToken)
    {
        if (condition.IsGiven && !condition.IsMetBy(await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false)))
        {
            throw collection.ConditionFailed(DocumentIds.Of(key));
        }
    }

    /// <returns>Null if the index cannot be queried.</returns>
    private async Task<IndexPage?> TryLookUpAsync(UniqueValue value, CancellationToken cancellationToken)
    {
        try
        {
            return Schema.Find(value.Index)?.Phase != IndexPhase.Ready
                ? null
                : await _lookups.GetOrAdd(value, _ => collection.QueryOnceAsync(value.Lookup, StoredCollection.Latest, cancellationToken).AsTask())
                    .ConfigureAwait(false);
        }
        catch (StoreException refusal) when (refusal is IndexNotReadyException or { Code: ErrorCode.IndexNotReady or ErrorCode.NotFound })
        {
            // The schema has changed, so the guard of the write will repeat the round.
            _lookups.TryRemove(value, out _);
            return null;
        }
    }

    private void RequireFree(StoreKey key, UniqueValue value, IndexPage? page)
    {
        var owner = FindOwn(value, except: key);
        if (owner is null && page is not null && HolderIn(page) is { } holder && holder.Key != key)
        {
            DependOn(value, page);
            owner = holder.Key;
        }

        if (owner is { } other)
        {
            throw new UniqueIndexException(collection.Keys.Name, value.Index, DocumentIds.Of(key), DocumentIds.Of(other));
        }

        if (page is not null)
        {
            _foundFree[(DocumentIds.Of(key), value.Index)] = true;
        }
    }

    private void DependOn(UniqueValue value, IndexPage page)
    {
        if (_guarded.TryAdd(value, true))
        {
            transaction.DependOn(page.Guard!);
        }
    }

    /// <summary>Returns the stored document of a lookup, unless the round has replaced it.</summary>
    private StoreRecord? HolderIn(IndexPage page) =>
        page.Documents is [var holder] && !transaction.WritesUnder(Prefix).Exists(write => write.Key == holder.Key) ? holder : null;

    private StoreKey? FindOwn(UniqueValue value, StoreKey? except) => transaction.WritesUnder(Prefix)
        .Where(write => write.Key != except && write.Operation.Kind == OperationKind.Put
            && _values.GetOrAdd(write.Operation, put => UniqueValue.Of(put.Value, Schema.Unique)).Contains(value))
        .Select(static write => (StoreKey?)write.Key).FirstOrDefault();
}
