namespace OrleansStore;

/// <summary>Keeps the garbage of large arrays from taking a small heap to the runtime's limit. Safe for concurrent use.</summary>
/// <remarks>
/// Reads of large records can allocate a gigabyte a second. A background collection cannot keep up with that, and the workstation collector may report that
/// memory has run out once the heap has touched its hard limit, even if half of it is garbage. The threads that allocate therefore wait for a collection.
/// </remarks>
internal static class LargeArrays
{
    /// <summary>The runtime puts arrays from this size on the large object heap.</summary>
    private const int MinBytes = 85_000;

    // The pause of a collection grows with the heap, and a larger one has enough room for garbage.
    private const long MaxLimitBytes = 512L << 20;
    private const double CollectedShare = 0.6;
    private const int GarbageDivisor = 16;

    // The pauses take at most a second for each gigabyte, as long as the free memory allows that.
    private const long BytesPerPausedMillisecond = 1 << 20;

    // The rest of the free memory is for the gaps between large arrays, and for small objects.
    private const int FreeDivisor = 4;

    private static readonly long LimitBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private static readonly Lock Gate = new();

    // The bytes that may be allocated before the next collection.
    private static long _allowance;

    /// <summary>Call this before allocating an array. It may run a blocking collection.</summary>
    public static void MakeRoom(int bytes)
    {
        if (bytes < MinBytes || LimitBytes > MaxLimitBytes)
        {
            return;
        }

        lock (Gate)
        {
            if ((_allowance -= bytes) <= 0 && GC.GetTotalMemory(forceFullCollection: false) >= LimitBytes * CollectedShare)
            {
                var paused = GC.GetTotalPauseDuration();
                GC.Collect();
                _allowance = AllowanceAfter(GC.GetTotalPauseDuration() - paused, GC.GetTotalMemory(forceFullCollection: false), LimitBytes);
            }
        }
    }

    /// <summary>Returns the bytes that may be allocated between a collection and the next one.</summary>
    /// <remarks>A pause is also long if the process had no processor, so its length alone must not let the garbage grow up to the limit.</remarks>
    public static long AllowanceAfter(TimeSpan pause, long liveBytes, long limitBytes) => Math.Max(
        limitBytes / GarbageDivisor, Math.Min((long)pause.TotalMilliseconds * BytesPerPausedMillisecond, (limitBytes - liveBytes) / FreeDivisor));
}
