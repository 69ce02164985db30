namespace OrleansStore.Storage.Space;

/// <summary>All levels of free space at which the store acts, as functions of the reserve, from the highest to the lowest.</summary>
internal static class SpaceLevels
{
    /// <summary>Blocks of files are refused below this level, so that they cannot take the space of the log.</summary>
    public static long Blocks(long reserve) => 2 * reserve;

    /// <summary>Backups and the ballast grow only above this level, so that they cause no moves.</summary>
    public static long Spare(long reserve) => reserve * 3 / 2;

    /// <summary>Buckets leave below this level, before the silo refuses writes.</summary>
    public static long Moves(long reserve) => reserve * 5 / 4;

    /// <summary>Leaders elsewhere refuse the puts that need this silo. The rest must last until its buckets have moved away.</summary>
    public static long NearlyExhausted(long reserve) => reserve / 2;

    public static long Critical(long reserve) => reserve / 4;

    /// <summary>The space that a write must leave free.</summary>
    public static long Of(SpaceUse use, long reserve) => use switch
    {
        SpaceUse.Split => reserve,
        SpaceUse.Entries => reserve / 6,
        SpaceUse.Snapshot => reserve / 8,

        // Buckets must also be able to leave if another program has taken most of the reserve.
        SpaceUse.Relief => Math.Min(reserve / 16, 1 << 20),
        SpaceUse.Membership => Math.Min(reserve / 32, 128 << 10),
        _ => Math.Min(reserve / 128, 32 << 10),
    };

    /// <summary>The space to rewrite or divide a bucket. The old files stay until the new ones are durable, and halves share some events.</summary>
    public static long ToRewrite(long bucketBytes) => bucketBytes * 3 / 2;

    /// <summary>The most changes that a split may leave in memory. It writes them after its commit, when it can no longer be refused.</summary>
    public static long MaxUnflushed(long reserve) => reserve / 8;

    /// <summary>The most log for lagging members. Its files can be three times as large as its entries, and must not cause a shortage.</summary>
    public static long MaxRetained(SpaceReport space, long retainedBytes) => (space.AvailableBytes - space.ReserveBytes + retainedBytes) / 4;
}
