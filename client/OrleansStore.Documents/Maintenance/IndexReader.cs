using System.Runtime.CompilerServices;
using OrleansStore.Client;
using OrleansStore.Documents.Indexes;

namespace OrleansStore.Documents.Maintenance;

/// <summary>Runs a query: it reads entries, then their documents together with the schema, and keeps the documents that still have those entries.</summary>
internal sealed class IndexReader(StoredCollection collection, QueryRange range, Func<Exception?> startBuild)
{
    /// <summary>Returns the index if it is ready. An index that was ready is checked again after each read of its entries.</summary>
    public async ValueTask<IndexDefinition> OpenAsync(CancellationToken cancellationToken) =>
        collection.LastSchema.Find(range.Index.Definition.Name) is { State: IndexState.Ready } known
            ? known
            : RequireReady(await collection.LoadSchemaAsync(cancellationToken).ConfigureAwait(false));

    public async IAsyncEnumerable<(StoreKey Entry, StoreItem Document)> ReadAsync(
        IndexDefinition index, StoreKey? after, int batchSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var whole = range.KeysBelow(index.PrefixIn(collection.Keys));
        List<StoreItem> entries;
        do
        {
            entries = await ReadEntriesAsync(index, whole, after, batchSize, cancellationToken).ConfigureAwait(false);
            var keys = entries.Select(entry => collection.Keys.FindDocument(entry.GetText()) ?? collection.Keys.Schema).Append(collection.Keys.Schema);
            var records = await collection.Store.GetManyAsync(keys, cancellationToken).ConfigureAwait(false);
            RequireUnchanged(index, collection.Accept(records[^1]));
            foreach (var (entry, document) in entries.Zip(records))
            {
                // A document with several entries in the range appears at the first of them.
                var own = collection.EntriesOf(index, entry.GetText(), document).Select(static each => each.Key).Where(whole.Contains).Order().ToList();
                if (own.Count > 0 && own[range.IsDescending ? ^1 : 0] == entry.Key)
                {
                    yield return (entry.Key, document!);
                }

                after = entry.Key;
            }
        }
        while (entries.Count == batchSize && !range.IsOneKey);
    }

    public async ValueTask<long> CountAsync(CancellationToken cancellationToken)
    {
        var index = await OpenAsync(cancellationToken).ConfigureAwait(false);
        if (index.HasArray() || range.IsOneKey)
        {
            return await ReadAsync(index, after: null, ScanOptions.DefaultPageSize, cancellationToken).LongCountAsync(cancellationToken).ConfigureAwait(false);
        }

        var keys = range.KeysBelow(index.PrefixIn(collection.Keys));
        var count = keys.IsEmpty ? default : await collection.Store.CountAsync(ScanOf(index, keys), cancellationToken).ConfigureAwait(false);
        RequireUnchanged(index, await collection.LoadSchemaAsync(cancellationToken).ConfigureAwait(false));
        return count.Count;
    }

    public IndexDefinition RequireReady(Schema schema) => collection.Require(schema, range.Index.Definition.Name) switch
    {
        { State: IndexState.Ready } index when index.IsDefinedLike(range.Index.Definition) => index,
        { State: IndexState.Ready } => throw Replaced(),
        var index => throw new IndexNotReadyException(collection.Keys.Name, IndexStatus.Of(index), index.State == IndexState.Building ? startBuild() : null),
    };

    private void RequireUnchanged(IndexDefinition index, Schema schema)
    {
        if (RequireReady(schema).Generation != index.Generation)
        {
            throw Replaced();
        }
    }

    private StoreException Replaced() =>
        new(ErrorCode.NotFound, $"The schema of the collection '{collection.Keys.Name}' was replaced. Open the collection again.");

    // The prefix shows the partition key to the store, so that it asks only one bucket.
    private ScanOptions ScanOf(IndexDefinition index, KeyRange keys) =>
        ScanOptions.OfPrefix(index.PrefixIn(collection.Keys)) with { Start = keys.Start, End = keys.End };

    private async ValueTask<List<StoreItem>> ReadEntriesAsync(
        IndexDefinition index, KeyRange keys, StoreKey? after, int limit, CancellationToken cancellationToken)
    {
        if (after is { } last)
        {
            keys = range.IsDescending ? new(keys.Namespace, keys.Start, last.Bytes) : new(keys.Namespace, (byte[])[.. last.Bytes.Span, 0], keys.End);
        }

        if (range.IsOneKey || keys.IsEmpty)
        {
            var key = StoreKey.FromText(index.PrefixIn(collection.Keys) + range.Prefix);
            return keys.Contains(key) && await collection.Store.GetAsync(key, cancellationToken).ConfigureAwait(false) is { } entry ? [entry] : [];
        }

        var scan = ScanOf(index, keys) with { Descending = range.IsDescending, Limit = limit, PageSize = ScanRequest.MaxLimit };
        return await collection.Store.ScanAsync(scan, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
    }
}
