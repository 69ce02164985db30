using System.Text;
using System.Text.Unicode;
using OrleansStore.Names;

namespace OrleansStore.Indexes;

/// <summary>Converts between the ids of documents and their keys. This is a stored format, which infra/docs/design/indexes.md describes.</summary>
/// <remarks>
/// A key has its id in the escaped form of <see cref="KeyText"/>. A program that puts the record itself may have left the id unescaped, so such an id has a
/// second possible key, its <em>literal</em> one. The id names the literal key while only that has a record, and otherwise the escaped key.
/// </remarks>
internal static class DocumentIds
{
    /// <summary>Returns the id of a document, whose key may have the prefix of a namespace.</summary>
    public static string Of(StoreKey document) => Decode(Encoding.UTF8.GetString(CollectionName.IdOf(document).Span));

    /// <summary>Returns the id for the part of a key that follows <c>NAME/@doc/</c>.</summary>
    public static string Decode(string suffix) =>
        suffix.AsSpan().ContainsAny('%', '|') && KeyText.Decode(suffix) is var id && KeyText.Encode(id) == suffix ? id : suffix;

    /// <summary>Returns the key at which a new document is stored.</summary>
    /// <remarks>The escapes can take it beyond <see cref="IndexLimits.MaxIdBytes"/>. Such a document fits only under its literal key.</remarks>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: no document can have this id.</exception>
    public static StoreKey KeyOf(ReadOnlySpan<byte> collection, string id)
    {
        var escaped = IsValid(id) ? Encoding.UTF8.GetBytes(KeyText.Encode(id)) : null;
        return escaped is not null && CollectionName.DocumentsOf(collection).Length + escaped.Length <= StoreLimits.MaxKeyBytes
            ? CollectionName.DocumentOf(collection, escaped)
            : throw new StoreException(ErrorCode.BadRequest, $"{LayerName.InvalidId} It consists of whole characters.");
    }

    /// <summary>Returns the other key that the id of a key could have: the literal one for an escaped one, and the reverse. Most ids have none.</summary>
    public static StoreKey? TwinOf(StoreKey document)
    {
        var (collection, suffix) = (CollectionName.OfDocument(document), CollectionName.IdOf(document));
        if (!suffix.Span.ContainsAnyInRange((byte)0, (byte)'%') && !suffix.Span.ContainsAnyInRange((byte)'{', (byte)'}'))
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(suffix.Span);
        var id = Decode(text);
        var other = id == text ? KeyText.Encode(id) : id;
        var bytes = Encoding.UTF8.GetBytes(other);

        // The literal form of an id such as "100%25" is the escaped form of another id.
        return bytes.Length <= IndexLimits.MaxIdBytes && Decode(other) == id && Utf8.IsValid(suffix.Span)
            && document.Bytes.Length - suffix.Length + bytes.Length <= StoreLimits.MaxKeyBytes
                ? CollectionName.DocumentOf(collection.Span, bytes)
                : default(StoreKey?);
    }

    // Half of a surrogate pair has no UTF-8, so different texts would get the same key.
    private static bool IsValid(string id) =>
        id.Length > 0 && Encoding.UTF8.GetBytes(id) is { Length: <= IndexLimits.MaxIdBytes } bytes && Encoding.UTF8.GetString(bytes) == id;
}
