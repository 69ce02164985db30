using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>Decisions about a silo follow the copies that exist, also while the topology assigns them elsewhere.</summary>
[Trait("Category", "Simulation")]
public sealed class RealCopiesTests
{
    private const int Records = 24;
    private const int Buckets = 4;

    [Theory, InlineData(false), InlineData(true)]
    public void SiloThatDiesInItsDrain_IsStillShownAndKeptAsTheOnlyCopy(bool othersRestart)
    {
        using var store = InterruptDrain();
        foreach (var number in othersRestart ? [1, 2] : Array.Empty<int>())
        {
            store.Stop(number);
            store.Start(number);
        }

        store.RunUntil(() => store.Find(2)?.Store.Readiness.Reasons.Any(static each => each.Code == ReadinessCodes.BucketsWithoutMajority) == true);
        store.RunUntil(() => store[2].Buckets.IsReachable(new(1)) && store[2].Buckets.GatherFacts().Buckets!.WithoutMajority == 1);
        var listed = store.ListSilos()[2];
        Assert.Equal((1, 1), (listed.Replicas, listed.MovesLeft));
        Assert.Contains("last copy", listed.WaitsFor, StringComparison.Ordinal);
        Action[] refused = [() => store.ChangeSilo(3, SiloChangeKind.Lost), () => store.ChangeSilo(3, SiloChangeKind.Remove), () => store.Register(3, 1)];
        Assert.All(refused, each => Assert.Contains("last copy", Assert.Throws<StoreException>(each).Message, StringComparison.Ordinal));

        store.Start(3);
        Assert.Equal(0, store.AwaitBalance()[2].Replicas);
        AssertRecords(store);
    }

