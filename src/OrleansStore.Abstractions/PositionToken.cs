using System.Buffers.Binary;
using System.Buffers.Text;

namespace OrleansStore;

/// <summary>The text of a <see cref="StorePosition"/>.</summary>
/// <remarks>
/// <code>
/// base64url of: version 1 = 1 | options 1: bit 0 buckets were forgotten, others 0 | store 16 | buckets | check 4
/// for each bucket, the most recently seen last: packed id v, log index v
/// little-endian; v = varint: 7 bits a byte, the lowest first, bit 7 set if more follow
/// </code>
/// The check is the FNV-1a hash of all preceding bytes, so that a truncated or modified token is not read as another position.
/// </remarks>
internal static class PositionToken
{
    private const byte Version = 1;
    private const byte HasForgottenBit = 1;
    private const int CheckBytes = sizeof(uint);
    private const int FixedBytes = 2 + StoreId.SizeBytes + CheckBytes;
    private const int MaxVarintBytes = 10;

    /// <summary>The maximum number of bytes of buckets and indexes.</summary>
    public const int MaxSeenBytes = (StorePosition.MaxTextLength / 4 * 3) - FixedBytes;

    public static int SizeOf(BucketId bucket, LogIndex index) => SizeOf(bucket.Packed) + SizeOf(index.Value);

    /// <summary>Writes a token.</summary>
    /// <param name="content">The content of a token.</param>
    /// <param name="seenBytes">The sum of <see cref="SizeOf(BucketId, LogIndex)"/>.</param>
    public static string Encode(in Content content, int seenBytes)
    {
        Span<byte> bytes = stackalloc byte[FixedBytes + seenBytes];
        bytes[0] = Version;
        bytes[1] = content.HasForgotten ? HasForgottenBit : (byte)0;
        BinaryPrimitives.WriteUInt128LittleEndian(bytes[2..], content.Store.Value);
        var at = 2 + StoreId.SizeBytes;
        foreach (var (bucket, index) in content.Seen)
        {
            at += Write(bytes[at..], bucket.Packed);
            at += Write(bytes[at..], index.Value);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes[at..], Check(bytes[..at]));
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Reads a token.</summary>
    /// <returns>False if the text was not produced by <see cref="Encode"/>.</returns>
    public static bool TryDecode(ReadOnlySpan<char> token, out Content content)
    {
        content = default;
        Span<byte> buffer = stackalloc byte[StorePosition.MaxTextLength];
        if (token.Length > StorePosition.MaxTextLength || !Base64Url.IsValid(token) || !Base64Url.TryDecodeFromChars(token, buffer, out var length)
            || length < FixedBytes)
        {
            return false;
        }

        var bytes = buffer[..(length - CheckBytes)];
        if (BinaryPrimitives.ReadUInt32LittleEndian(buffer[bytes.Length..]) != Check(bytes) || bytes[0] != Version || bytes[1] > HasForgottenBit)
        {
            return false;
        }

        var store = new StoreId(BinaryPrimitives.ReadUInt128LittleEndian(bytes[2..]));
        var seen = new List<(BucketId Bucket, LogIndex Index)>();
        for (var at = 2 + StoreId.SizeBytes; at < bytes.Length;)
        {
            if (!TryRead(bytes, ref at, out var packed) || !BucketId.TryUnpack(packed, out var bucket) || !TryRead(bytes, ref at, out var index) || index == 0)
            {
                return false;
            }

            seen.Add((bucket, new LogIndex(index)));
        }

        content = new Content(store, bytes[1] != 0, seen);
        return store != StoreId.None;
    }

    private static int SizeOf(ulong value) => 1 + (System.Numerics.BitOperations.Log2(value | 1) / 7);

    private static int Write(Span<byte> output, ulong value)
    {
        var at = 0;
        for (; value >= 0x80; value >>= 7)
        {
            output[at++] = (byte)(value | 0x80);
        }

        output[at++] = (byte)value;
        return at;
    }

    private static bool TryRead(ReadOnlySpan<byte> bytes, ref int at, out ulong value)
    {
        value = 0;
        for (var i = 0; i < MaxVarintBytes && at < bytes.Length; i++)
        {
            var next = bytes[at++];
            value |= (ulong)(next & 0x7F) << (7 * i);
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The 32-bit FNV-1a hash, which detects a token that was mistyped or truncated.</summary>
    public static uint Check(ReadOnlySpan<byte> bytes)
    {
        var hash = 2166136261u;
        foreach (var b in bytes)
        {
            hash = unchecked((hash ^ b) * 16777619u);
        }

        return hash;
    }

    /// <summary>The content of a token.</summary>
    public readonly record struct Content(StoreId Store, bool HasForgotten, List<(BucketId Bucket, LogIndex Index)> Seen);
}
