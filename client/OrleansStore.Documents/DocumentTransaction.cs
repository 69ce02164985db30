using OrleansStore.Client;
using OrleansStore.Documents.Calls;

namespace OrleansStore.Documents;

/// <summary>A collection within one round of <c>TransactAsync</c>. Await each call before the function of the transaction returns.</summary>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentTransaction<T>
    where T : class
{
    private readonly DocumentCollection<T> _collection;
    private readonly CollectionRound _round;

    /// <param name="collection">The collection.</param>
    /// <param name="transaction">The round.</param>
    /// <param name="looksUp">False if the round ends with its write, so that its commit can report a duplicate.</param>
    internal DocumentTransaction(DocumentCollection<T> collection, StoreTransaction transaction, bool looksUp = true)
    {
        var own = transaction.In(collection.Stored.Store);
        _collection = collection;
        _round = own.GetPart(collection, () => new CollectionRound(collection.Stored, own) { LooksUp = looksUp });
    }

    /// <summary>Reads a document; null if there is none. The round is repeated if another caller changes it.</summary>
    public async ValueTask<StoreItem<T>?> GetAsync(string id, CancellationToken cancellationToken = default) =>
        await _round.Transaction.GetAsync(await _round.LocateAsync(id, cancellationToken).ConfigureAwait(true), cancellationToken)
            .ConfigureAwait(false) is { } item
            ? _collection.Codec.Read(item)
            : null;

    /// <summary>Reads the document that has a value in a unique index; null if there is none. The round is repeated if that changes.</summary>
    /// <param name="index">A declared unique index.</param>
    /// <param name="values">A value for each member of the index. None may be null.</param>
    /// <exception cref="IndexNotReadyException">The index is not ready.</exception>
    public async ValueTask<StoreItem<T>?> GetByAsync(string index, params object[] values)
    {
        var (declared, query) = (values ?? []).Aggregate(_collection.TermsOf(index), static (terms, value) => terms.Equal(value));
        var definition = _round.Schema.Find(index)?.Definition ?? declared.Definition;
        if (!definition.IsUnique || query.Equal.Length < definition.Members.Length
            || UniqueValue.TryCreate(definition, [.. query.Equal.Select(static one => one[0])]) is not { } value)
        {
            throw new ArgumentException("A transaction can look up only a unique index, with a value other than null for each member.", nameof(values));
        }

        return await _round.FindAsync(value, default).ConfigureAwait(false) is var (key, stored)
            ? stored is null ? _collection.Codec.Read((await _round.Transaction.GetAsync(key).ConfigureAwait(false))!) : _collection.Codec.Read(stored)
            : null;
    }

    /// <summary>Creates or replaces a whole document.</summary>
    /// <param name="id">Any text of 1 to 256 bytes.</param>
    /// <param name="document">The document.</param>
    /// <param name="condition">A condition on the stored document, such as <see cref="WriteCondition.NotExists"/>. By default there is none.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UniqueIndexException">Another document has the same value in a unique index.</exception>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>, the condition failed.</exception>
    /// <exception cref="ArgumentException">The id is invalid, or the document does not fit an index.</exception>
    public ValueTask PutAsync(
        string id, T document, WriteCondition condition = default, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        _round.Transaction.Track(ReplaceAsync(id, document, condition, timeToLive, cancellationToken));

    /// <summary>Creates or replaces a whole document, without a condition.</summary>
    public ValueTask PutAsync(string id, T document, CancellationToken cancellationToken) => PutAsync(id, document, default, null, cancellationToken);

    /// <summary>Changes a document. It keeps its expiry, and the JSON members that <typeparamref name="T"/> lacks.</summary>
    /// <param name="id">The id.</param>
    /// <param name="change">Returns the new document. It runs on the caller's scheduler, and again after a conflict.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The new document; null if there is none with this id.</returns>
    /// <exception cref="UniqueIndexException">Another document has the same value in a unique index.</exception>
    /// <exception cref="NotSupportedException">A newer program has written the document, and the update cannot be sure to keep it right.</exception>
    public ValueTask<T?> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default) =>
        _round.Transaction.Track(ChangeAsync(id, change, cancellationToken));

    /// <summary>Deletes a document, and returns whether it existed.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>, the condition failed.</exception>
    public ValueTask<bool> DeleteAsync(string id, WriteCondition condition = default, CancellationToken cancellationToken = default) =>
        _round.Transaction.Track(RemoveAsync(id, condition, cancellationToken));

    /// <summary>Deletes a document without a condition, and returns whether it existed.</summary>
    public ValueTask<bool> DeleteAsync(string id, CancellationToken cancellationToken) => DeleteAsync(id, default, cancellationToken);

    private async ValueTask ReplaceAsync(string id, T document, WriteCondition condition, TimeSpan? timeToLive, CancellationToken cancellationToken)
    {
        var put = _collection.Writer.PutOf(id, document, timeToLive, _round.Schema);
        await _collection.Writer.CheckGainsAsync(put, held: [], _round.Schema, cancellationToken).ConfigureAwait(true);
        var key = await _round.LocateAsync(id, cancellationToken).ConfigureAwait(true);
        await _round.PutAsync(key == put.Key ? put : put.WithKey(key), isUpdate: false, condition, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<bool> RemoveAsync(string id, WriteCondition condition, CancellationToken cancellationToken) =>
        await _round.DeleteAsync(await _round.LocateAsync(id, cancellationToken).ConfigureAwait(true), condition, cancellationToken).ConfigureAwait(false);

    private async ValueTask<T?> ChangeAsync(string id, Func<T, T> change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        var key = await _round.LocateAsync(id, cancellationToken).ConfigureAwait(true);
        if (await _round.Transaction.GetAsync(key, cancellationToken).ConfigureAwait(true) is not { } item)
        {
            return null;
        }

        var document = _collection.Codec.Read(item).Value;
        var held = _round.Schema.HasUniqueVersions ? UniqueValue.Of(_collection.Codec.Write(document, _round.Schema), _round.Schema.Unique) : [];
        document = change(document);
        var put = Operation.Put(key, _collection.Codec.WriteUpdate(document, item, _round.Schema), _collection.Codec.ContentType);
        await _collection.Writer.CheckGainsAsync(put, held, _round.Schema, cancellationToken).ConfigureAwait(true);

        // The condition fails only if another update of the same round overlaps with this one.
        await _round.PutAsync(put, isUpdate: true, WriteCondition.ValueIs(item.Value), cancellationToken).ConfigureAwait(false);
        return document;
    }
}
