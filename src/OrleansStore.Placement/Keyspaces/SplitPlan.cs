namespace OrleansStore.Placement.Keyspaces;

/// <summary>How often a keyspace has doubled its buckets, and when it does so again. The default value never splits.</summary>
/// <param name="Done">The number of completed doublings.</param>
/// <param name="Wanted">The number of doublings that were ordered. If it is higher, the next one is open.</param>
/// <param name="SplitBytes">The size of a typical bucket at which the keyspace doubles by itself; 0 for never.</param>
/// <param name="MaxBuckets">The count up to which it does so; 0 for <see cref="DefaultMaxBuckets"/>.</param>
internal readonly record struct SplitPlan(byte Done, byte Wanted, long SplitBytes, int MaxBuckets)
{
    public const long DefaultSplitBytes = 1L << 30;
    public const long MinSplitBytes = 64 << 10;

    /// <summary>The most buckets that one watch covers.</summary>
    public const int DefaultMaxBuckets = 2048;

    /// <summary>The number of buckets that a growing keyspace promises. Each of these parts of the hashes is a slot.</summary>
    public const int Slots = 64;

    /// <summary>The size of a typical bucket at which a growing keyspace doubles, until it has a bucket for each slot.</summary>
    public const long GrowthBytes = DefaultSplitBytes;

    /// <summary>That size in a store whose silos could share the keyspace better.</summary>
    public const long SpreadBytes = 16L << 20;

    /// <summary>Whether the keyspace behaves like one of <see cref="Slots"/> buckets, even while it uses fewer. It needs feature level 8.</summary>
    public bool Grows { get; init; }

    /// <summary>Whether the children of completed doublings have their own places on the ring. It needs feature level 8.</summary>
    public bool Spreads { get; init; }

    public bool IsOpen => Wanted > Done;

    public int BucketLimit => MaxBuckets > 0 ? MaxBuckets : DefaultMaxBuckets;
}
