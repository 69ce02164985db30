using System.Buffers.Binary;

namespace OrleansStore;

/// <summary>
/// The keys of <see cref="NamespaceId.Contents"/>. A key has a <see cref="ContentKind"/>, the 16 hash bits that choose its bucket, and a rest.
/// </summary>
/// <remarks>Numbers are big-endian, so that keys sort by them.</remarks>
internal static class ContentKeys
{
    /// <summary>The length of the kind and the hash bits.</summary>
    public const int HeadBytes = 3;

    private const int ContentKeyBytes = 1 + ContentId.Bytes;
    private const int TrashPathBytes = HeadBytes + sizeof(uint);
    private const int TrashRevisionBytes = TrashPathBytes + sizeof(ulong);

    public static ContentKind KindOf(ReadOnlySpan<byte> key) => (ContentKind)key[0];

    public static ushort BitsOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt16BigEndian(key[1..]);

    /// <summary>Returns the content of any key but that of a disk or a receipt.</summary>
    public static ContentId ContentOf(ReadOnlySpan<byte> key) => ContentId.Read(KindOf(key) == ContentKind.Trash ? key[TrashRevisionBytes..] : key[1..]);

    /// <summary>Returns the key of an upload, layout, leftover or pin, or the prefix of all parts or blocks of a content.</summary>
    public static StoreKey Of(ContentKind kind, ContentId content) => Key(Begin(kind, content, 0));

    /// <summary>Returns a key with given hash bits.</summary>
    public static StoreKey Of(ContentKind kind, ushort bits, ReadOnlySpan<byte> rest = default) => Key([(byte)kind, (byte)(bits >> 8), (byte)bits, .. rest]);

    public static StoreKey Part(ContentId content, int number)
    {
        var key = Begin(ContentKind.Part, content, sizeof(ushort));
        BinaryPrimitives.WriteUInt16BigEndian(key.AsSpan(ContentKeyBytes), checked((ushort)number));
        return Key(key);
    }

    public static int PartNumberOf(ReadOnlySpan<byte> partKey) => BinaryPrimitives.ReadUInt16BigEndian(partKey[ContentKeyBytes..]);

    /// <summary>Returns the key of the block that ends at an offset of a part. Part 0 holds the blocks of plain puts and of appends.</summary>
    /// <remarks>With the end in the key, the first record after any offset is the block that contains it.</remarks>
    public static StoreKey Block(ContentId content, ulong part, long end)
    {
        var key = Begin(ContentKind.Block, content, 2 * sizeof(ulong));
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(ContentKeyBytes), part);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(ContentKeyBytes + sizeof(ulong)), end);
        return Key(key);
    }

    /// <summary>Returns the prefix of the blocks of one part.</summary>
    public static StoreKey Blocks(ContentId content, ulong part) => Key(Block(content, part, 0).Bytes[..^sizeof(long)]);

    public static (ulong Part, long End) PlaceOf(ReadOnlySpan<byte> blockKey) =>
        (BinaryPrimitives.ReadUInt64BigEndian(blockKey[ContentKeyBytes..]), BinaryPrimitives.ReadInt64BigEndian(blockKey[^sizeof(long)..]));

    /// <summary>Returns the key of the trash entry of a name. It is in the bucket of the name, and the newer entries of a path sort first.</summary>
    /// <param name="bits">The hash bits of the path.</param>
    /// <param name="path">The path.</param>
    /// <param name="revision">The revision that last changed the name.</param>
    /// <param name="content">The content of the name.</param>
    public static StoreKey TrashOfName(ushort bits, ReadOnlySpan<byte> path, Revision revision, ContentId content)
    {
        var key = new byte[TrashRevisionBytes + ContentId.Bytes];
        key[0] = (byte)ContentKind.Trash;
        BinaryPrimitives.WriteUInt16BigEndian(key.AsSpan(1), bits);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(HeadBytes), Castagnoli.Append(0, path));
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(TrashPathBytes), ~revision.Value);
        content.Write(key.AsSpan(TrashRevisionBytes));
        return Key(key);
    }

    /// <summary>Returns the key of the trash entry of an upload, which is in the bucket of the upload.</summary>
    public static StoreKey TrashOfUpload(ContentId content) => TrashOfName(content.Bits, [], Revision.None, content);

    /// <summary>Returns the prefix of the trash entries of a path, or of one of its revisions. Other paths can share it, so compare the path.</summary>
    public static StoreKey TrashOfPath(ushort bits, ReadOnlySpan<byte> path, Revision revision = default) =>
        Key(TrashOfName(bits, path, revision, ContentId.None).Bytes[..(revision == Revision.None ? TrashPathBytes : TrashRevisionBytes)]);

    private static byte[] Begin(ContentKind kind, ContentId content, int restBytes)
    {
        var key = new byte[ContentKeyBytes + restBytes];
        key[0] = (byte)kind;
        content.Write(key.AsSpan(1));
        return key;
    }

    private static StoreKey Key(byte[] bytes) => new(NamespaceId.Contents, bytes);

    private static StoreKey Key(ReadOnlyMemory<byte> bytes) => new(NamespaceId.Contents, bytes);
}
