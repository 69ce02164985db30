using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Records;
using OrleansStore.Files.Sweeping;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Testing.ClusterCalls;

namespace OrleansStore.Files.Tests.Sweeping;

/// <summary>The sweep and the scrub against real buckets and links.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class ClusterSweepTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly ContentId Content = new(new UInt128(0xab00UL << 48, 1));

    [Fact]
    public void Put_EndsWell_WhenItsWriterStandsStillUntilItsCopiesAreSwept()
    {
        using var cluster = Start(Second / 2);
        var bytes = RandomBytes(100_000);
        var put = cluster.Begin(1, () => cluster.ExecuteAsync(1, PutOf("a", bytes)));
        cluster.RunUntil(() => cluster.CopyFilesOf(2).Concat(cluster.CopyFilesOf(3)).Any(static path => !path.EndsWith(".tmp", StringComparison.Ordinal)));

        cluster.ProcessOf(1).Pause();
        cluster.RunUntil(() => cluster.CopyFilesOf(2).Concat(cluster.CopyFilesOf(3)).All(static path => path.EndsWith(".tmp", StringComparison.Ordinal)));
        cluster.ProcessOf(1).Resume();

        Assert.InRange(cluster.Finish(put).Durability, 2, 3);
        cluster.World.RunFor(3 * Second);
        Assert.All(Assert.Single(cluster.BlocksOf(2, "a")).Record.Copies, copy => Assert.True(!copy.IsDamaged && cluster.PathOf(copy) is not null));
        Assert.Equal(bytes, cluster.Read(3, "a"));
    }

    [Fact]
    public void Copy_Stays_WhenATransactionOverBucketsNamesItInTimeButIsPerformedLate()
    {
        using var cluster = Start(Second / 10);
        var lateCommits = 0;
        for (var pausedAt = 1; pausedAt < 16; pausedAt += 2)
        {
            // The coordinator stands still at another step each time.
            var (key, other) = (ContentKeys.Block(Content, 0, pausedAt), ContentKeys.Of(ContentKind.Receipt, 0, [(byte)pausedAt]));
            var block = StoreUnnamed(cluster, Second / 20);
            var copy = block.Copies.First(static copy => copy.Datacenter.Value != 1);
            var naming = new Transaction([Guard.Before(key, copy.Id.Deadline)], [Operation.Put(key, block.Encode()), Operation.Put(other, "x"u8.ToArray())]);
            var write = cluster.Begin(1, () => RecordsOf(cluster, 1).WriteAsync(naming, CancellationToken.None).AsTask());
            cluster.World.RunFor(TimeSpan.FromMilliseconds(pausedAt));
            cluster.ProcessOf(1).Pause();
            cluster.World.RunFor(Second / 10);

            // A get of the locked key could hasten the settlement, so look at the replica itself.
            var silo = cluster[2].Buckets;
            var wasNamed = silo.ViewOf(silo.Placement.BucketOf(key.Namespace, key.Bytes.Span))!.Records.TryGet(key, out _);
            cluster.World.RunFor(3 * Second);
            cluster.ProcessOf(1).Resume();
            cluster.RunUntil(() => write.IsCompleted);
            cluster.World.RunFor(Second);
            cluster.AwaitReady();
            cluster.AwaitDisks();

            if (cluster.Run(2, () => RecordsOf(cluster, 2).GetAsync(key, CancellationToken.None).AsTask()) is not null)
            {
                lateCommits += wasNamed ? 0 : 1;
                Assert.NotNull(cluster.PathOf(copy));
            }
        }

        Assert.NotEqual(0, lateCommits);
    }

    [Fact]
    public void Garbage_Stays_WhileItsBucketHasNoMajority()
    {
        using var cluster = Start(Second / 2);
        var copy = StoreUnnamed(cluster, Second).Copies.First(static copy => copy.Datacenter.Value == 1);

        cluster.Cut(1);
        cluster.World.RunFor(40 * Second);
        Assert.NotNull(cluster.PathOf(copy));
        Assert.Empty(cluster.CopyFilesOf(2));

        cluster.Heal(1);
        cluster.RunUntil(() => cluster.CopyFilesOf(1).Count == 0);
    }

    [Fact]
    public void DeletedKeyspace_LosesItsBlocks_AlsoOnADiskThatWasAway()
    {
        using var cluster = Start(TimeSpan.FromDays(1));
        cluster.PutKeyspace(new KeyspaceWish("scratch"));
        cluster.Put(1, "a", RandomBytes(5000), "scratch");
        cluster.Put(1, "kept", RandomBytes(5000));
        cluster.RunUntil(() => cluster.Numbers.All(number => cluster.CopyFilesOf(number).Count == 2));
        cluster.World.RunFor(Second);
        cluster.Kill(3);
        cluster.World.RunFor(3 * Second);

        cluster.Run(1, () => cluster[1].Store.DeleteKeyspaceAsync("scratch", CancellationToken.None).AsTask());
        cluster.Restart(3);

        cluster.RunUntil(() => cluster.Numbers.All(number => cluster.CopyFilesOf(number).Count == 1));
        Assert.Equal(RandomBytes(5000), cluster.Read(3, "kept"));
    }

    [Fact]
    public void LostAndDamagedCopies_AreMarked_AtTheStartAndByARequestedScrub()
    {
        using var cluster = Start(TimeSpan.FromDays(1));
        cluster.Put(1, "a", RandomBytes(100_000));
        cluster.RunUntil(() => cluster.Numbers.All(number => cluster.CopyFilesOf(number).Count == 1));
        cluster.World.RunFor(Second);
        var copies = Assert.Single(cluster.BlocksOf(1, "a")).Record.Copies.OrderBy(static copy => copy.Datacenter.Value).ToList();

        cluster.Run(3, () => cluster.DiskOf(3).DeleteAsync(cluster.PathOf(copies[2])!).AsTask());
        cluster.Stop(3);
        cluster.Restart(3);
        cluster.Damage(copies[1], frame: 1);
        cluster.Run(1, () => cluster[1].Files.Node.Control.ScrubAsync(copies[1].Disk, CancellationToken.None).AsTask());
        cluster.RunUntil(() => HasLogged(2, "is damaged") && HasLogged(3, "is missing"));

        Assert.Equal([copies[0]], Assert.Single(cluster.BlocksOf(1, "a")).Record.Copies.Intersect(copies));
        cluster.RunUntil(() => cluster[1].Files.Node.Control.Reports.Count(static report => report.IsSwept) == 3
            && cluster[1].Files.Node.Control.Reports.Any(static report => report.ScrubbedAt is not null));

        bool HasLogged(int number, string text) => cluster.LogOf(number).Lines.Any(line => line.Text.Contains(text, StringComparison.Ordinal));
    }

    private static VirtualCluster Start(TimeSpan sweepInterval)
    {
        var blocks = new BlockOptions
        {
            Requests = new FileRequestOptions { CopyDeadline = Second },
            Upkeep = new UpkeepOptions { SweepInterval = sweepInterval },
        };
        var cluster = new VirtualCluster(new ClusterSettings { Blocks = blocks });
        cluster.AwaitDisks();
        return cluster;
    }

    private static FileRecords RecordsOf(VirtualCluster cluster, int number) => new(((StoreRouter)cluster[number].Store).DefaultKeyspace, 10 * Second);

    private static BlockRecord StoreUnnamed(VirtualCluster cluster, TimeSpan lifetime) => cluster.Run(1, async () =>
    {
        using var draft = cluster[1].Files.Runtime.Blocks.Begin(KeyspaceId.Default, 1, isFirst: true);
        (await draft.GetMemoryAsync(CancellationToken.None)).Span[0] = 1;
        draft.Advance(1);
        return (await draft.StoreAsync(Content, RecordsOf(cluster, 1).Router.Wall + lifetime, CancellationToken.None)).Record;
    });
}
