using System.Collections.Immutable;
using OrleansStore.Client;
using OrleansStore.Documents.Calls;
using OrleansStore.Documents.Declarations;
using OrleansStore.Indexes;

namespace OrleansStore.Documents;

/// <summary>JSON documents with indexes. The store changes a document and its index entries together. Safe for concurrent use.</summary>
/// <remarks>
/// The <see cref="StoreItem{T}.Key"/> of a result is the id of the document. An id is any text of 1 to 256 bytes. Invalid input throws an
/// <see cref="ArgumentException"/>, a stored document that is not a <typeparamref name="T"/> throws an <see cref="UnreadableDocumentException"/>, and
/// writes throw the <see cref="StoreException"/>s of <c>TransactAsync</c>.
/// </remarks>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentCollection<T>
    where T : class
{
    private readonly CollectionOptions _options;

    internal DocumentCollection(StoredCollection stored, DocumentCodec<T> codec, CollectionOptions options) =>
        (Stored, Codec, Writer, _options) = (stored, codec, new(stored, codec), options);

    /// <summary>The name of the collection.</summary>
    public string Name => Stored.Keys.Name;

    internal StoredCollection Stored { get; }

    internal DocumentCodec<T> Codec { get; }

    internal DocumentWriter<T> Writer { get; }

    /// <summary>Returns the collection within a transaction, which may belong to any keyspace or namespace of the same store.</summary>
    public DocumentTransaction<T> In(StoreTransaction transaction) => new(this, transaction ?? throw new ArgumentNullException(nameof(transaction)));

    /// <summary>Starts a query of an index.</summary>
    /// <exception cref="ArgumentException">This program has not declared the index.</exception>
    public DocumentQuery<T> By(string index) => new(this, TermsOf(index));

    /// <summary>Reads a document; null if there is none.</summary>
    /// <exception cref="NotSupportedException">It has a newer version that is not compatible with this program.</exception>
    public async ValueTask<StoreItem<T>?> GetAsync(string id, CancellationToken cancellationToken = default)
    {
        var key = Stored.Keys.Document(id);
        var item = await Stored.Store.GetAsync(key, cancellationToken).ConfigureAwait(false);
        if (item is null && DocumentIds.TwinOf(key) is { } literal)
        {
            item = await Stored.Store.GetAsync(literal, cancellationToken).ConfigureAwait(false);
        }

        return item is null ? null : Codec.Read(item);
    }

    /// <summary>Reads up to 10,000 documents, which need not be from one instant.</summary>
    /// <returns>One element for each id, in their order; null if there is no such document.</returns>
    public async ValueTask<ImmutableArray<StoreItem<T>?>> GetManyAsync(IEnumerable<string> ids, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ids);
        var keys = ids.Take(PutManyExtensions.MaxPuts + 1).Select(Stored.Keys.Document).ToList();
        var items = (await Stored.Store.GetManyAsync(keys, cancellationToken).ConfigureAwait(false)).ToArray();
        var literals = keys.Index().Where(each => items[each.Index] is null).Select(static each => (each.Index, Key: DocumentIds.TwinOf(each.Item)))
            .Where(static each => each.Key is not null).ToList();
        var others = literals.Count == 0
            ? []
            : await Stored.Store.GetManyAsync(literals.Select(static each => each.Key!.Value), cancellationToken).ConfigureAwait(false);
        foreach (var ((index, _), item) in literals.Zip(others))
        {
            items[index] = item;
        }

        return [.. items.Select(item => item is null ? null : Codec.Read(item))];
    }

    /// <inheritdoc cref="DocumentTransaction{T}.PutAsync(string, T, WriteCondition, TimeSpan?, CancellationToken)"/>
    /// <returns>The new revision of the document.</returns>
    public DocumentPut PutAsync(
        string id, T document, WriteCondition condition = default, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        new(Writer.PutAsync(id, document, condition, timeToLive, cancellationToken));

    /// <inheritdoc cref="DocumentTransaction{T}.PutAsync(string, T, CancellationToken)"/>
    public DocumentPut PutAsync(string id, T document, CancellationToken cancellationToken) => PutAsync(id, document, default, null, cancellationToken);

    /// <summary>Creates or replaces up to 10,000 documents with different ids. The call is not atomic, and a refused put does not stop the others.</summary>
    /// <param name="documents">The ids and their documents.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <param name="cancellationToken">Cancels the call. Any of the puts may still take effect.</param>
    /// <returns>The revision of each document, in their order.</returns>
    /// <exception cref="PutManyException">A put has failed. The exception has the result of each, whose key is the id.</exception>
    public ValueTask<ImmutableArray<Revision>> PutManyAsync(
        IEnumerable<KeyValuePair<string, T>> documents, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        Writer.PutManyAsync(documents ?? throw new ArgumentNullException(nameof(documents)), timeToLive, cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.UpdateAsync"/>
    public ValueTask<T?> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default) => Stored.Store.TransactAsync(
        transaction => new DocumentTransaction<T>(this, transaction, looksUp: false).UpdateAsync(id, change, cancellationToken), cancellationToken);

    /// <summary>Deletes up to 10,000 documents, and returns how many existed. The call is not atomic. Repeat it if it fails.</summary>
    public ValueTask<int> DeleteManyAsync(IEnumerable<string> ids, CancellationToken cancellationToken = default) =>
        Writer.DeleteManyAsync(ids ?? throw new ArgumentNullException(nameof(ids)), cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.DeleteAsync(string, WriteCondition, CancellationToken)"/>
    public ValueTask<bool> DeleteAsync(string id, WriteCondition condition = default, CancellationToken cancellationToken = default) =>
        Writer.DeleteAsync(id, condition, cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.DeleteAsync(string, CancellationToken)"/>
    public ValueTask<bool> DeleteAsync(string id, CancellationToken cancellationToken) => DeleteAsync(id, default, cancellationToken);

    /// <summary>Reads all documents in the order of their ids. It is no snapshot, but a document that exists throughout appears exactly once.</summary>
    public IAsyncEnumerable<StoreItem<T>> ScanAsync(CancellationToken cancellationToken = default) =>
        Stored.Store.ScanAsync(ScanOptions.OfPrefix(Stored.Keys.Documents), cancellationToken)
            .Select(item => ReadListed(item, Codec.Read, nextCursor: null)).OfType<StoreItem<T>>();

    /// <summary>Reads one page of the documents in the order of their ids.</summary>
    /// <inheritdoc cref="DocumentQuery{T}.PageAsync"/>
    public async ValueTask<StorePage<StoreItem<T>>> PageAsync(int limit, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await Stored.Store.ScanPageAsync(Stored.Keys.Documents, limit, cursor, options: null, cancellationToken).ConfigureAwait(false);
        return ToPage(page.Items, Codec.Read, page.NextCursor);
    }

    /// <summary>Counts the documents.</summary>
    public async ValueTask<long> CountAsync(CancellationToken cancellationToken = default) =>
        (await Stored.Store.CountAsync(Stored.Keys.Documents, cancellationToken).ConfigureAwait(false)).Count;

    /// <summary>Watches the documents, as <see cref="IStore.WatchAsync"/> does. The key of each change is the id.</summary>
    /// <param name="initial">Whether the existing documents come first.</param>
    /// <param name="from">The token of an earlier event to resume from; null to start now.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public IAsyncEnumerable<WatchEvent<T>> WatchAsync(bool initial = false, string? from = null, CancellationToken cancellationToken = default) =>
        Stored.Store.WatchAsync(WatchRequest.ForPrefix(Stored.Keys.Documents) with { Initial = initial, From = from }, cancellationToken).Select(received =>
            (received.Changes is { } all ? received with { Changes = all with { Changes = [.. all.Changes.Select(WithId)] } } : received).As(Codec));

    /// <summary>Lists the stored indexes, including those that other programs have declared.</summary>
    public async ValueTask<ImmutableArray<IndexStatus>> GetIndexesAsync(CancellationToken cancellationToken = default) =>
        [.. (await Stored.LoadAsync(cancellationToken).ConfigureAwait(false)).Indexes.Select(IndexStatus.Of)];

    /// <summary>Waits until no index is being built. It outlasts outages of the store.</summary>
    /// <exception cref="IndexNotReadyException">An index that this program declares has failed.</exception>
    public async Task WaitForIndexesAsync(CancellationToken cancellationToken = default)
    {
        if (Stored.FindFailed(await Stored.WaitForBuildsAsync(cancellationToken).ConfigureAwait(false)).FirstOrDefault() is { } failed)
        {
            throw failed;
        }
    }

    /// <summary>Starts another build of a failed index. It does nothing if the index is ready or being built.</summary>
    /// <exception cref="IndexNotReadyException">The index was dropped.</exception>
    public async Task RebuildIndexAsync(string index, CancellationToken cancellationToken = default)
    {
        var stored = await RequireAsync(index, cancellationToken).ConfigureAwait(false);
        if (stored.Phase == IndexPhase.Dropped)
        {
            throw new IndexNotReadyException(Name, IndexStatus.Of(stored));
        }

        if (stored.Phase == IndexPhase.Failed)
        {
            await Stored.ChangeAsync(new() { Rebuild = index }, prefersNearby: false, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Stops maintaining an index, and deletes its entries. Its name cannot be used again. Repeat the call if it fails.</summary>
    public async Task DropIndexAsync(string index, CancellationToken cancellationToken = default)
    {
        await RequireAsync(index, cancellationToken).ConfigureAwait(false);
        Stored.Withdraw(index);
        var schema = await Stored.ChangeAsync(new() { Drop = index }, prefersNearby: false, cancellationToken).ConfigureAwait(false);
        await Stored.WaitAsync(schema, static status => status.IsPreparing || !(status.IsSettled || StoredCollection.IsBuilding(status)), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Makes the store refuse writes of older versions, and rewrites the documents that have one or that lack a member of the type. It then builds the failed
    /// indexes of this program again, and waits for them. Call it when no older program is running. Repeat the call if it fails.
    /// </summary>
    /// <returns>The number of documents that were rewritten.</returns>
    /// <exception cref="UnreadableDocumentException">An upgrade has failed. The other documents were rewritten, as after any refused update.</exception>
    /// <exception cref="IndexNotReadyException">An index has failed again.</exception>
    public Task<long> MigrateAsync(CancellationToken cancellationToken = default) => new CollectionSweeps<T>(this).MigrateAsync(cancellationToken);

    /// <summary>Checks that each document can be read, and that the ready indexes agree with the documents. The collection stays in use.</summary>
    /// <param name="repair">Whether to build an index that differs again. It serves no queries meanwhile.</param>
    /// <param name="cancellationToken">Stops the verification. Builds that were started continue.</param>
    public Task<IndexReport> VerifyAsync(bool repair = false, CancellationToken cancellationToken = default) =>
        new CollectionSweeps<T>(this).VerifyAsync(repair, cancellationToken);

    internal StorePage<StoreItem<T>> ToPage<TRecord>(IEnumerable<TRecord> records, Func<TRecord, StoreItem<T>> read, string? nextCursor) =>
        new([.. records.Select(record => ReadListed(record, read, nextCursor)).OfType<StoreItem<T>>()], nextCursor);

    /// <returns>Null if the document cannot be read, and the program lets lists pass over it.</returns>
    internal StoreItem<T>? ReadListed<TRecord>(TRecord record, Func<TRecord, StoreItem<T>> read, string? nextCursor)
    {
        try
        {
            return read(record);
        }
        catch (UnreadableDocumentException unreadable)
        {
            unreadable.NextCursor = nextCursor;
            if (_options.OnUnreadable is not { } report)
            {
                throw;
            }

            report(unreadable);
            return null;
        }
    }

    internal QueryTerms TermsOf(string index) => new(
        Stored.Declared.Find(each => each.Definition.Name == index) ?? throw new ArgumentException(
            $"No index '{index}' is declared for '{Name}'. The declared indexes are: {NamesOf(Stored.Declared.Select(static each => each.Definition))}.",
            nameof(index)),
        new IndexQuery(index));

    private static string NamesOf(IEnumerable<IndexDefinition> indexes) => string.Join(", ", indexes.Select(static index => index.Name));

    private static RecordChange WithId(RecordChange change)
    {
        var id = StoreKey.FromText(DocumentIds.Of(change.Key));
        return change with { Key = id, Record = change.Record is { } record ? record with { Key = id } : null };
    }

    private async ValueTask<IndexInfo> RequireAsync(string index, CancellationToken cancellationToken)
    {
        var schema = await Stored.LoadAsync(cancellationToken).ConfigureAwait(false);
        return schema.Find(index) ?? throw new ArgumentException(
            $"The collection '{Name}' has no index '{index}'. Its indexes are: {NamesOf(schema.Indexes.Select(static each => each.Definition))}.",
            nameof(index));
    }
}
