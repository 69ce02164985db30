using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Documents.Indexes;
using OrleansStore.Documents.Maintenance;

namespace OrleansStore.Documents;

/// <summary>JSON documents with indexes. Each write is one transaction that changes a document and its entries. Safe for concurrent use.</summary>
/// <remarks>
/// The <see cref="StoreItem{T}.Key"/> of a result is the id of the document. An id is any text of 1 to 256 bytes. Invalid input throws an
/// <see cref="ArgumentException"/>, a stored document that is not a <typeparamref name="T"/> throws a <see cref="FormatException"/>, and writes throw the
/// <see cref="StoreException"/>s of <c>TransactAsync</c>.
/// </remarks>
/// <typeparam name="T">The type of the documents.</typeparam>
public sealed class DocumentCollection<T>
    where T : class
{
    private readonly List<DeclaredIndex> _declared;
    private readonly CollectionOptions _options;

    internal DocumentCollection(StoredCollection stored, IValueSerializer<T> serializer, List<DeclaredIndex> declared, CollectionOptions options) =>
        (Stored, Serializer, _declared, _options) = (stored, serializer, declared, options);

    /// <summary>The name of the collection.</summary>
    public string Name => Stored.Keys.Name;

    internal StoredCollection Stored { get; }

    internal IValueSerializer<T> Serializer { get; }

    /// <summary>Returns the collection within a transaction, which may belong to any keyspace or namespace of the same store.</summary>
    public DocumentTransaction<T> In(StoreTransaction transaction) => new(this, transaction ?? throw new ArgumentNullException(nameof(transaction)));

    /// <summary>Starts a query of an index.</summary>
    /// <exception cref="ArgumentException">This program has not declared the index.</exception>
    public DocumentQuery<T> By(string index) => new(this, RangeOf(index));

    /// <summary>Reads a document; null if there is none.</summary>
    public async ValueTask<StoreItem<T>?> GetAsync(string id, CancellationToken cancellationToken = default) =>
        await Stored.Store.GetAsync(Stored.Keys.Document(id), cancellationToken).ConfigureAwait(false) is { } item ? Read(item) : null;

    /// <inheritdoc cref="DocumentTransaction{T}.PutAsync(string, T, WriteCondition, TimeSpan?, CancellationToken)"/>
    public ValueTask PutAsync(
        string id, T document, WriteCondition condition = default, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        Stored.Store.TransactAsync(transaction => In(transaction).PutAsync(id, document, condition, timeToLive, cancellationToken), cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.PutAsync(string, T, CancellationToken)"/>
    public ValueTask PutAsync(string id, T document, CancellationToken cancellationToken) => PutAsync(id, document, default, null, cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.UpdateAsync"/>
    public ValueTask<T?> UpdateAsync(string id, Func<T, T> change, CancellationToken cancellationToken = default) =>
        Stored.Store.TransactAsync(transaction => In(transaction).UpdateAsync(id, change, cancellationToken), cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.DeleteAsync(string, WriteCondition, CancellationToken)"/>
    public ValueTask<bool> DeleteAsync(string id, WriteCondition condition = default, CancellationToken cancellationToken = default) =>
        Stored.Store.TransactAsync(transaction => In(transaction).DeleteAsync(id, condition, cancellationToken), cancellationToken);

    /// <inheritdoc cref="DocumentTransaction{T}.DeleteAsync(string, CancellationToken)"/>
    public ValueTask<bool> DeleteAsync(string id, CancellationToken cancellationToken) => DeleteAsync(id, default, cancellationToken);

    /// <summary>Reads all documents in the order of their ids. It is no snapshot, but a document that exists throughout appears exactly once.</summary>
    public IAsyncEnumerable<StoreItem<T>> ScanAsync(CancellationToken cancellationToken = default) =>
        Stored.Store.ScanAsync(ScanOptions.OfPrefix(Stored.Keys.Documents), cancellationToken).Select(Read);

    /// <summary>Reads one page of the documents in the order of their ids.</summary>
    /// <inheritdoc cref="DocumentQuery{T}.PageAsync"/>
    public async ValueTask<StorePage<StoreItem<T>>> PageAsync(int limit, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await Stored.Store.ScanPageAsync(Stored.Keys.Documents, limit, cursor, options: null, cancellationToken).ConfigureAwait(false);
        return new([.. page.Items.Select(Read)], page.NextCursor);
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
            (received.Changes is { } all ? received with { Changes = all with { Changes = [.. all.Changes.Select(WithId)] } } : received).As(Serializer));

    /// <summary>Lists the stored indexes, including those that other programs have declared.</summary>
    public async ValueTask<ImmutableArray<IndexStatus>> GetIndexesAsync(CancellationToken cancellationToken = default) =>
        [.. (await Stored.LoadSchemaAsync(cancellationToken).ConfigureAwait(false)).Indexes.Select(IndexStatus.Of)];

    /// <summary>Waits until no index is being built, and builds them itself if no other instance does. It outlasts outages of the store.</summary>
    /// <exception cref="IndexNotReadyException">An index that this program declares has failed.</exception>
    public async Task WaitForIndexesAsync(CancellationToken cancellationToken = default)
    {
        await BackgroundBuilds.RunAsync(Stored, _options.Clock, cancellationToken).ConfigureAwait(false);
        var schema = await Stored.LoadSchemaAsync(cancellationToken).ConfigureAwait(false);
        if (_declared.Select(index => schema.Find(index.Definition.Name)).FirstOrDefault(static index => index?.State == IndexState.Failed) is { } failed)
        {
            throw new IndexNotReadyException(Name, IndexStatus.Of(failed), buildError: null);
        }
    }

    /// <summary>Starts another build of a failed index. It does nothing if the index is ready or being built.</summary>
    /// <exception cref="IndexNotReadyException">The index was dropped.</exception>
    public async Task RebuildIndexAsync(string index, CancellationToken cancellationToken = default)
    {
        var old = Stored.Require(await Stored.LoadSchemaAsync(cancellationToken).ConfigureAwait(false), index);
        if (old.State == IndexState.Dropped)
        {
            throw new IndexNotReadyException(Name, IndexStatus.Of(old), buildError: null);
        }

        if (old.State == IndexState.Failed)
        {
            await DeleteEntriesAsync(old.PrefixIn(Stored.Keys), cancellationToken).ConfigureAwait(false);
            var next = old with { State = IndexState.Building, Generation = old.Generation + 1, Problems = [] };
            await Stored.ChangeIndexAsync(index, now => (now.State, now.Generation) == (old.State, old.Generation) ? next : now, cancellationToken)
                .ConfigureAwait(false);
            _ = StartBuild();
        }
    }

    /// <summary>Stops maintaining an index, and deletes its entries. Its name cannot be used again. Repeat the call if it fails.</summary>
    public async Task DropIndexAsync(string index, CancellationToken cancellationToken = default)
    {
        await Stored.ChangeIndexAsync(index, static now => now with { State = IndexState.Dropped, Problems = [] }, cancellationToken).ConfigureAwait(false);
        await DeleteEntriesAsync(Stored.Keys.EntriesOf(index), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Compares the ready indexes with the documents, while the collection stays in use. Only writes that bypass it cause differences.</summary>
    /// <param name="repair">Whether to write missing entries and delete stale ones.</param>
    /// <param name="cancellationToken">Stops the verification. Repairs that were made stay.</param>
    public Task<IndexReport> VerifyAsync(bool repair = false, CancellationToken cancellationToken = default) =>
        new IndexChecker(Stored).VerifyAsync(repair, cancellationToken);

    internal Exception? StartBuild() => _options.BuildsInBackground ? BackgroundBuilds.Start(Stored, _options.Clock) : null;

    internal StoreItem<T> Read(StoreItem item) => item.As(Serializer) with { Key = StoreKey.FromText(Stored.Keys.IdOf(item.Key)) };

    internal QueryRange RangeOf(string index) => new(_declared.Find(each => each.Definition.Name == index) ?? throw new ArgumentException(
        $"No index '{index}' is declared for '{Name}'. The declared indexes are: {string.Join(", ", _declared.Select(static each => each.Definition.Name))}.",
        nameof(index)));

    private async Task DeleteEntriesAsync(string prefix, CancellationToken cancellationToken) =>
        await Stored.Store.DeletePrefixAsync(Encoding.UTF8.GetBytes(prefix), options: null, cancellationToken).ConfigureAwait(false);

    private RecordChange WithId(RecordChange change)
    {
        var id = StoreKey.FromText(Stored.Keys.IdOf(change.Key));
        return change with { Key = id, Record = change.Record is { } record ? record with { Key = id } : null };
    }
}
