using System.Buffers;
using OrleansStore.Client;
using OrleansStore.Documents.Maintenance;

namespace OrleansStore.Documents;

/// <summary>A collection within one round of <c>TransactAsync</c>. Await each call before the function of the transaction returns.</summary>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentTransaction<T>
    where T : class
{
    private readonly DocumentCollection<T> _collection;
    private readonly DocumentWriter _writer;

    internal DocumentTransaction(DocumentCollection<T> collection, StoreTransaction transaction) =>
        (_collection, _writer) = (collection, new DocumentWriter(collection.Stored, transaction));

    /// <summary>Reads a document; null if there is none. The round is repeated if another caller changes it.</summary>
    public async ValueTask<StoreItem<T>?> GetAsync(string id, CancellationToken cancellationToken = default) =>
        await _writer.Transaction.GetAsync(_collection.Stored.Keys.Document(id), cancellationToken).ConfigureAwait(false) is { } item
            ? _collection.Read(item)
            : null;

    /// <summary>Reads the document that has a value in a unique index; null if there is none. The round is repeated if that changes.</summary>
    /// <param name="index">A declared unique index.</param>
    /// <param name="values">A value for each member of the index. None may be null.</param>
    /// <exception cref="IndexNotReadyException">The index is not ready.</exception>
    public async ValueTask<StoreItem<T>?> GetByAsync(string index, params object[] values)
    {
        var (stored, range) = (_collection.Stored, (values ?? []).Aggregate(_collection.RangeOf(index), static (range, value) => range.Equal(value)));
        if (!range.IsOneKey)
        {
            throw new ArgumentException("A transaction can look up only a unique index, with a value other than null for each member.", nameof(values));
        }

        var schema = await stored.ReadSchemaAsync(_writer.Transaction, default).ConfigureAwait(false);
        var definition = new IndexReader(stored, range, _collection.StartBuild).RequireReady(schema);
        var entry = StoreKey.FromText(definition.PrefixIn(stored.Keys) + range.Prefix);
        return await stored.FindOwnerAsync(_writer.Transaction, definition, entry, default).ConfigureAwait(false) is { } id
            ? await GetAsync(id).ConfigureAwait(false)
            : null;
    }

    /// <summary>Creates or replaces a whole document.</summary>
    /// <param name="id">Any text of 1 to 256 bytes.</param>
    /// <param name="document">The document.</param>
    /// <param name="condition">A condition on the stored document, such as <see cref="WriteCondition.NotExists"/>. By default there is none.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>. The index entries expire with the document.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UniqueIndexException">Another document has the same value in a unique index.</exception>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>, the condition failed.</exception>
    /// <exception cref="ArgumentException">The id is invalid, or the document does not fit an index.</exception>
    public async ValueTask PutAsync(
        string id, T document, WriteCondition condition = default, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        await _writer.WriteAsync(id, Serialize(document), timeToLive is { } time ? Expiry.After(time) : Expiry.Never, condition, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Creates or replaces a whole document, without a condition.</summary>
    public ValueTask PutAsync(string id, T document, CancellationToken cancellationToken) => PutAsync(id, document, default, null, cancellationToken);

    /// <summary>Changes a document. It keeps its expiry, and the JSON members that <typeparamref name="T"/> lacks.</summary>
    /// <param name="id">The id.</param>
    /// <param name="change">Returns the new document. It runs on the caller's scheduler, and again after a conflict.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The new document; null if there is none with this id.</returns>
    /// <exception cref="UniqueIndexException">Another document has the same value in a unique index.</exception>
    /// <exception cref="NotSupportedException">The update has changed an element of a list that has members which the type lacks.</exception>
    public async ValueTask<T?> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (await _writer.ReadAsync(id, cancellationToken).ConfigureAwait(true) is not { } item)
        {
            return null;
        }

        var document = change(_collection.Read(item).Value);
        var json = Serialize(document, item.Value.Span);

        // The condition fails only if another update of the same round overlaps with this one.
        await _writer.WriteAsync(id, json, expiry: null, WriteCondition.ValueIs(item.Value), cancellationToken).ConfigureAwait(false);
        return document;
    }

    /// <summary>Deletes a document, and returns whether it existed.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.PreconditionFailed"/>, the condition failed.</exception>
    public ValueTask<bool> DeleteAsync(string id, WriteCondition condition = default, CancellationToken cancellationToken = default) =>
        _writer.WriteAsync(id, json: null, expiry: null, condition, cancellationToken);

    /// <summary>Deletes a document without a condition, and returns whether it existed.</summary>
    public ValueTask<bool> DeleteAsync(string id, CancellationToken cancellationToken) => DeleteAsync(id, default, cancellationToken);

    private ReadOnlyMemory<byte> Serialize(T document, ReadOnlySpan<byte> stored = default)
    {
        ArgumentNullException.ThrowIfNull(document);
        var buffer = new ArrayBufferWriter<byte>();
        if (stored.IsEmpty)
        {
            _collection.Serializer.Serialize(document, buffer);
        }
        else
        {
            _collection.Serializer.SerializeUpdate(document, stored, buffer);
        }

        return buffer.WrittenMemory;
    }
}
