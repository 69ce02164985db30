using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Scans;

/// <summary>The position at which a scan continues, as opaque text. It contains the whole position, so the server keeps no state.</summary>
/// <remarks>
/// <para>base64url of <c>1, or 2 if descending (1 byte) | hash of the range (8 bytes) | first key of the next page (1..1,025 bytes)</c>.</para>
/// <para>The hash is the first 8 bytes of a SHA-256. Its input is prefix, start and end, each after its length (2 bytes, big-endian), followed by the moment as
/// text if the scan reads the past. The hash detects a cursor from another query. It is not a security measure, because a query can request anything that a
/// cursor can point to.</para>
/// </remarks>
internal static class ScanCursor
{
    private const byte Ascending = 1;
    private const byte Descending = 2;
    private const int HashBytes = 8;
    private const int HeaderBytes = 1 + HashBytes;
    private const int MaxPositionBytes = StoreLimits.MaxKeyBytes + 1;

    /// <summary>Writes a cursor.</summary>
    /// <param name="range">The range of the query.</param>
    /// <param name="moment">The moment that the query shows.</param>
    /// <param name="position">The first key of the next page.</param>
    /// <param name="isDescending">The order of the scan.</param>
    public static string Write(KeyBounds range, ReadMoment moment, ReadOnlySpan<byte> position, bool isDescending = false)
    {
        Span<byte> bytes = stackalloc byte[HeaderBytes + position.Length];
        bytes[0] = isDescending ? Descending : Ascending;
        Hash(range, moment, bytes.Slice(1, HashBytes));
        position.CopyTo(bytes[HeaderBytes..]);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Reads a cursor.</summary>
    /// <param name="text">The text.</param>
    /// <param name="range">The range of the query that it comes with.</param>
    /// <param name="moment">The moment that the query shows.</param>
    /// <param name="position">The first key of the next page, if the result is true.</param>
    /// <param name="maxPositionBytes">The length of the longest position.</param>
    /// <param name="isDescending">The order of the scan.</param>
    /// <returns>False if the text is not a cursor or belongs to another query.</returns>
    public static bool TryRead(
        ReadOnlySpan<char> text, KeyBounds range, ReadMoment moment, out byte[] position, int maxPositionBytes = MaxPositionBytes, bool isDescending = false)
    {
        position = [];
        if (!Base64Url.IsValid(text, out var length) || length <= HeaderBytes || length > HeaderBytes + maxPositionBytes)
        {
            return false;
        }

        var bytes = Base64Url.DecodeFromChars(text);
        Span<byte> hash = stackalloc byte[HashBytes];
        Hash(range, moment, hash);
        if (bytes[0] != (isDescending ? Descending : Ascending) || !bytes.AsSpan(1, HashBytes).SequenceEqual(hash))
        {
            return false;
        }

        position = bytes[HeaderBytes..];
        return range.Contains(position) && (!isDescending || position.Length <= StoreLimits.MaxKeyBytes);
    }

    private static void Hash(KeyBounds range, ReadMoment moment, Span<byte> hash)
    {
        // All pages of a list show the same moment.
        var shown = moment.IsNow ? [] : Encoding.ASCII.GetBytes($"{moment.Revision} {moment.Time} {moment.ShowsDeleted}");
        var bytes = new byte[(3 * sizeof(ushort)) + range.Prefix.Length + range.Start.Length + range.End.Length + shown.Length];
        var rest = bytes.AsSpan();
        Append(range.Prefix, ref rest);
        Append(range.Start, ref rest);
        Append(range.End, ref rest);
        shown.CopyTo(rest);
        Span<byte> whole = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, whole);
        whole[..HashBytes].CopyTo(hash);
    }

    private static void Append(ReadOnlySpan<byte> part, ref Span<byte> rest)
    {
        BinaryPrimitives.WriteUInt16BigEndian(rest, (ushort)part.Length);
        part.CopyTo(rest[sizeof(ushort)..]);
        rest = rest[(sizeof(ushort) + part.Length)..];
    }
}
