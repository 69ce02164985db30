using System.Buffers.Binary;
using System.Collections.ObjectModel;
using System.Text;

namespace OrleansStore;

/// <summary>The value of a name or an upload: a header, followed by the bytes of an inline file or by the path of the upload.</summary>
/// <remarks>
/// The header has the format (1 byte), flags (1), its own length (2), the size of the file (8), the content id (16; zero for none), the time (8) and the
/// CRC-32C (4). Then come the metadata, the entity tag, the checksum and the headers. Numbers are little-endian, and a text has a length of two bytes.
/// If a flag says so, a <see cref="VersionStamp"/> ends the header.
/// </remarks>
internal static class FileRecordLayout
{
    private const byte Format = 1;
    private const byte HasLayoutFlag = 1;
    private const byte IsPlainPutFlag = 2;
    private const byte HasStampFlag = 4;
    private const int SizeOffset = 4;
    private const int ContentOffset = 12;
    private const int TimeOffset = 28;
    private const int ChecksumOffset = 36;
    private const int FixedBytes = 40;

    /// <summary>Returns the content that a name or an upload owns; <see cref="ContentId.None"/> for an inline file.</summary>
    public static ContentId ContentOf(ReadOnlySpan<byte> value) => value.Length < FixedBytes ? ContentId.None : ContentId.Read(value[ContentOffset..]);

    /// <summary>Returns the size of the file that a name describes.</summary>
    public static long SizeOf(ReadOnlySpan<byte> value) => value.Length < FixedBytes ? 0 : BinaryPrimitives.ReadInt64LittleEndian(value[SizeOffset..]);

    /// <summary>Returns the value without the bytes that follow its header.</summary>
    public static ReadOnlyMemory<byte> HeaderOf(ReadOnlyMemory<byte> value) => value[..HeaderLengthOf(value.Span)];

    /// <summary>Returns the bytes of an inline file, or the path of an upload.</summary>
    public static ReadOnlyMemory<byte> TailOf(ReadOnlyMemory<byte> value) => value[HeaderLengthOf(value.Span)..];

    public static VersionStamp? StampOf(ReadOnlySpan<byte> value) =>
        HeaderLengthOf(value) - VersionStamp.Bytes is >= FixedBytes and var start && (value[1] & HasStampFlag) != 0 ? VersionStamp.Read(value[start..]) : null;

    /// <summary>Returns a copy of a valid value with another stamp.</summary>
    public static byte[] WithStamp(ReadOnlySpan<byte> value, VersionStamp stamp)
    {
        var end = HeaderLengthOf(value);
        var start = StampOf(value) is null ? end : end - VersionStamp.Bytes;
        Span<byte> encoded = stackalloc byte[VersionStamp.Bytes];
        stamp.Write(encoded);
        byte[] stamped = [.. value[..start], .. encoded, .. value[end..]];
        stamped[1] |= HasStampFlag;
        BinaryPrimitives.WriteUInt16LittleEndian(stamped.AsSpan(2), (ushort)(start + VersionStamp.Bytes));
        return stamped;
    }

