using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Translates between buckets and ranges of keys in <see cref="NamespaceId.Contents"/>.</summary>
internal static class ContentRanges
{
    /// <summary>Returns the keys of one kind in one bucket. A scan of this range asks only that bucket.</summary>
    public static KeyRange RangeOf(ContentKind kind, uint number, BucketCount count) => new(
        NamespaceId.Contents,
        ContentKeys.Of(kind, FileHash.FirstBitsOf(number, count)).Bytes,
        number + 1 < count.Value ? ContentKeys.Of(kind, FileHash.FirstBitsOf(number + 1, count)).Bytes : new[] { (byte)(kind + 1) });

    /// <summary>Returns the numbers of the first and the last bucket that may hold keys of a range, which must not be empty.</summary>
    public static (uint First, uint Last) BucketsOf(KeyRange range, BucketCount count)
    {
        var start = range.Start.Span;
        var end = range.End.Span;
        var (first, last) = (ushort.MinValue, ushort.MaxValue);
        if (!start.IsEmpty && end is [var next] && next == start[0] + 1)
        {
            first = FileHash.BitsIn(start);
        }
        else if (!start.IsEmpty && !end.IsEmpty && end[0] == start[0])
        {
            // The end is exclusive, so the range has no key with its bits unless more bytes follow them.
            first = FileHash.BitsIn(start);
            last = (ushort)Math.Max(first, FileHash.BitsIn(end) - (end.Length > ContentKeys.HeadBytes ? 0 : 1));
        }

        return (FileHash.Expand(first).BucketOf(count).Number, FileHash.Expand(last).BucketOf(count).Number);
    }
}
