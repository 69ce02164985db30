using System.Buffers.Binary;
using System.Text;

namespace OrleansStore;

/// <summary>The value of a trash entry, which owns a content after its name or upload has ended.</summary>
/// <remarks>
/// It has the format (1 byte), the state (1), the end (8), the revision (8), the lengths of the path (2) and the content type (1), these two, and the header.
/// </remarks>
/// <param name="Ended">The applied time at which the owner ended.</param>
/// <param name="Path">The path of the former name; empty for an upload.</param>
/// <param name="Revision">The revision that last changed the former owner.</param>
/// <param name="ContentType">The content type of the former owner.</param>
/// <param name="Header">The header of the former owner's value.</param>
internal sealed record TrashEntry(WallTime Ended, ReadOnlyMemory<byte> Path, Revision Revision, string ContentType, ReadOnlyMemory<byte> Header)
{
    private const byte Format = 1;
    private const int FixedBytes = 21;

    /// <summary>Whether the keeper has begun to remove the content. It can then no longer be read or undeleted.</summary>
    public bool IsDropping { get; init; }

    public bool WasUpload => Path.IsEmpty;

    public ContentId Content => FileRecordLayout.ContentOf(Header.Span);

    /// <exception cref="InvalidDataException">The value is malformed.</exception>
    public static TrashEntry Decode(ReadOnlyMemory<byte> value)
    {
        var bytes = value.Span;
        var typeStart = bytes.Length < FixedBytes ? 0 : FixedBytes + BinaryPrimitives.ReadUInt16LittleEndian(bytes[18..]);
        if (typeStart == 0 || bytes[0] != Format || typeStart + bytes[20] > bytes.Length)
        {
            throw new InvalidDataException("A trash entry is malformed.");
        }

        var ended = new WallTime(BinaryPrimitives.ReadInt64LittleEndian(bytes[2..]));
        var revision = new Revision(BinaryPrimitives.ReadUInt64LittleEndian(bytes[10..]));
        var type = Encoding.ASCII.GetString(bytes.Slice(typeStart, bytes[20]));
        return new TrashEntry(ended, value[FixedBytes..typeStart], revision, type, value[(typeStart + bytes[20])..]) { IsDropping = bytes[1] != 0 };
    }

    public byte[] Encode()
    {
        var typeStart = FixedBytes + Path.Length;
        var value = new byte[typeStart + ContentType.Length + Header.Length];
        value[0] = Format;
        value[1] = IsDropping ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(2), Ended.UnixMilliseconds);
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(10), Revision.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(18), (ushort)Path.Length);
        value[20] = (byte)ContentType.Length;
        Path.Span.CopyTo(value.AsSpan(FixedBytes));
        Encoding.ASCII.GetBytes(ContentType, value.AsSpan(typeStart));
        Header.Span.CopyTo(value.AsSpan(typeStart + ContentType.Length));
        return value;
    }

    /// <summary>Describes the file as it was before its name ended.</summary>
    public StoreFileInfo ToFile() => FileRecordLayout.Decode(Encoding.UTF8.GetString(Path.Span), Header.Span, ContentType, Revision);
}
