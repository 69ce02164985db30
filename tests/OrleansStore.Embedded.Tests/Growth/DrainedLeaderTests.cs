using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A leader's buckets move away although the voter in dc2 cannot take over.</summary>
[Trait("Category", "Simulation")]
public sealed class DrainedLeaderTests
{
    [Theory, InlineData(2), InlineData(3)]
    public void Leader_IsDrained_WhileAnotherVoterIsFull(int datacenters)
    {
        using var store = new SplittingStore(datacenters, spares: 1);
        store.LeaveFree(2, 1L << 30);

        AssertDrains(store, added: datacenters + 1);
    }

    [Fact]
    public void Leader_IsDrained_WhileTheClockOfAnotherVoterIsWrong()
    {
        using var store = new SplittingStore(spares: 1);
        SetClockWrong(store);

        AssertDrains(store, added: 4);
    }

    [Fact]
    public void Leader_IsDrained_WhileOnlyTheWitnessIsLeft()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" }, spares: 1);
        store.Cluster.Kill(2);

        AssertDrains(store, added: 4);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Leader_LeavesItsDatacenter_AlthoughTheNewPrimaryCannotLead(bool isFull)
    {
        using var store = new SplittingStore(datacenters: 4, policy: new() { Synchronous = ["dc1", "dc2", "dc3"] });
        if (isFull)
        {
            store.LeaveFree(2, 1L << 30);
        }
        else
        {
            SetClockWrong(store);
        }

        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Primary = "dc2", Policy = new() { Synchronous = ["dc2", "dc3", "dc4"] } });

        AssertHasLeft(store, added: 4);
    }

    [Fact]
    public void NewWitness_HandsOverToAnotherVoter_IfThePrimaryCannotLead()
    {
        using var store = new SplittingStore();
        SetClockWrong(store);

        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Primary = "dc2", Policy = new() { Synchronous = ["dc2", "dc3"], Witness = "dc1" } });

        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { IsHollow: true, Leader.Datacenter: 3 });
    }

    private static void SetClockWrong(SplittingStore store)
    {
        store.Cluster.MachineOf(2).Process.Skew = TimeSpan.FromSeconds(30);
        store.Cluster.RunUntil(() => !store.Cluster[2].Buckets.ClusterView.MayLead);
    }

    private static void AssertDrains(SplittingStore store, int added)
    {
        store.Cluster.AddSilo(added, seed: 1);
        store.Cluster.RunUntil(() => store.Cluster.Find(added) is { Uplink.Formed.IsCompleted: true, Uplink.IsJoining: false });
        store.Cluster.ChangeSilo(1, SiloChangeKind.Drain);
        AssertHasLeft(store, added);
    }

    private static void AssertHasLeft(SplittingStore store, int added)
    {
        store.Cluster.RunUntil(() => store.Map.Buckets.All(bucket => store.StatusOf(added, bucket) is { Config: { Voters.IsEmpty: false } config }
            && config.Members.All(static member => member.Datacenter != 1)));
        store.Cluster.Kill(1);
        store.AssertAll("old");
    }
}