    /// <summary>Encodes the parts of a description that the record itself does not hold.</summary>
    public static byte[] Encode(StoreFileInfo file, ReadOnlySpan<byte> tail)
    {
        var attributes = file.Attributes;
        var headerBytes = FixedBytes + LengthOf(file.Metadata) + LengthOf(attributes.EntityTag) + LengthOf(attributes.Checksum) + LengthOf(attributes.Headers);
        var value = new byte[headerBytes + tail.Length];
        value[0] = Format;
        value[1] = (byte)((file.HasLayout ? HasLayoutFlag : 0) | (file.IsPlainPut ? IsPlainPutFlag : 0));
        BinaryPrimitives.WriteUInt16LittleEndian(value.AsSpan(2), checked((ushort)headerBytes));
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(SizeOffset), file.Size);
        file.Content.Write(value.AsSpan(ContentOffset));
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(TimeOffset), file.Modified.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(ChecksumOffset), file.Crc32C);
        var rest = value.AsSpan(FixedBytes);
        Write(ref rest, file.Metadata);
        Write(ref rest, attributes.EntityTag);
        Write(ref rest, attributes.Checksum);
        Write(ref rest, attributes.Headers);
        tail.CopyTo(rest);
        return file.Stamp is { } stamp ? WithStamp(value, stamp) : value;
    }

    /// <summary>Describes the file of a name or a version. The value may lack its inline bytes.</summary>
    /// <exception cref="InvalidDataException">The value is malformed.</exception>
    public static StoreFileInfo Decode(StoreRecord name) => Decode(
        VersionKeys.NameOf(name.Key).GetText(), name.Value.Span, name.ContentType, name.ModifyRevision) with
    {
        ExpiresAt = name.ExpiresAt is { } end && end != WallTime.Max ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds) : null,
        Lease = name.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : null,
    };

    /// <summary>Describes a file from the header of its name, upload or trash entry.</summary>
    /// <exception cref="InvalidDataException">The header is malformed.</exception>
    public static StoreFileInfo Decode(string path, ReadOnlySpan<byte> value, string contentType, Revision revision)
    {
        if (value.Length < FixedBytes || value[0] != Format || HeaderLengthOf(value) < FixedBytes)
        {
            throw Malformed();
        }

        var time = new WallTime(BinaryPrimitives.ReadInt64LittleEndian(value[TimeOffset..]));
        var rest = value[FixedBytes..HeaderLengthOf(value)];
        return new StoreFileInfo
        {
            Path = path,
            Size = SizeOf(value),
            Revision = revision,
            Modified = time.IsStorable ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds) : throw Malformed(),
            ContentType = contentType,
            Crc32C = BinaryPrimitives.ReadUInt32LittleEndian(value[ChecksumOffset..]),
            Content = ContentOf(value),
            HasLayout = (value[1] & HasLayoutFlag) != 0,
            IsPlainPut = (value[1] & IsPlainPutFlag) != 0,
            Stamp = StampOf(value) is var stamp && stamp is null or { RetainUntil.IsStorable: true } ? stamp : throw Malformed(),
            Metadata = ReadPairs(ref rest),
            Attributes = new ProtocolAttributes { EntityTag = ReadText(ref rest), Checksum = ReadText(ref rest), Headers = ReadPairs(ref rest) },
        };
    }

    private static int HeaderLengthOf(ReadOnlySpan<byte> value) =>
        value.Length < FixedBytes ? value.Length : Math.Min(value.Length, BinaryPrimitives.ReadUInt16LittleEndian(value[2..]));

    private static int LengthOf(string text) => sizeof(ushort) + Encoding.UTF8.GetByteCount(text);

    private static int LengthOf(IReadOnlyDictionary<string, string> pairs) => sizeof(ushort) + pairs.Sum(pair => LengthOf(pair.Key) + LengthOf(pair.Value));

    private static void Write(ref Span<byte> rest, string text)
    {
        var length = Encoding.UTF8.GetBytes(text, rest[sizeof(ushort)..]);
        BinaryPrimitives.WriteUInt16LittleEndian(rest, (ushort)length);
        rest = rest[(sizeof(ushort) + length)..];
    }

    private static void Write(ref Span<byte> rest, IReadOnlyDictionary<string, string> pairs)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(rest, (ushort)pairs.Count);
        rest = rest[sizeof(ushort)..];
        foreach (var (name, text) in pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Write(ref rest, name);
            Write(ref rest, text);
        }
    }

    private static int ReadCount(ref ReadOnlySpan<byte> rest)
    {
        var count = BinaryPrimitives.TryReadUInt16LittleEndian(rest, out var number) ? number : throw Malformed();
        rest = rest[sizeof(ushort)..];
        return count <= rest.Length ? count : throw Malformed();
    }

    private static string ReadText(ref ReadOnlySpan<byte> rest)
    {
        var length = ReadCount(ref rest);
        var text = Encoding.UTF8.GetString(rest[..length]);
        rest = rest[length..];
        return text;
    }

    private static IReadOnlyDictionary<string, string> ReadPairs(ref ReadOnlySpan<byte> rest)
    {
        var count = ReadCount(ref rest);
        if (count == 0)
        {
            return ReadOnlyDictionary<string, string>.Empty;
        }

        var pairs = new SortedList<string, string>(count, StringComparer.Ordinal);
        while (count-- > 0)
        {
            pairs[ReadText(ref rest)] = ReadText(ref rest);
        }

        return pairs;
    }

    private static InvalidDataException Malformed() => new("The record of a file is malformed.");
}
