namespace OrleansStore.Storage.Postgres;

/// <summary>The sizes of a silo's connection pools.</summary>
/// <param name="Shared">The pool for opening replicas, for snapshots and for writing tables.</param>
/// <param name="Reads">The pool for reading tables.</param>
/// <param name="Blocks">The pool for the blocks of files.</param>
/// <param name="Orleans">The pool of Orleans' providers.</param>
internal readonly record struct ConnectionBudget(int Shared, int Reads, int Blocks, int Orleans)
{
    /// <summary>The fewest connections with which a silo works. The shared pool needs two, because a scan can hold one for minutes.</summary>
    public const int MinTotal = Dedicated + 5;

    // The connections of the log and the claim.
    private const int Dedicated = 2;
    private const int MaxShared = 8;

    public int Total => Dedicated + Shared + Reads + Blocks + Orleans;

    /// <summary>Divides a limit for all connections of a silo. A limit below <see cref="MinTotal"/> is exceeded.</summary>
    public static ConnectionBudget Divide(int limit)
    {
        var pooled = Math.Max(limit, MinTotal) - Dedicated;
        var (blocks, orleans) = (Math.Clamp(pooled / 4, 1, 3), pooled < 10 ? 1 : 2);
        var rest = Math.Min(pooled - blocks - orleans, 2 * MaxShared);
        return new ConnectionBudget(rest - (rest / 2), rest / 2, blocks, orleans);
    }
}
