using System.Text;
using System.Text.Unicode;

namespace OrleansStore.Indexes;

/// <summary>The keys of a collection in the default namespace: <c>NAME/@schema</c> and <c>NAME/@doc/ID</c>. This is a stored format.</summary>
internal static class CollectionName
{
    private static ReadOnlySpan<byte> Documents => "/@doc/"u8;

    private static ReadOnlySpan<byte> Schema => "/@schema"u8;

    /// <summary>Returns the bytes of a name.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: it cannot be the name of a collection.</exception>
    public static byte[] Encode(string name) => Encoding.UTF8.GetBytes(name) is var bytes && IsValid(bytes) && Encoding.UTF8.GetString(bytes) == name
        ? bytes
        : throw new StoreException(
            ErrorCode.BadRequest, $"The name of a collection is a text of 1 to {IndexLimits.MaxCollectionBytes} bytes that does not contain '/@doc'.");

    public static StoreKey SchemaOf(ReadOnlySpan<byte> name) => new(NamespaceId.Default, (byte[])[.. name, .. Schema]);

    public static byte[] DocumentsOf(ReadOnlySpan<byte> name) => [.. name, .. Documents];

    public static StoreKey DocumentOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> id) => new(NamespaceId.Default, (byte[])[.. name, .. Documents, .. id]);

    /// <summary>Returns the name of the collection that a key would be a document of; empty for other keys.</summary>
    public static ReadOnlyMemory<byte> OfDocument(StoreKey key) =>
        key.Namespace == NamespaceId.Default && key.Bytes.Span.IndexOf(Documents) is > 0 and <= IndexLimits.MaxCollectionBytes and var length
            ? key.Bytes[..length]
            : default;

    /// <summary>Returns the name of the collection that a key would be the schema of; empty for other keys.</summary>
    public static ReadOnlyMemory<byte> OfSchema(StoreKey key) =>
        key.Namespace == NamespaceId.Default && key.Bytes.Span.EndsWith(Schema) && key.Bytes[..^Schema.Length] is var name && IsValid(name.Span)
            ? name
            : default;

    /// <summary>Returns the part of a document's key that follows <c>NAME/@doc/</c>.</summary>
    public static ReadOnlyMemory<byte> IdOf(StoreKey document) => document.Bytes[(OfDocument(document).Length + Documents.Length)..];

    private static bool IsValid(ReadOnlySpan<byte> name) =>
        name.Length is > 0 and <= IndexLimits.MaxCollectionBytes && name.IndexOf(Documents[..^1]) < 0 && Utf8.IsValid(name);
}
