using System.Collections.Frozen;
using OrleansStore.Storage.Tables.Reading;
using OrleansStore.Storage.Tables.Values;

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

    /// <summary>Returns the merge that is due for a sound chain, with the sources that it empties, or null.</summary>
    public static Choice? Choose(Table[] chain, int firstFree, TableSpace space, TableOptions options)
    {
        var values = Array.TrueForAll(chain, static table => table.Values.Sources.IsEmpty) ? null : new ValueUse(chain, options);
        var sizes = chain.Length <= MaxChain ? stackalloc Size[chain.Length] : new Size[chain.Length];
        var entryBytes = 0L;
        for (var i = 0; i < chain.Length; i++)
        {
            var table = chain[i];
            sizes[i] = new Size(table.InlineBytes, table.Root.LiveBytes, table.Root.Tombstones)
            {
                CopiedBytes = values?.CopiedBytesOf(table) ?? table.UncompressedBytes,
            };
            entryBytes += table.UncompressedBytes - table.Values.HeldUncompressedBytes;
        }

        var due = Choose(sizes, firstFree, space);
        if (values is null || (due is null && (firstFree > 0 || entryBytes > space.RoomBytes)))
        {
            return due;
        }

        var (first, expectedBytes, freedBytes) = due ?? new Choice(First: 0, entryBytes, FreedBytes: 0);
        var plan = values.Choose(first, space with { RoomBytes = space.RoomBytes - expectedBytes });
        return due is not null || values.IsWorthMerging(plan)
            ? new Choice(first, expectedBytes + plan.MovedBytes, freedBytes + plan.FreedBytes) { Emptied = plan.Emptied }
            : null;
    }

    /// <summary>Returns the widest merge that is due and fits, or null.</summary>
    /// <param name="chain">The sizes of the tables, oldest first.</param>
    /// <param name="firstFree">The position after the last table that another merge has taken.</param>
    /// <param name="space">The space for the result.</param>
    public static Choice? Choose(ReadOnlySpan<Size> chain, int firstFree, TableSpace space)
    {
        var (total, copied, tombstones) = (0L, 0L, 0L);
        foreach (var table in chain[firstFree..])
        {
            total += table.Bytes;
            copied += table.CopiedBytes;
            tombstones += table.Tombstones;
        }

        for (var first = firstFree; first < chain.Length - 1; first++)
        {
            var expected = first == 0 ? (long)Math.Min(total, EstimateFullMerge(chain[0], chain[^1])) : total;
            var written = (long)Math.Round((double)expected / total * copied);
            var isDue = copied - chain[first].CopiedBytes >= chain[first].CopiedBytes * (first == 0 ? OldestTierRatio : TierRatio)
                || total >= expected * (space.IsShort ? ShortSpaceRatio : SpaceRatio)
                || (first == 0 && tombstones >= Math.Max(MinTombstones, written / BytesPerTombstone))
                || (chain.Length - firstFree >= LongChain && first - firstFree >= LongChain / 2);
            if (isDue && written <= space.RoomBytes)
            {
                return new Choice(first, written, total - expected);
            }

            total -= chain[first].Bytes;
            copied -= chain[first].CopiedBytes;
        }

        return null;
    }

    // The oldest table had no dead bytes when it was written, so it shows by how much the estimates fall short of stored sizes. Without this correction,
    // estimates that are too low would cause a full merge after every flush.
    private static double EstimateFullMerge(Size oldest, Size newest) =>
        Math.Max(newest.LiveBytes, 1) * Math.Max(1, (double)oldest.Bytes / Math.Max(oldest.LiveBytes, 1));

    /// <summary>The size of a table if all its values were inline, the estimated live bytes of the chain that ends with it, and its tombstones.</summary>
    internal readonly record struct Size(long Bytes, long LiveBytes, long Tombstones = 0)
    {
        /// <summary>The bytes that a merge copies. Separated values add to the gain of a merge, but usually not to its cost.</summary>
        public long CopiedBytes { get; init; } = Bytes;
    }

    /// <summary>The position of the oldest input of a merge, and estimates of the bytes that it writes and frees.</summary>
    internal readonly record struct Choice(int First, long ExpectedBytes, long FreedBytes)
    {
        /// <inheritdoc cref="TableJob.Emptied"/>
        public IReadOnlySet<ulong> Emptied { get; init; } = FrozenSet<ulong>.Empty;
    }
}
