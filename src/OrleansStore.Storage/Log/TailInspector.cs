using System.Buffers.Binary;
using System.Numerics;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Storage.Log;

/// <summary>Classifies the bytes after the last valid batch of the newest segment as empty space, a torn tail, or corruption.</summary>
/// <remarks>
/// <para>A torn tail is the remainder of the batch that was in flight at a crash. It was never acknowledged, so it may be truncated. Corruption affects data
/// that was once durable, and must never be truncated. The inspector looks for the following evidence of corruption, in order:</para>
/// <para>1. A later valid batch whose known-durable offset is past the invalid position. The idle seal ensures that every batch is soon followed by one.</para>
/// <para>2. A single bit that makes the whole batch valid, including its records, when it is flipped back. A crash cannot cause this, because it loses whole
/// sectors, and the area past the end previously held zeros. There is one exception: if the flipped bit would be the only set bit in its sector, the sector may
/// never have been written, and the batch counts as torn. The trailer ensures that the last sector of a batch is never such a sector.</para>
/// <para>3. A single set bit in what would otherwise be empty space.</para>
/// <para>One case is not detected. If several bits of the last batch are corrupted before the seal follows it, within
/// <see cref="StorageOptions.IdleSealDelay"/>, the batch looks like a torn tail. Detecting this would require a second fsync per batch in another file, because
/// a file cannot record that its own fsync completed. That would double the latency of every commit.</para>
/// </remarks>
internal static class TailInspector
{
    private const int SectorBytes = 512;
    private const int ChunkBytes = 64 << 10;

    /// <summary>Inspects the bytes from a position to the end of the file.</summary>
    /// <returns>Whether there is a torn tail to truncate; false if there are only zeros.</returns>
    /// <exception cref="CorruptionException">The bytes show evidence of corruption.</exception>
    public static async ValueTask<bool> HasTornTailAsync(SegmentReader reader, SegmentHeader segment, ScanEnd end)
    {
        if (await CountSetBitsAsync(reader, end.Position) == 0)
        {
            return false;
        }

        var file = reader.File.Path;
        if (await FindLaterBatchAsync(reader, segment, end.Position) is { } later)
        {
            throw new CorruptionException(
                file, end.Position, $"batch {end.NextSequence}, durable before batch {later.Sequence} at {later.Position} was written", "no valid batch");
        }

        if (await FindFlippedBitAsync(reader, segment, end) is { } offset)
        {
            throw new CorruptionException(file, offset, $"a byte of batch {end.NextSequence} as it was written", "one with a flipped bit");
        }

        return true;
    }

    /// <summary>Counts the set bits between a position and the end of the file.</summary>
    public static async ValueTask<long> CountSetBitsAsync(SegmentReader reader, long position)
    {
        var bits = 0L;
        while (position < reader.Length)
        {
            var chunk = await reader.ReadAsync(position, ChunkBytes);
            bits += CountSetBits(chunk.Span);
            position += chunk.Length;
        }

        return bits;
    }

    private static long CountSetBits(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.ContainsAnyExcept((byte)0))
        {
            return 0;
        }

        var bits = 0L;
        foreach (var value in bytes)
        {
            bits += BitOperations.PopCount(value);
        }

