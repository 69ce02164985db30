using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The key of a waiting job, with its time and the size of its record.</summary>
internal sealed class Candidate(StoreKey key, WallTime due, int bytes)
{
    public StoreKey Key => key;

    public WallTime Due => due;

    public int Bytes => bytes;

    /// <summary>Until this time, the job is not reported to another idle worker; null if it has not been reported.</summary>
    public MonotonicTime? AnnouncedUntil { get; set; }

    /// <summary>The hash of the end of the key, which differs even if the queue has a partition key. It is the same in every process.</summary>
    public ulong Hash => field != 0 ? field : field = KeyHash.Of(key.Namespace, key.Bytes.Span[^Math.Min(key.Bytes.Length, 32)..]).Value;
}
