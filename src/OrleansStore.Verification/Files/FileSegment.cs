using System.Buffers.Binary;

namespace OrleansStore.Verification.Files;

/// <summary>The bytes of one put or append. They describe themselves, so a reader can check every byte without knowing what was written.</summary>
/// <remarks>
/// A segment begins with its id and its length, 4 bytes each and little-endian. Every other byte is a function of these and of its position. Segments with an
/// even id compress well, and the others do not.
/// </remarks>
/// <param name="Id">A number that no other segment of the run has.</param>
/// <param name="Length">The length with the header; at least <see cref="HeaderBytes"/>.</param>
internal readonly record struct FileSegment(int Id, int Length)
{
    public const int HeaderBytes = 8;

    private const int WordsPerCompressibleRun = 16;

    public static FileSegment ReadHeader(ReadOnlySpan<byte> header) =>
        new(BinaryPrimitives.ReadInt32LittleEndian(header), BinaryPrimitives.ReadInt32LittleEndian(header[sizeof(int)..]));

    /// <summary>Returns <paramref name="count"/> bytes of the segment from <paramref name="offset"/> on.</summary>
    public byte[] GetBytes(int offset, int count)
    {
        var bytes = new byte[count];
        Span<byte> word = stackalloc byte[sizeof(ulong)];
        for (var done = 0; done < count;)
        {
            var (index, skipped) = Math.DivRem(offset + done, sizeof(ulong));
            BinaryPrimitives.WriteUInt64LittleEndian(word, WordAt(index));
            var length = Math.Min(sizeof(ulong) - skipped, count - done);
            word.Slice(skipped, length).CopyTo(bytes.AsSpan(done));
            done += length;
        }

        return bytes;
    }

    public override string ToString() => $"#{Id} of {Length} bytes";

    private ulong WordAt(int index)
    {
        var header = ((ulong)(uint)Length << 32) | (uint)Id;
        var position = (ulong)(Id % 2 == 0 ? index / WordsPerCompressibleRun : index);
        var mixed = unchecked(((header * 0x9E3779B97F4A7C15) + position + 1) * 0xBF58476D1CE4E5B9);
        return index == 0 ? header : unchecked((mixed ^ (mixed >> 29)) * 0x94D049BB133111EB);
    }
}
