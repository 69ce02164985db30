namespace OrleansStore.Placement.Hashing;

/// <summary>The 16 hash bits that place the records of <see cref="NamespaceId.Contents"/>. They choose the bucket for every bucket count.</summary>
internal static class FileHash
{
    private const int Bits = 16;

    /// <summary>Returns the bits with which a record shares the bucket of a file's name.</summary>
    public static ushort BitsOf(ReadOnlySpan<byte> path) => (ushort)(KeyHash.Of(NamespaceId.Files, path).Value >> (64 - Bits));

    /// <summary>Returns the lowest bits that belong to a bucket.</summary>
    public static ushort FirstBitsOf(uint number, BucketCount count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(number, (uint)count.Value);
        return (ushort)(number << (Bits - count.Log2));
    }

    /// <summary>Returns the bits in a key or prefix. Missing bytes count as zero.</summary>
    public static ushort BitsIn(ReadOnlySpan<byte> key) => (ushort)(((key.Length > 1 ? key[1] : 0) << 8) | (key.Length > 2 ? key[2] : 0));

    public static KeyHash Expand(ushort bits) => new((ulong)bits << (64 - Bits));
}
