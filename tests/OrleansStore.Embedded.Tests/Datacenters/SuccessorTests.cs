using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A folder that takes the place of a lost one takes its place in the choice of topologies, too, and in keyspaces that were founded with the lost
/// one.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class SuccessorTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    // The first release had no register that could have followed the replacements.
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Topology_CanChangeAfterTheUpgrade_WhenMostFoundersWereReplacedBeforeIt(int replaced)
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        Write(store, 1, Keyspace.DefaultName, "old", "kept");
        var first = store[1].Uplink.Topology;
        for (var number = 1; number <= replaced; number++)
        {
            store.Replace(number);
            store.AwaitReady();
        }

        store.Numbers.ToList().ForEach(store.Stop);
        foreach (var number in store.Numbers)
        {
            var (disk, path) = (store.DiskOf(number), $"data/dc{number}/{FormationRecord.FileName}");
            var record = FormationRecord.Decode(path, disk.Content(path));
            disk.Put(path, (record with { MinimumLevels = MinimumFeatureLevels.Initial, Register = null, Topology = first }).Encode());
            store.Start(number);
        }

        store.AwaitReady();
        Put(store, 3, new KeyspaceWish("first") { Buckets = 1 });

        // From then on a majority is enough again.
        store.Stop(1);
        Put(store, 2, new KeyspaceWish("second") { Buckets = 1 });
        Write(store, 2, "first", "new", "taken");
        Assert.Equal("kept", Read(store, 3, Keyspace.DefaultName, "old"));
    }

    // The datacenter that creates the keyspace has never met the new folder, which says "ready" already. No client touches a bucket of it.
    [Fact]
    public void Successor_IsNotCountedOn_UntilItVotesInAKeyspaceThatWasFoundedWithTheLostFolder()
    {
        using var store = new VirtualCluster(new() { Datacenters = 5, BucketCount = 1 });
        var ring = store[1].Buckets.Placement.DatacentersOf(new BucketId(0)).ToArray();
        var (lost, unaware) = ((int)ring[0].Value, Enumerable.Range(1, 5).First(number => !ring.Contains(Identities.Dc(number))));
        store.Network.Cut(Identities.Dc(lost), Identities.Dc(unaware));
        store.Network.Cut(Identities.Dc(unaware), Identities.Dc(lost));
        store.Replace(lost);
        store.World.RunUntil(() => store.Find(lost) is { Store.Readiness.IsReady: true }, Patience);

        Put(store, unaware, new KeyspaceWish("late") { Buckets = 4 });
        store.Network.Heal(Identities.Dc(lost), Identities.Dc(unaware));
        store.Network.Heal(Identities.Dc(unaware), Identities.Dc(lost));
        AwaitLeave(store, ring[1].Value);

        // Each goes where the one bucket of the default keyspace goes.
        var (buckets, successor) = (store[lost].Buckets, store[lost].Uplink.Members.Single(member => member.Datacenter == ring[0]).Replica);
        Assert.Equal(5, buckets.Placement.AllBuckets.Count(bucket => buckets.StatusOf(bucket)?.Config.IsVoter(successor) == true));
    }

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 6).Select(static seed => (ulong)seed)];

    /// <summary>An operator's script replaces all machines, each as soon as it may go, and keyspaces are asked for in the last moments of each.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void EveryKeyspace_Serves_AfterAllDatacentersWereReplacedWhileItWasCreated(ulong seed)
    {
        using var store = new VirtualCluster(new() { Seed = seed, BucketCount = 2, DiskTime = TimeSpan.FromMilliseconds(3) });
        var random = new SplitMix64(seed);
        Put(store, 1, new KeyspaceWish("before") { Buckets = 1 });
        Write(store, 1, "before", "key", "value");
        for (var number = 1; number <= 3; number++)
        {
            AwaitLeave(store, number);
            var (through, wish) = (1 + random.Next(3), new KeyspaceWish($"during-{number}") { Buckets = 2 });
            var asked = store[through].Store;

            // Its caller may die with it, so nobody looks at the answer: the list below tells what came of it.
            _ = store.ProcessOf(through).Start(async () => await asked.PutKeyspaceAsync(wish, CancellationToken.None));
            store.World.RunFor(TimeSpan.FromMilliseconds(random.Next(50)));
            store.Replace(number);
            store.World.RunUntil(() => store.Find(number) is { Store.Readiness.IsReady: true }, Patience);
        }

        Put(store, 2, new KeyspaceWish("after") { Buckets = 1 });
        Assert.Equal("value", Read(store, 3, "before", "key"));
        foreach (var keyspace in store[2].Uplink.Topology.Keyspaces)
        {
            for (var key = 0; key < 8; key++)
            {
                Write(store, 2, keyspace.Name, $"key-{key}", "value");
            }
        }
    }

    private static void AwaitLeave(VirtualCluster store, int number)
    {
        for (var asked = 0; store.AdviseStop(number) is { IsSafe: false } advice; asked++)
        {
            Assert.True(asked < 1000, advice.Obstacles[0].Text);
            store.World.RunFor(TimeSpan.FromMilliseconds(20));
        }
    }
}