        return bits;
    }

    private static async ValueTask<BatchHeader?> FindLaterBatchAsync(SegmentReader reader, SegmentHeader segment, long bad)
    {
        for (var position = bad + 1; position < reader.Length;)
        {
            var chunk = await reader.ReadAsync(position, ChunkBytes);
            if (FindBatch(chunk.Span, segment, position, bad) is { } found)
            {
                var body = await reader.ReadAsync(found.Position + BatchHeader.SizeBytes, found.PayloadBytes + BatchHeader.TrailerBytes);
                if (found.Fits(body.Span))
                {
                    return found;
                }

                // A header alone is not proof, because it may be part of the torn batch's payload. Continue the search after it.
                position = found.Position + 1;
                continue;
            }

            if (chunk.Length < BatchHeader.SizeBytes)
            {
                return null;
            }

            position += chunk.Length - BatchHeader.SizeBytes + 1;
        }

        return null;
    }

    private static BatchHeader? FindBatch(ReadOnlySpan<byte> chunk, SegmentHeader segment, long start, long bad)
    {
        for (var offset = 0; offset + BatchHeader.SizeBytes <= chunk.Length; offset++)
        {
            var next = chunk[offset..].IndexOf(BatchHeader.Magic);
            if (next < 0)
            {
                return null;
            }

            offset += next;
            if (BatchHeader.TryRead(chunk[offset..], segment.Checksum, segment.Number, start + offset, out var header) && header.KnownDurable > bad)
            {
                return header;
            }
        }

        return null;
    }

    private static async ValueTask<long?> FindFlippedBitAsync(SegmentReader reader, SegmentHeader segment, ScanEnd end)
    {
        var head = (await reader.ReadAsync(end.Position, BatchHeader.SizeBytes)).ToArray();
        if (head.Length < BatchHeader.SizeBytes)
        {
            return null;
        }

        var headerBit = RepairHeader(head, segment.Checksum);
        if (!BatchHeader.TryRead(head, segment.Checksum, segment.Number, end.Position, out var header) || header.Sequence != end.NextSequence)
        {
            return null;
        }

        var body = (await reader.ReadAsync(end.Position + BatchHeader.SizeBytes, header.PayloadBytes + BatchHeader.TrailerBytes)).ToArray();
        if (headerBit >= 0)
        {
            return IsSound(header, body) ? end.Position + (headerBit / 8) : null;
        }

        var bit = body.Length == header.PayloadBytes + BatchHeader.TrailerBytes
            ? SingleBitError.Locate(header.PayloadChecksum, BatchHeader.PayloadChecksumOf(body), body.Length)
            : SingleBitError.None;
        if (bit < 0)
        {
            return null;
        }

        body[bit / 8] ^= (byte)(1 << (int)(bit % 8));
        var offset = end.Position + BatchHeader.SizeBytes + (bit / 8);
        return IsSound(header, body) && !CouldBeUnwritten(body, end.Position + BatchHeader.SizeBytes, bit) ? offset : null;
    }

    /// <summary>Flips one bit of a header so that its magic number and checksum become valid.</summary>
    /// <returns>The number of the bit; negative if the header is already valid or no single bit repairs it.</returns>
    private static long RepairHeader(byte[] head, uint seed)
    {
        var magicBits = 0;
        var magicBit = 0L;
        for (var i = 0; i < BatchHeader.Magic.Length; i++)
        {
            var difference = (byte)(head[i] ^ BatchHeader.Magic[i]);
            magicBits += BitOperations.PopCount(difference);
            magicBit = difference == 0 ? magicBit : (i * 8) + BitOperations.TrailingZeroCount(difference);
        }

        if (magicBits > 1)
        {
            return SingleBitError.None;
        }

        var expected = BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(4));
        var actual = BatchHeader.ChecksumOf(head, seed);
        if (magicBits == 1)
        {
            Flip(magicBit);
            return magicBit;
        }

        if (expected == actual)
        {
            return SingleBitError.None;
        }

        var bit = SingleBitError.Locate(expected, actual, BatchHeader.SizeBytes - 8);
        bit = bit switch
        {
            SingleBitError.InChecksum => 32 + BitOperations.TrailingZeroCount(expected ^ actual),
            SingleBitError.None => SingleBitError.None,
            _ => bit + 64,
        };
        if (bit >= 0)
        {
            Flip(bit);
        }

        return bit;

        void Flip(long number) => head[number / 8] ^= (byte)(1 << (int)(number % 8));
    }

    private static bool IsSound(in BatchHeader header, ReadOnlySpan<byte> body) =>
        header.Fits(body) && SegmentScan.HasSoundRecords(body[..header.PayloadBytes], out var records, out _) && records == header.RecordCount;

    /// <summary>Whether the repaired bit is the only set bit in its sector, in which case the sector may never have been written.</summary>
    /// <param name="body">Payload and trailer, with the bit flipped back.</param>
    /// <param name="bodyStart">The file offset of the body. A sector that starts earlier also holds part of the header, so it was written.</param>
    /// <param name="bit">The bit's number in <paramref name="body"/>.</param>
    private static bool CouldBeUnwritten(ReadOnlySpan<byte> body, long bodyStart, long bit)
    {
        var sector = (bodyStart + (bit / 8)) / SectorBytes * SectorBytes;
        if (sector < bodyStart || (body[(int)(bit / 8)] & (1 << (int)(bit % 8))) == 0)
        {
            return false;
        }

        var from = (int)(sector - bodyStart);
        return CountSetBits(body[from..Math.Min(from + SectorBytes, body.Length)]) == 1;
    }
}
