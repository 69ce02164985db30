using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Decides how each limit of a bucket follows its share of a growing keyspace. In any other keyspace, all factors are 1.</summary>
/// <remarks>A limit that is not named here is the same for every bucket. The design page on placement lists those too.</remarks>
/// <param name="SlotBits">The logarithm of the slots that a founding bucket has.</param>
/// <param name="Splits">The number of doublings since then.</param>
internal readonly record struct BucketShare(int SlotBits, int Splits)
{
    // One command or one round of background work must stay short.
    private const int MaxWorkFactor = 16;

    // Four windows fill the send queue of a link, which all buckets share.
    private const int MaxWindowFactor = 4;

    // A snapshot or merge needs the size of the history again, the reserve grows by 1.5 times that size, and the log holds its latest part.
    private const int HistorySpaceDivisor = 4;

    // A split needs the size of the bucket again, with its history and the writes that arrive until the doubling has ended.
    private const int SplitSpaceDivisor = 8;

    // The reserve suffices to rewrite a bucket of this part of its size, so a split would free no space.
    private const int ReserveDivisor = 4;
    private const long MinDoublingBytes = 1 << 20;

    /// <summary>The factor of the limits on counts. No split lowers it, because all that they count may fall into one half.</summary>
    public int CountFactor => 1 << SlotBits;

    /// <summary>The factor of the history. Count only the splits that have left it, or watches would end that 64 buckets can resume.</summary>
    public int HistoryFactor => Slots;

    /// <summary>The factor of the log that a replica keeps while it waits for its records. Count only the doublings that every voter has completed.</summary>
    public int LogOnlyFactor => Slots;

    /// <summary>The factor of the log that a bucket with tables applies between two flushes.</summary>
    public int FlushFactor => Slots;

    /// <summary>The factor of the bytes that a leader has in flight to a follower, and of those that it accepts before they commit.</summary>
    public int WindowFactor => Math.Min(Slots, MaxWindowFactor);

    /// <summary>The factor of the records that one command lets expire, and of the contents of files that are removed together.</summary>
    public int WorkFactor => Math.Min(Slots, MaxWorkFactor);

    /// <summary>The number of slots that the bucket has; at least 1.</summary>
    public int Slots => 1 << Math.Max(0, SlotBits - Splits);

    /// <summary>Returns the share of each bucket of a keyspace, as of its completed doublings.</summary>
    public static BucketShare Of(PlacementMap map) =>
        map.Grows ? new(int.Log2(SplitPlan.Slots) - map.FoundingCount.Log2, map.BucketCount.Log2 - map.FoundingCount.Log2) : default;

    /// <summary>Returns the size above which a bucket gives up the history that it has only because of its slots.</summary>
    /// <param name="freeBytes">The disk space that is left until puts are refused.</param>
    public static long MaxHistoryBytes(long freeBytes) => freeBytes / HistorySpaceDivisor;

    /// <summary>Returns the size of its records above which a bucket with several slots must split while its disk still has room for that.</summary>
    /// <param name="freeBytes">The disk space above the reserve.</param>
    /// <param name="reserveBytes">The configured reserve.</param>
    public static long MaxRecordBytes(long freeBytes, long reserveBytes) =>
        Math.Max(freeBytes / SplitSpaceDivisor, Math.Max(reserveBytes / ReserveDivisor, MinDoublingBytes));
}
