namespace OrleansStore.Storage.Tables;

/// <summary>Decides which tables of a chain to merge. A merge always takes one table and all newer ones, as in size-tiered compaction.</summary>
internal static class MergePolicy
{
    /// <summary>A chain of this length is merged whatever the sizes of its tables.</summary>
    public const int LongChain = 16;

    /// <summary>Writes wait while a chain has this length.</summary>
    public const int MaxChain = 24;

    // A table is merged when the newer ones have reached this multiple of its size.
    private const double TierRatio = 3;
    private const double OldestTierRatio = 0.5;

    // All tables are merged when they have reached this multiple of the expected result.
    private const double SpaceRatio = 1.7;
    private const double ShortSpaceRatio = 1.1;

    // Scans must pass tombstones, however little space they take. All tables are merged when that writes at most this much for each one.
    private const long BytesPerTombstone = 1024;
    private const long MinTombstones = 256;

    /// <summary>Returns the widest merge that is due and fits, or null.</summary>
    /// <param name="chain">The sizes of the tables, oldest first.</param>
    /// <param name="firstFree">The position after the last table that another merge has taken.</param>
    /// <param name="space">The space for the result.</param>
    public static Choice? Choose(ReadOnlySpan<Size> chain, int firstFree, TableSpace space)
    {
        var (total, tombstones) = (0L, 0L);
        foreach (var table in chain[firstFree..])
        {
            total += table.Bytes;
            tombstones += table.Tombstones;
        }

        for (var first = firstFree; first < chain.Length - 1; total -= chain[first++].Bytes)
        {
            var expected = first == 0 ? (long)Math.Min(total, EstimateFullMerge(chain[0], chain[^1])) : total;
            var isDue = total - chain[first].Bytes >= chain[first].Bytes * (first == 0 ? OldestTierRatio : TierRatio)
                || total >= expected * (space.IsShort ? ShortSpaceRatio : SpaceRatio)
                || (first == 0 && tombstones >= Math.Max(MinTombstones, expected / BytesPerTombstone))
                || (chain.Length - firstFree >= LongChain && first - firstFree >= LongChain / 2);
            if (isDue && expected <= space.RoomBytes)
            {
                return new Choice(first, expected, total - expected);
            }
        }

        return null;
    }

    // The oldest table had no dead bytes when it was written, so it shows by how much the estimates fall short of stored sizes. Without this correction,
    // estimates that are too low would cause a full merge after every flush.
    private static double EstimateFullMerge(Size oldest, Size newest) =>
        Math.Max(newest.LiveBytes, 1) * Math.Max(1, (double)oldest.Bytes / Math.Max(oldest.LiveBytes, 1));

    /// <summary>The uncompressed size of a table, the estimated live bytes of the chain that ends with it, and its tombstones.</summary>
    internal readonly record struct Size(long Bytes, long LiveBytes, long Tombstones = 0);

    /// <summary>The position of the oldest input of a merge, and estimates of the bytes that it writes and frees.</summary>
    internal readonly record struct Choice(int First, long ExpectedBytes, long FreedBytes);
}
