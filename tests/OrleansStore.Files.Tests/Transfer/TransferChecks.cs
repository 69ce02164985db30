using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Tests.Transfer;

internal static class TransferChecks
{
    /// <summary>Runs until every frame is back in its pool, and checks that no datacenter has logged an error.</summary>
    public static void AssertClean(this VirtualCluster cluster)
    {
        var (pools, shares) = (cluster.Running.Select(number => cluster.TransfersOf(number).Pool).ToList(), Enum.GetValues<PoolShare>());
        cluster.RunUntil(() => pools.TrueForAll(pool => shares.All(share => pool.UsedBytesOf(share) == 0)));
        Assert.All(cluster.Numbers, number => Assert.Empty(cluster.LogOf(number).Errors));
    }

    /// <summary>Stores one block that no record names, so that no keeper repairs it.</summary>
    public static (BlockHome Home, BlockRecord Block) StoreBlock(
        this VirtualCluster cluster, byte[] bytes, KeyspaceId keyspace = default) => cluster.Run(1, async () =>
    {
        var home = new BlockHome(keyspace, new ContentId(7));
        using var draft = cluster[1].Files.Node.Blocks.Begin(keyspace, bytes.Length, isFirst: true);
        while (await draft.GetMemoryAsync(CancellationToken.None) is { IsEmpty: false } space)
        {
            bytes.AsSpan(draft.Length, space.Length).CopyTo(space.Span);
            draft.Advance(space.Length);
        }

        var deadline = new WallTime(cluster.ProcessOf(1).Time.GetUtcNow().AddHours(1).ToUnixTimeMilliseconds());
        return (home, (await draft.StoreAsync(home.Content, deadline, CancellationToken.None)).Record);
    });

    public static byte[] ReadBlock(
        this VirtualCluster cluster, int through, BlockHome home, BlockRecord block, List<BlockCopy>? damaged = null, Range? range = null) =>
        cluster.Run(through, () => cluster.ReadBlockAsync(through, home, block, damaged, range));

    public static async Task<byte[]> ReadBlockAsync(
        this VirtualCluster cluster, int through, BlockHome home, BlockRecord block, List<BlockCopy>? damaged = null, Range? range = null)
    {
        using var bytes = new MemoryStream();
        var (offset, length) = (range ?? ..).GetOffsetAndLength(block.Length);
        await foreach (var piece in cluster[through].Files.Node.Blocks.ReadAsync(home, block, offset, length, (damaged ?? []).Add, CancellationToken.None))
        {
            bytes.Write(piece.Span);
        }

        return bytes.ToArray();
    }

    public static BlockCopy CopyIn(this BlockRecord block, int datacenter) => block.Copies.Single(copy => copy.Datacenter.Value == datacenter);
}
