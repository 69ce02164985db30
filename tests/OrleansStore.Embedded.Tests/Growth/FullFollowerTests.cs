using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class FullFollowerTests
{
    [Fact]
    public void NeededFollower_KeepsSpaceToMoveItsBuckets()
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, Spares = 1, BucketCount = 1 });
        store.PutKeyspace(new KeyspaceWish("work") { Buckets = 2, Primary = "dc1" });
        var disk = store.DiskOf(2);
        (disk.CapacityBytes, disk.ForeignBytes) = (16 << 20, 11 << 20);
        var (value, written) = (new string('v', 100_000), 0);

        WriteStatus status;
        while ((status = Commit(store, 1, "work", Transaction.Of(PutOf($"k{written}", value))).Status) == WriteStatus.Applied)
        {
            written++;
            store.World.RunFor(TimeSpan.FromMilliseconds(300));
        }

        Assert.Equal(WriteStatus.DiskFull, status);
        store.AddSilo(3, seed: 2);
        store.AwaitBalance();
        Write(store, 1, "work", $"k{written}", value);
        Assert.All(Enumerable.Range(0, written + 1), key => Assert.Equal(value, Read(store, 3, "work", $"k{key}")));
    }

    [Fact]
    public void Leader_AcceptsPuts_AsSoonAsItHasAppliedTheRemovalOfAFullFollower()
    {
        using var store = new SplittingStore(datacenters: 2);
        store.LeaveFree(2, 3L << 29);
        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1"] } });

        store.Cluster.RunUntil(() => store.Map.Buckets.All(bucket => store.StatusOf(1, bucket)!.Value.Config is { IsJoint: false, Voters.Length: 1 }));

        store.WriteAll("new");
    }

    // The small copy still fits on the disk.
    [Fact]
    public void Learner_GetsNoVote_WhileItsDiskIsNearlyExhausted()
    {
        using var store = new SplittingStore(datacenters: 2, policy: new() { Synchronous = ["dc1"] });
        store.LeaveFree(2, 3L << 29);
        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(20));

        store.WriteAll("new");

        store.Cluster.DiskOf(2).ForeignBytes = 0;
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)!.Value.Config.Voters.Length == 2);
    }

    // The first request of a bucket raises its level, and the leader proposes no move until that has committed.
    [Fact]
    public void NeededFollower_StoresTheEntries_ForWhichItsMoveWaits()
    {
        using var store = new SplittingStore(datacenters: 2, spares: 1);
        store.LeaveFree(2, 64 << 20);
        store.Cluster.PutKeyspace(new KeyspaceWish("new") { Buckets = 1, Primary = "dc1" });
        var deletion = Commit(store.Cluster, 1, "new", Transaction.Of(Operation.Delete(StoreKey.FromText("key"))));

        store.Cluster.AddSilo(3, seed: 2);

        store.Cluster.RunUntil(() => store.Cluster[2].Buckets.Topology.Departed.Count() == 4);
        Write(store.Cluster, 1, "new", "key", "value");
        Assert.Equal(WriteStatus.OutcomeUnknown, deletion.Status);
    }
}
