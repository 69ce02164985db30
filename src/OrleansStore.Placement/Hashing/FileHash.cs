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

    /// <summary>Returns the keys of one kind in one bucket. A scan of this range asks only that bucket.</summary>
    public static KeyRange RangeOf(ContentKind kind, uint number, BucketCount count) => new(
        NamespaceId.Contents,
        ContentKeys.Of(kind, FirstBitsOf(number, count)).Bytes,
        number + 1 < count.Value ? ContentKeys.Of(kind, FirstBitsOf(number + 1, count)).Bytes : new[] { (byte)(kind + 1) });

    /// <summary>Returns the numbers of the first and the last bucket that may hold keys of a range, which must not be empty.</summary>
    public static (uint First, uint Last) BucketsOf(KeyRange range, BucketCount count)
    {
        var start = range.Start.Span;
        var end = range.End.Span;
        var (first, last) = (ushort.MinValue, ushort.MaxValue);
        if (!start.IsEmpty && end is [var next] && next == start[0] + 1)
        {
            first = BitsIn(start);
        }
        else if (!start.IsEmpty && !end.IsEmpty && end[0] == start[0])
        {
            // The end is exclusive, so the range has no key with its bits unless more bytes follow them.
            first = BitsIn(start);
            last = (ushort)Math.Max(first, BitsIn(end) - (end.Length > ContentKeys.HeadBytes ? 0 : 1));
        }

        return (Expand(first).BucketOf(count).Number, Expand(last).BucketOf(count).Number);
    }

    /// <summary>Returns the bits in a key or prefix. Missing bytes count as zero.</summary>
    public static ushort BitsIn(ReadOnlySpan<byte> key) => (ushort)(((key.Length > 1 ? key[1] : 0) << 8) | (key.Length > 2 ? key[2] : 0));

    public static KeyHash Expand(ushort bits) => new((ulong)bits << (64 - Bits));
}
