using System.Buffers;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client;
using OrleansStore.Client.Typed;
using OrleansStore.Documents.Declarations;
using OrleansStore.Documents.Records;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>Converts between the documents of a program and their records. Safe for concurrent use.</summary>
internal sealed class DocumentCodec<T>(StoredCollection collection, JsonTypeInfo<T> typeInfo, DocumentShape shape) : IValueSerializer<T>
{
    private readonly IValueSerializer<T> _values = typeInfo.ToValueSerializer();

    public string ContentType => "application/json";

    public JsonTypeInfo<T> TypeInfo => typeInfo;

    public DocumentShape Shape => shape;

    /// <exception cref="NotSupportedException">The document has a newer version that this program may not read.</exception>
    public T Deserialize(ReadOnlySpan<byte> bytes)
    {
        var json = shape.Upgrade(bytes, out var version);
        return shape.Version.MayRead(version) ? _values.Deserialize(json) : throw new NotSupportedException(
            $"A document of '{collection.Keys.Name}' has version {version.Number}, which is not compatible with version {shape.Version.Number} "
            + "of this program. Read it with the newer program.");
    }

    public void Serialize(T value, IBufferWriter<byte> destination) => destination.Write(Write(value, collection.Schema).Span);

    /// <exception cref="UnreadableDocumentException">The record does not fit the type.</exception>
    public StoreItem<T> Read(StoreItem item) => Read(item.Key, item, static (codec, item) => codec.Read<T>(item));

    /// <inheritdoc cref="Read(StoreItem)"/>
    public StoreItem<T> Read(StoreRecord record) => Read(record.Key, record, static (codec, record) => codec.Read<T>(record)!);

    /// <summary>Returns the JSON of a put.</summary>
    public ReadOnlyMemory<byte> Write(T document, KnownSchema schema) => shape.Stamp(Complete(Serialize(document, schema), schema));

    /// <summary>Returns the JSON of an update, with the stored members that the type lacks.</summary>
    /// <exception cref="NotSupportedException">A newer program has written the document, and this one cannot keep it right.</exception>
    public ReadOnlyMemory<byte> WriteUpdate(T document, StoreItem stored, KnownSchema schema)
    {
        var old = shape.Upgrade(stored.Value.Span, out var version).ToArray();
        if (version.Number > shape.Version.Number)
        {
            throw Outdated(stored, $"has version {version.Number}, and this program knows only version {shape.Version.Number}");
        }

        // The value of a required member may follow from the others, so a copy of the old value could be wrong.
        if (!schema.Required.IsEmpty && Complete(Serialize(document, schema), schema) is var own
            && schema.Required.FirstOrDefault(member => KnownSchema.Lacks(own, member) && !KnownSchema.Lacks(old, member)) is { } unknown)
        {
            throw Outdated(stored, $"has the member {unknown}, which an index requires of every write, and which {typeof(T).Name} lacks");
        }

        RequireIndexable(document, schema);
        return shape.Stamp(Complete(_values.ToBytes(document, old), schema));
    }

    private static void Fill(JsonNode? node, ReadOnlySpan<string> path, DeclaredMember member)
    {
        if (node is JsonArray array && path is [IndexMember.Elements, _, ..])
        {
            foreach (var element in array)
            {
                Fill(element, path[1..], member);
            }
        }
        else if (node is JsonObject parent && !path.IsEmpty)
        {
            if (parent.TryGetPropertyValue(path[0], out var child))
            {
                Fill(child, path[1..], member);
            }
            else
            {
                parent[path[0]] = path.Length == 1 && member.Zero is { } zero ? JsonValue.Create(zero) : null;
            }
        }
    }

    private StoreItem<T> Read<TRecord>(StoreKey key, TRecord record, Func<IValueSerializer<T>, TRecord, StoreItem<T>> read)
    {
        var id = DocumentIds.Of(key);
        try
        {
            return read(this, record) with { Key = StoreKey.FromText(id) };
        }
        catch (Exception reason) when (reason is not (NotSupportedException or OutOfMemoryException))
        {
            // The application's constructors and upgrades may refuse a document with any exception.
            throw new UnreadableDocumentException(collection.Keys.Name, id, reason);
        }
    }

    private NotSupportedException Outdated(StoreItem stored, string reason) =>
        new($"The document '{DocumentIds.Of(stored.Key)}' of '{collection.Keys.Name}' {reason}. Update it with the newer program. Nothing was written.");

    private void RequireIndexable(T document, KnownSchema schema)
    {
        ArgumentNullException.ThrowIfNull(document);
        if (DeclaredMember.HasReferences(typeInfo.Options) && schema.Indexes.Any(static index => index.Phase != IndexPhase.Dropped))
        {
            throw new NotSupportedException($"'{collection.Keys.Name}' has indexes. {DeclaredMember.ReferencesProblem}");
        }
    }

    private ReadOnlyMemory<byte> Serialize(T document, KnownSchema schema)
    {
        RequireIndexable(document, schema);
        var json = _values.ToBytes(document);
        return json.Span is [(byte)'{', ..] ? json : throw new ArgumentException("The document is not a JSON object. Nothing was written.", nameof(document));
    }

    /// <summary>Adds the required members that the program's JSON options have omitted because they are null or zero.</summary>
    private ReadOnlyMemory<byte> Complete(ReadOnlyMemory<byte> json, KnownSchema schema)
    {
        using var document = schema.Omissible.IsEmpty ? null : DocumentJson.TryParse(json);
        return document is null ? json : shape.Edit(document.RootElement, root =>
        {
            foreach (var member in schema.Omissible)
            {
                Fill(root, member.Member.Path.AsSpan(), member);
            }
        });
    }
}
