using OrleansStore.Client;
using OrleansStore.Documents.Indexes;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents.Maintenance;

/// <summary>A collection in one view of a store, with the schema that this process saw last. Safe for concurrent use.</summary>
internal sealed class StoredCollection(IStore store, CollectionKeys keys)
{
    private volatile Parsed? _last;

    public IStore Store => store;

    public CollectionKeys Keys => keys;

    /// <summary>It may be outdated, so it only chooses what to read. Every write and every query reads the schema record too.</summary>
    public Schema LastSchema => _last!.Schema;

    public Schema Accept(StoreItem? record)
    {
        if (_last is { } last && record is not null && last.Bytes.Span.SequenceEqual(record.Value.Span))
        {
            return last.Schema;
        }

        var schema = Schema.Parse(keys, record);
        _last = new Parsed(record!.Value, schema);
        return schema;
    }

    public async ValueTask<Schema> LoadSchemaAsync(CancellationToken cancellationToken) =>
        Accept(await store.GetAsync(keys.Schema, cancellationToken).ConfigureAwait(false));

    public async ValueTask<Schema> ReadSchemaAsync(StoreTransaction transaction, CancellationToken cancellationToken) =>
        Accept(await transaction.GetAsync(keys.Schema, cancellationToken).ConfigureAwait(false));

    /// <summary>Stores the declared indexes that the schema lacks. If it has them all and they are built, this is one read of the nearest replica.</summary>
    public async ValueTask<Schema> DeclareAsync(List<IndexDefinition> declared, CancellationToken cancellationToken)
    {
        if (await store.GetAsync(keys.Schema, ReadOptions.Eventual, cancellationToken).ConfigureAwait(false) is { } record && Accept(record) is var nearby
            && !nearby.IsBuilding() && declared.TrueForAll(index => nearby.Find(index.Name)?.IsDefinedLike(index) == true))
        {
            return nearby;
        }

        await store.TransactAsync(
            async transaction =>
            {
                var stored = await transaction.GetAsync(keys.Schema, cancellationToken).ConfigureAwait(false) is { } current ? Accept(current) : null;
                var schema = (stored ?? new Schema(Schema.CurrentFormat, Guid.NewGuid(), [])).Declare(keys, declared);
                if (!ReferenceEquals(schema, stored))
                {
                    schema.WriteTo(transaction, keys);
                }
            },
            cancellationToken).ConfigureAwait(false);
        return await LoadSchemaAsync(cancellationToken).ConfigureAwait(false);
    }

    public IndexDefinition Require(Schema schema, string index) => schema.Find(index) ?? throw new ArgumentException(
        $"The collection '{keys.Name}' has no index '{index}'. Its indexes are: {string.Join(", ", schema.Indexes.Select(static each => each.Name))}.",
        nameof(index));

    public ValueTask ChangeIndexAsync(string name, Func<IndexDefinition, IndexDefinition> change, CancellationToken cancellationToken) => store.TransactAsync(
        async transaction =>
        {
            var schema = await ReadSchemaAsync(transaction, cancellationToken).ConfigureAwait(false);
            schema.With(change(Require(schema, name))).WriteTo(transaction, keys);
        },
        cancellationToken);

    /// <summary>Returns the id of the document that an entry names, if that document exists and has this entry.</summary>
    public async ValueTask<string?> FindOwnerAsync(StoreTransaction transaction, IndexDefinition index, StoreKey entry, CancellationToken cancellationToken) =>
        (await transaction.GetAsync(entry, cancellationToken).ConfigureAwait(false))?.GetText() is { } id && keys.FindDocument(id) is { } key
        && Has(index, id, await transaction.GetAsync(key, cancellationToken).ConfigureAwait(false), entry)
            ? id
            : null;

    public List<IndexEntry> EntriesOf(IndexDefinition index, string id, StoreItem? document) =>
        index.EntriesOf(keys, id, document is null ? null : DocumentJson.TryParse(document.Value));

    public bool Has(IndexDefinition index, string id, StoreItem? document, StoreKey entry) => EntriesOf(index, id, document).Exists(each => each.Key == entry);

    private sealed record Parsed(ReadOnlyMemory<byte> Bytes, Schema Schema);
}
