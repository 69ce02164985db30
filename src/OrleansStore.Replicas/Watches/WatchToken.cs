using System.Buffers.Binary;
using System.Buffers.Text;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Watches;

/// <summary>Encodes the position of a watch: for each of its buckets, the revision up to which all changes were delivered.</summary>
/// <remarks>
/// <code>
/// base64url; little-endian; v = varint
/// version 1   1 | store 16 | first bucket v | buckets v | revisions | check 4
/// version 2   2 | store 16 | first bucket v | buckets v | time v | width 1 | positions | check 4
/// positions   width 0: base v | revisions, each but 0 less the base
///             else:    the low "width" bytes of each revision | hash of the whole revisions 8
/// revisions   for each bucket: revision v; a 0 is followed by v, the number of further zeros
/// </code>
/// The check is the FNV-1a hash of all bytes before it, so a damaged token is refused and never names another position.
/// A child that the watch has not reached has the revision 0, or lies beyond the last bucket.
/// <see cref="ResumePoint"/> explains the time and the truncated revisions.
/// </remarks>
internal static class WatchToken
{
    /// <summary>The most buckets of a watch.</summary>
    public const int MaxBuckets = 2048;

    /// <summary>The most characters of a version 2 token. Proxies commonly allow 8 KB for a request line or a header.</summary>
    public const int MaxLength = 5_600;

    private const byte FirstVersion = 1;
    private const byte Version = 2;
    private const int CheckBytes = sizeof(uint);
    private const int MaxPositionBytes = 2 * MaxBuckets;
    private const int MaxVarintBytes = 10;

    // Covers all fields besides the revisions.
    private const int MaxOtherBytes = 80;

    /// <summary>Refuses a watch of more buckets than a token can cover.</summary>
    public static void RequireBuckets(int count)
    {
        if (count > MaxBuckets)
        {
            throw Refuse(
                $"The keys are in {count} buckets, but a watch can cover at most {MaxBuckets}. " +
                "Watch one key, or a prefix that contains a complete {partition key}.");
        }
    }

