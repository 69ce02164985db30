using OrleansStore.Service.Replicas;

namespace OrleansStore.Silo.Hosting;

/// <summary>Detects that a process has become idle after a busy period. Pure.</summary>
internal sealed class IdleDetector
{
    /// <summary>
    /// How many consecutive checks must find all buckets asleep. The delay lets the collection include what buckets release when they fall asleep.
    /// </summary>
    public const int LooksAsleep = 2;

    /// <summary>
    /// A process that allocates more than this between two checks is busy, even if every bucket sleeps. It may be serving reads of the local replica, or of
    /// buckets that are awake elsewhere.
    /// </summary>
    public const long QuietBytes = 8L << 20;

    /// <summary>The allocation since the last collection that justifies another pause. It is not required if replicas have been unloaded.</summary>
    public const long BusyBytes = 64L << 20;

    /// <summary>Collecting a larger heap would pause the process for so long that its links might time out.</summary>
    public const long MaxHeapBytes = 2L << 30;

    private long _seen;
    private long _collectedAt;

    // The most replicas that were in memory since the last collection.
    private int _mostInMemory;
    private int _looksAsleep;

    /// <summary>Performs one check.</summary>
    /// <param name="buckets">The bucket activity of the process. While no bucket is awake, a pause cannot cause an election.</param>
    /// <param name="allocated">The bytes allocated since the process began.</param>
    /// <param name="heap">The bytes of the heap.</param>
    /// <returns>Whether a collection is due. If so, the detector assumes that the caller performs it.</returns>
    public bool IsCollectionDue(BucketActivity buckets, long allocated, long heap)
    {
        var isQuiet = allocated - _seen <= QuietBytes;
        _seen = allocated;
        _looksAsleep = buckets.Awake == 0 ? _looksAsleep + 1 : 0;
        _mostInMemory = Math.Max(_mostInMemory, buckets.InMemory);
        var isWorthIt = allocated - _collectedAt >= BusyBytes || buckets.InMemory < _mostInMemory;
        if (_looksAsleep < LooksAsleep || !isQuiet || !isWorthIt || heap > MaxHeapBytes)
        {
            return false;
        }

        _collectedAt = allocated;
        _mostInMemory = buckets.InMemory;
        return true;
    }
}
