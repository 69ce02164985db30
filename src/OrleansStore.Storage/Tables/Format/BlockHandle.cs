namespace OrleansStore.Storage.Tables.Format;

/// <summary>The value of an index entry, stored as three varints. The key of that entry is the last key that the block covers.</summary>
/// <param name="Offset">The position of the block in its table.</param>
/// <param name="Length">Its stored length.</param>
/// <param name="WeightBefore">For a data block, the sum of the weights of all earlier entries of the section. It is stored in zigzag form.</param>
internal readonly record struct BlockHandle(long Offset, int Length, long WeightBefore)
{
    public const int MaxBytes = 25;

    public long End => Offset + Length;

    public static BlockHandle Read(ReadOnlySpan<byte> source)
    {
        var position = 0;
        var (offset, length, weight) = (Varint.Read(source, ref position), Varint.Read(source, ref position), Varint.Read(source, ref position));
        return new BlockHandle(offset, (int)length, (weight >>> 1) ^ -(weight & 1));
    }

    /// <summary>Returns the part of the target that was written.</summary>
    public Span<byte> Write(Span<byte> target)
    {
        var position = 0;
        Varint.Write(target, ref position, Offset);
        Varint.Write(target, ref position, Length);
        Varint.Write(target, ref position, (WeightBefore << 1) ^ (WeightBefore >> 63));
        return target[..position];
    }
}