    /// <summary>Writes a token.</summary>
    /// <param name="store">The store.</param>
    /// <param name="first">The first of the consecutive buckets.</param>
    /// <param name="positions">The position of each bucket.</param>
    /// <param name="time">As <see cref="ResumePoint.Time"/>.</param>
    public static string Encode(StoreId store, BucketId first, ReadOnlySpan<Revision> positions, WallTime time)
    {
        var offset = FindBase(positions);
        var width = IsShort(positions, offset) ? 0 : Math.Min(MaxPositionBytes / positions.Length, sizeof(ulong));
        Span<byte> bytes = stackalloc byte[MaxOtherBytes + (MaxVarintBytes * positions.Length)];
        var writer = new WireWriter(bytes);
        Write(ref writer, store, first, positions, time, width, offset);
        var length = (int)writer.Length;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[length..], PositionToken.Check(bytes[..length]));
        return Base64Url.EncodeToString(bytes[..(length + CheckBytes)]);
    }

    /// <summary>Reads a token of either version.</summary>
    /// <exception cref="StoreException">The text is not a token, or belongs to another store.</exception>
    public static ResumePoint Decode(string text, StoreId store)
    {
        try
        {
            var bytes = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
            if (bytes.Length <= CheckBytes
                || BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan()[^CheckBytes..]) != PositionToken.Check(bytes.AsSpan()[..^CheckBytes]))
            {
                throw Refuse("The watch token is invalid or incomplete.");
            }

            return Read(bytes.AsSpan()[..^CheckBytes], store);
        }
        catch (Exception reason) when (reason is CorruptionException or UnknownPayloadException)
        {
            throw Refuse("The token has a format that this release does not support.");
        }
    }

    private static ResumePoint Read(ReadOnlySpan<byte> bytes, StoreId store)
    {
        var reader = new WireReader(bytes);
        var version = reader.Enum("version", Version);
        if (new StoreId(reader.Fixed128("store")) != store)
        {
            throw Refuse("The token comes from another store, for example the one whose export was imported here. Start a new watch without it.");
        }

        var packed = reader.Varint("first bucket");
        reader.Require(BucketId.TryUnpack(packed, out var first), "first bucket", packed);
        var positions = new Revision[reader.Count("buckets", 1, MaxBuckets)];
        WallTime? time = version == FirstVersion ? null : new WallTime((long)reader.Varint("time", 0, long.MaxValue));
        var width = version == FirstVersion ? 0 : reader.Count("width", 0, sizeof(ulong));
        var hash = 0UL;
        if (width == 0)
        {
            var offset = version == FirstVersion ? 0 : reader.Varint("base", 0, long.MaxValue);
            ReadRevisions(ref reader, positions, offset);
        }
        else
        {
            ReadLowBytes(ref reader, positions, width);
            hash = reader.Fixed64("hash");
        }

        reader.RequireEnd();
        return new ResumePoint(first, positions, time) { Width = width, Hash = hash };
    }

    private static void ReadRevisions(ref WireReader reader, Revision[] positions, ulong offset)
    {
        for (var i = 0; i < positions.Length; i++)
        {
            if (reader.Varint("revision", 0, long.MaxValue) is > 0 and var value)
            {
                positions[i] = new Revision(value + offset);
            }
            else
            {
                i += reader.Count("zeros", 0, positions.Length - 1 - i);
            }
        }
    }

    private static void ReadLowBytes(ref WireReader reader, Revision[] positions, int width)
    {
        for (var i = 0; i < positions.Length; i++)
        {
            var value = 0UL;
            for (var shift = 0; shift < 8 * width; shift += 8)
            {
                value |= (ulong)reader.Byte("revision") << shift;
            }

            positions[i] = new Revision(value);
        }
    }

    private static void Write(ref WireWriter writer, StoreId store, BucketId first, ReadOnlySpan<Revision> positions, WallTime time, int width, ulong offset)
    {
        writer.Byte(Version);
        writer.Fixed128(store.Value);
        writer.Varint(first.Packed);
        writer.Varint((uint)positions.Length);
        writer.Varint((ulong)time.UnixMilliseconds);
        writer.Byte((byte)width);
        if (width == 0)
        {
            writer.Varint(offset);
            WriteRevisions(ref writer, positions, offset);
            return;
        }

        foreach (var position in positions)
        {
            for (var shift = 0; shift < 8 * width; shift += 8)
            {
                writer.Byte(unchecked((byte)(position.Value >> shift)));
            }
        }

        writer.Fixed64(ResumePoint.HashOf(positions));
    }

    private static bool IsShort(ReadOnlySpan<Revision> positions, ulong offset)
    {
        if (MaxVarintBytes * positions.Length <= MaxPositionBytes)
        {
            return true;
        }

        var counter = default(WireWriter);
        WriteRevisions(ref counter, positions, offset);
        return counter.Length <= MaxPositionBytes;
    }

    private static void WriteRevisions(ref WireWriter writer, ReadOnlySpan<Revision> positions, ulong offset)
    {
        for (var i = 0; i < positions.Length; i++)
        {
            if (positions[i] != Revision.None)
            {
                writer.Varint(positions[i].Value - offset);
                continue;
            }

            var rest = positions[(i + 1)..].IndexOfAnyExcept(Revision.None);
            var zeros = rest < 0 ? positions.Length - i - 1 : rest;
            writer.Varint(0);
            writer.Varint((uint)zeros);
            i += zeros;
        }
    }

    /// <summary>One less than the smallest revision above 0. After an import, revisions are large but close to each other.</summary>
    private static ulong FindBase(ReadOnlySpan<Revision> positions)
    {
        var smallest = ulong.MaxValue;
        foreach (var position in positions)
        {
            smallest = position == Revision.None ? smallest : Math.Min(smallest, position.Value);
        }

        return smallest == ulong.MaxValue ? 0 : smallest - 1;
    }

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);
}
