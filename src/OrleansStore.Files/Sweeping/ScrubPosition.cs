using System.Buffers.Binary;

namespace OrleansStore.Files.Sweeping;

/// <summary>The place of the scrub, which the disk keeps over restarts. Numbers are little-endian.</summary>
/// <remarks>
/// <code>
///  0  4  CRC-32C of the rest
///  4  1  format: 1
///  5  8  StartedAt in Unix milliseconds
/// 13  8  SavedAt
/// 21  8  EndedAt, or 0
/// 29  4  Keyspace
/// 33  n  NextKey
/// </code>
/// </remarks>
/// <param name="StartedAt">When the running or the last scrub began. Before the first one, when the disk got its first copy.</param>
/// <param name="SavedAt">When the position was written.</param>
/// <param name="EndedAt">When the last complete scrub ended; null if none has.</param>
/// <param name="Keyspace">The keyspace in which the running scrub continues.</param>
/// <param name="NextKey">The key of the block record at which it continues; empty if no scrub is running.</param>
internal sealed record ScrubPosition(WallTime StartedAt, WallTime SavedAt, WallTime? EndedAt, KeyspaceId Keyspace, ReadOnlyMemory<byte> NextKey)
{
    private const byte Format = 1;
    private const int FixedBytes = 33;

    public bool IsRunning => !NextKey.IsEmpty;

    /// <returns>Null if the bytes are damaged or have another format.</returns>
    public static ScrubPosition? TryDecode(byte[] bytes)
    {
        var span = bytes.AsSpan();
        if (span.Length < FixedBytes || span[4] != Format || BinaryPrimitives.ReadUInt32LittleEndian(span) != Castagnoli.Append(0, span[4..]))
        {
            return null;
        }

        var keyspace = new KeyspaceId(BinaryPrimitives.ReadUInt32LittleEndian(span[29..]));
        return new ScrubPosition(TimeAt(5), TimeAt(13), TimeAt(21) == WallTime.Zero ? null : TimeAt(21), keyspace, bytes.AsMemory(FixedBytes));

        WallTime TimeAt(int offset) => new(Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(offset)), 0, WallTime.MaxUnixMilliseconds));
    }

    public byte[] Encode()
    {
        var bytes = new byte[FixedBytes + NextKey.Length];
        bytes[4] = Format;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(5), StartedAt.UnixMilliseconds);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(13), SavedAt.UnixMilliseconds);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(21), EndedAt?.UnixMilliseconds ?? 0);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(29), Keyspace.Value);
        NextKey.CopyTo(bytes.AsMemory(FixedBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Castagnoli.Append(0, bytes.AsSpan(4)));
        return bytes;
    }
}