    [Fact]
    public void Silo_SurvivesAProposalThatWouldLeaveNoAcceptor()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Spares = 1 });
        store.Register(2, seed: 1);

        Assert.Throws<StoreException>(() => Force(store, static topology => topology.PutSilos(topology.Silos[0] with { State = SiloState.Lost })));

        store.Start(2);
        Assert.Equal(2, store.AwaitBalance().Length);
    }

    [Fact]
    public void DeadAsynchronousReplica_GetsNoVote_UntilItIsBack()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1"], Asynchronous = ["dc3"] });
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { Config.Learners.Length: 1, Stateless.Unfilled.Length: 0 });
        store.Cluster.Kill(3);
        store.Cluster.RunUntil(() => !store.Cluster[1].Buckets.IsReachable(VirtualCluster.IdOf(3)));

        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc3"], Asynchronous = [] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        store.WriteAll("new");
        Assert.Single(store.StatusOf(1, store.Parent)!.Value.Config.Voters);

        store.Cluster.Start(3);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)!.Value.Config is { IsJoint: false, Voters.Length: 2 });
        store.AssertAll("new");
    }

    [Fact]
    public void Voter_Stays_WhileTheOthersHaveNoMajorityWithoutIt()
    {
        using var store = new SplittingStore();
        store.Cluster.Kill(2);
        store.Cluster.RunUntil(() => !store.Cluster[1].Buckets.IsReachable(VirtualCluster.IdOf(2)));

        store.Cluster.PutKeyspace(new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        store.WriteAll("new");

        store.Cluster.MachineOf(2).Wipe();
        store.Cluster.Start(2);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)!.Value.Config is { IsJoint: false, Voters.Length: 2 });
        store.AssertAll("new");
    }

    [Fact]
    public void LostSilo_CanBeResumed_IfItHasTheOnlyCopy()
    {
        using var store = InterruptDrain();
        Force(store, static topology => topology.PutSilos(topology.Silos[2] with { State = SiloState.Lost }));

        store.ChangeSilo(3, SiloChangeKind.Resume);

        store.Start(3);
        store.AwaitBalance();
        AssertRecords(store);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void SiloThatDiesBeforeItIsFilled_CanBeRemovedOrReplaced(bool isReplaced)
    {
        using var store = Create(datacenters: 1, spares: 1);
        store.AddSilo(2, seed: 1);
        store.RunUntil(() => store[1].Buckets.Placement is var map && map.AllBuckets.Any(bucket => map.IsHeldBy(bucket, new(2))));
        Kill(store, 2);
        store.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal([Buckets, 0], store.ListSilos().Select(static silo => silo.Replicas));
        Put(store, 1, new KeyspaceWish("later") { Buckets = 1 });
        if (isReplaced)
        {
            store.MachineOf(2).Wipe();
            store.AddSilo(2, seed: 1);
            Assert.NotEqual(0, store.AwaitBalance()[1].Replicas);
        }
        else
        {
            store.ChangeSilo(2, SiloChangeKind.Lost);
            store.AwaitBalance();
            store.ChangeSilo(2, SiloChangeKind.Remove);
        }

        AssertRecords(store);
    }

    [Fact]
    public void DeadSilo_CanBeDeclaredLost_IfOnlyUnusedBucketsWereAssignedToIt()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, Spares = 1, BucketCount = Buckets });
        store.Register(2, seed: 1);
        Force(store, static topology => topology.Assign([(default, VirtualCluster.IdOf(2))]));
        store.World.RunFor(TimeSpan.FromSeconds(5));

        store.ChangeSilo(2, SiloChangeKind.Lost);

        Assert.Equal([Buckets, 0], store.AwaitBalance().Select(static silo => silo.Replicas));
    }

    [Fact]
    public void Loss_IsNotConfirmed_IfTheSiloHasReturnedAndBecomeNeededMeanwhile()
    {
        using var store = Create(datacenters: 3, spares: 1);
        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 16, Primary = "dc1", Policy = new() { Synchronous = ["dc1", "dc2", "dc3"] } });
        store.AddSilo(4, seed: 2);
        store.AwaitBalance();
        store.Cut(4);
        store.RunUntil(() => store.Running.All(number => number == 4 || !store[number].Buckets.IsReachable(VirtualCluster.IdOf(4))));
        Put(store, 1, new KeyspaceWish("orders") { Policy = new() { Synchronous = ["dc1", "dc2"] } });
        store.World.RunFor(TimeSpan.FromSeconds(2));
        var agreement = Hold(store, 3, FormationRecord.FileName);
        var loss = store.Begin(3, () => store[3].Silos.ChangeAsync(new SiloChange("dc4", SiloChangeKind.Lost), default));
        store.World.RunFor(TimeSpan.FromSeconds(1));
        store.Heal(4);
        store.RunUntil(() => store[1].Buckets.Moves is { IsComplete: true });
        store.Cut(4);
        store.RunUntil(() => !store[3].Buckets.IsReachable(VirtualCluster.IdOf(4)));
        agreement.SetResult();

        Assert.Contains("may still need it", Assert.Throws<StoreException>(() => store.Finish(loss)).Message, StringComparison.Ordinal);

        store.Run(3, () => store[3].Silos.ChangeAsync(new SiloChange("dc4", SiloChangeKind.Resume), default));
        store.Heal(4);
        store.AwaitBalance();
        AssertRecords(store);
    }

    [Theory, InlineData(1), InlineData(2)]
    public void SuccessorThatDiesEarlyInADrain_CanBeDeclaredLost(int datacenters)
    {
        using var store = Create(datacenters, spares: 1);
        var added = datacenters + 1;
        store.AddSilo(added, seed: 1);
        Hold(store, added, ".snap");
        store.AwaitReady();
        store.ChangeSilo(1, SiloChangeKind.Drain);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        Kill(store, added);

        store.ChangeSilo(1, SiloChangeKind.Resume);
        store.ChangeSilo(added, SiloChangeKind.Lost);

        AssertRecords(store);
    }

    [Theory, InlineData(1), InlineData(2)]
    public void DrainedAcceptor_HandsOver_BeforeItIsRemoved(int datacenters)
    {
        using var store = DrainFirst(datacenters);
        var added = store[datacenters + 1];
        store.RunUntil(() => added.Buckets.Moves is { IsComplete: true });

        store.ChangeSilo(1, SiloChangeKind.Remove);

        Assert.Contains(added.Buckets.Topology.LocalReplica, store[1].Uplink.Acceptors);
    }

    [Theory, InlineData(1), InlineData(2)]
    public void DrainedAcceptor_ThatDiesBeforeItsHandover_IsNamed_AndCanBeReplaced(int datacenters)
    {
        using var store = DrainFirst(datacenters);
        Hold(store, 1, FormationRecord.FileName);
        store.AwaitBalance();
        Kill(store, 1);

        var removal = Assert.Throws<StoreException>(() => store.ChangeSilo(1, SiloChangeKind.Remove));
        var loss = Assert.Throws<StoreException>(() => store.ChangeSilo(1, SiloChangeKind.Lost));

        Assert.StartsWith("dc1 still votes on topology changes", removal.Message, StringComparison.Ordinal);
        Assert.Contains("no majority without dc1. If a machine is gone", loss.Message, StringComparison.Ordinal);
        store.MachineOf(1).Wipe();
        store.AddSilo(1, seed: datacenters + 1);
        store.AwaitBalance();
        store.ChangeSilo(1, SiloChangeKind.Resume);
        AssertRecords(store);
    }

    [Theory, InlineData(3), InlineData(4)]
    public void Drain_DoesNotLeaveTheTopologyToADeadAcceptor(int drained)
    {
        using var store = Create(datacenters: 2, spares: 2);
        store.AddSilo(3, seed: 1);
        store.AddSilo(4, seed: 2);
        store.AwaitBalance();
        store.RunUntil(() => store[1].Uplink.Acceptors.Length == 4);
        Kill(store, 2);

        store.ChangeSilo(drained, SiloChangeKind.Drain);
        store.ChangeSilo(drained, SiloChangeKind.Resume);

        Assert.Equal(SiloState.Active, store[1].Uplink.Topology.FindSilo(VirtualCluster.IdOf(drained))!.State);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void EmptiedSilo_IsNotNeededForKeyspaces_WhenAnotherDatacenterFails(bool isDrained)
    {
        using var store = Create(datacenters: 3, spares: 1);
        store.AddSilo(4, seed: 2);
        store.AwaitBalance();
        if (isDrained)
        {
            store.ChangeSilo(4, SiloChangeKind.Drain);
            store.AwaitBalance();
        }

        Kill(store, 4);
        store.RunUntil(() => !store[3].Buckets.Placement.Topology.Silos[3].IsServing);
        store.AwaitBalance();
        Assert.True(store.AdviseStop(1).IsSafe);
        Kill(store, 1);

        Put(store, 3, new KeyspaceWish("later") { Buckets = 1 });
        Write(store, 3, "later", "a", "b");
        Delete(store, 3, "later");
    }

    // The first two silos are a majority of the register's three acceptors, so they can add silos until they are a majority of all.
    [Fact]
    public void Keyspace_IsNotCreated_WhileSilosThatMissedTheNewOnesWouldDenyIt()
    {
        using var store = Create(datacenters: 1, spares: 6);
        Enumerable.Range(2, 4).ToList().ForEach(number => store.AddSilo(number, seed: 1));
        store.AwaitBalance();
        var lines = (from near in (int[])[1, 2, 6, 7] from far in (int[])[3, 4, 5] select (VirtualCluster.IdOf(near), VirtualCluster.IdOf(far))).ToList();
        lines.AddRange([.. lines.Select(static line => (line.Item2, line.Item1))]);
        lines.ForEach(line => store.Network.Cut(line.Item1, line.Item2));
        store.AddSilo(6, seed: 1);
        store.AddSilo(7, seed: 1);
        store.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(ErrorCode.OutcomeUnknown, Refuse(() => Put(store, 1, new KeyspaceWish("later") { Buckets = 1 })));

        lines.ForEach(line => store.Network.Heal(line.Item1, line.Item2));
        Put(store, 1, new KeyspaceWish("later") { Buckets = 1 });
        Write(store, 5, "later", "a", "b");
    }

    [Fact]
    public void SoleVoter_KeepsItsRecords_IfItsSuccessorDiesWhileBothVote()
    {
        using var store = Create(datacenters: 1, spares: 1);
        store.AddSilo(2, seed: 1);
        var source = store[1].Buckets;
        store.RunUntil(() => source.Placement.AllBuckets.Any(bucket => source.StatusOf(bucket)?.Config is { IsJoint: false, Voters.Length: 2 }));
        Kill(store, 2);

        store.RunUntil(() => store[1].Buckets.GatherFacts().Buckets!.WithoutMajority > 0);
        Assert.Contains("last copy", store.ListSilos()[1].WaitsFor, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Unsafe, Refuse(() => store.ChangeSilo(2, SiloChangeKind.Lost)));
        Assert.All(Enumerable.Range(0, Records), i => Assert.Equal($"v{i}", Read(store, 1, Keyspace.DefaultName, $"k{i}", ReadConsistency.Uncommitted)));

        store.Start(2);
        store.AwaitBalance();
        AssertRecords(store);
    }

    [Fact]
    public void Readiness_CallsASiloWithSiblingsASilo()
    {
        using var store = Create(datacenters: 1, spares: 1);
        store.AddSilo(2, seed: 1);

        store.RunUntil(() => store.Find(2)?.Store.Readiness.Reasons.Any(static each => each.Code == ReadinessCodes.Joining) == true);

        Assert.StartsWith("This silo is joining", store[2].Store.NotReadyReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Removal_LogsNoError_AndCallsTheSiloASilo()
    {
        using var store = Create(datacenters: 1, spares: 1);
        store.AddSilo(2, seed: 1);
        store.AwaitBalance();
        store.ChangeSilo(1, SiloChangeKind.Drain);
        store.AwaitBalance();
        store.ChangeSilo(1, SiloChangeKind.Remove);
        store.RunUntil(() => store[1].Uplink.IsRemoved);
        store.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.DoesNotContain(store.Numbers.SelectMany(number => store.LogOf(number).Lines), static line => line.Level >= LogLevel.Error);
        Assert.StartsWith("Silo dc1 was removed", store[1].Store.NotReadyReason, StringComparison.Ordinal);
    }

    /// <summary>Returns a datacenter whose third silo has died after its buckets were assigned to the first, and before any has moved.</summary>
    private static VirtualCluster InterruptDrain()
    {
        var store = Create(datacenters: 1, spares: 2);
        store.AddSilo(2, seed: 1);
        store.AddSilo(3, seed: 1);
        Assert.Equal(1, store.AwaitBalance()[2].Replicas);
        Kill(store, 3);
        var map = store[1].Buckets.Placement;
        Force(store, static topology => topology.PutSilos(topology.Silos[2] with { State = SiloState.Draining }));
        Force(store, topology => topology.Assign(map.AllBuckets.Where(each => map.IsHeldBy(each, new(3))).Select(each => (each, VirtualCluster.IdOf(1)))));
        return store;
    }

    /// <summary>Returns a store in which all buckets of the first silo are about to arrive at a new one.</summary>
    private static VirtualCluster DrainFirst(int datacenters)
    {
        var store = Create(datacenters, spares: 1);
        store.Run(1, () => store[1].Silos.RecordAddressAsync("127.0.0.1:1", default));
        store.AddSilo(datacenters + 1, seed: 1);
        var copies = Hold(store, datacenters + 1, ".snap");
        store.AwaitReady();
        store.ChangeSilo(1, SiloChangeKind.Drain);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        copies.SetResult();
        return store;
    }

    private static TaskCompletionSource Hold(VirtualCluster store, int silo, string partOfPath)
    {
        var release = new TaskCompletionSource();
        store.DiskOf(silo).Latency = operation => operation.Path.Contains(partOfPath, StringComparison.Ordinal) ? new ValueTask(release.Task) : default;
        return release;
    }

    private static void Force(VirtualCluster store, Func<Topology, Topology> change)
    {
        var next = change(store[1].Uplink.Topology);
        Assert.Equal(next.Encode(), store.Run(1, () => store[1].ProposeTopologyAsync(next.Encode(), default)));
        store.RunUntil(() => store.Running.All(number => store[number].Buckets.Epoch >= next.Epoch));
    }

    private static void Kill(VirtualCluster store, int silo)
    {
        store.Kill(silo);
        store.RunUntil(() => !store.Running.Any(number => store[number].Buckets.IsReachable(VirtualCluster.IdOf(silo))));
    }

    private static VirtualCluster Create(int datacenters, int spares)
    {
        var options = new SiloOptions { SiloAbsence = TimeSpan.FromSeconds(15), CapacityBytes = 1 << 30 };
        var store = new VirtualCluster(new() { Datacenters = datacenters, Spares = spares, BucketCount = Buckets, Buckets = options });
        Enumerable.Range(0, Records).ToList().ForEach(i => Write(store, 1, Keyspace.DefaultName, $"k{i}", $"v{i}"));
        return store;
    }

    private static void AssertRecords(VirtualCluster store) =>
        Assert.All(Enumerable.Range(0, Records), i => Assert.Equal($"v{i}", Read(store, 1, Keyspace.DefaultName, $"k{i}")));
}
