namespace OrleansStore.Files.Keeping.Plans;

/// <summary>The blocks of one keyspace whose copies are in the same places.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Copies">The places.</param>
/// <param name="Blocks">The number of blocks.</param>
/// <param name="YoungBlocks">How many of them are younger than <see cref="KeepingOptions.YoungBlockAge"/>.</param>
/// <param name="Bytes">The number of file bytes in them.</param>
internal sealed record BlockGroup(KeyspaceId Keyspace, CopySet Copies, long Blocks, long YoungBlocks, long Bytes)
{
    /// <summary>Adds up the groups that have the same keyspace and places.</summary>
    public static IEnumerable<BlockGroup> Merge(IEnumerable<BlockGroup> groups) => groups
        .GroupBy(static group => (group.Keyspace, group.Copies))
        .Select(static same => new BlockGroup(
            same.Key.Keyspace, same.Key.Copies,
            same.Sum(static each => each.Blocks), same.Sum(static each => each.YoungBlocks), same.Sum(static each => each.Bytes)));
}
