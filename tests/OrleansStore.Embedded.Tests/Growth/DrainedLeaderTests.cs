using OrleansStore.Service.Silos;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A leader's buckets move to its sibling although the voter in dc2 cannot take over.</summary>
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
        store.Cluster.MachineOf(2).Process.Skew = TimeSpan.FromSeconds(30);
        store.Cluster.RunUntil(() => !store.Cluster[2].Buckets.ClusterView.MayLead);

        AssertDrains(store, added: 4);
    }

    [Fact]
    public void Leader_IsDrained_WhileOnlyTheWitnessIsLeft()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" }, spares: 1);
        store.Cluster.Kill(2);

        AssertDrains(store, added: 4);
    }

    private static void AssertDrains(SplittingStore store, int added)
    {
        store.Cluster.AddSilo(added, seed: 1);
        store.Cluster.RunUntil(() => store.Cluster.Find(added) is { Uplink.Formed.IsCompleted: true, Uplink.IsJoining: false });
        store.Cluster.ChangeSilo(1, SiloChangeKind.Drain);
        store.Cluster.RunUntil(() => store.Map.Buckets.All(bucket => store.StatusOf(added, bucket) is { Config: { Voters.IsEmpty: false } config }
            && config.Members.All(static member => member.Datacenter != 1)));
        store.Cluster.Kill(1);
        store.AssertAll("old");
    }
}
