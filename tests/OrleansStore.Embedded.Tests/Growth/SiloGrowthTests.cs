using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class SiloGrowthTests
{
    private const int Records = 48;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Datacenter_SpreadsItsReplicas_AndOutlivesItsFoundingSilo(int datacenters)
    {
        using var store = Grow(datacenters, added: 2);
        Assert.All(store.ListSilos().Where(static silo => silo.Datacenter == "dc1"), static silo => Assert.InRange(silo.Replicas, 5, 6));
        var epoch = store[1].Buckets.Epoch;
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(epoch, store[1].Buckets.Epoch);

        Assert.Equal(ErrorCode.Unsafe, Refuse(() => store.ChangeSilo(1, SiloChangeKind.Remove)));
        store.ChangeSilo(1, SiloChangeKind.Drain);
        store.AwaitBalance();
        store.ChangeSilo(1, SiloChangeKind.Remove);
        store.RunUntil(() => store[1].Uplink.IsRemoved);
        store.Kill(1);
        store.Restart(store.Count);

        AssertRecords(store);
        Put(store, store.Count, new KeyspaceWish("later") { Buckets = 4, Primary = "dc1" });
        Write(store, 2, "later", "a", "b");
        Assert.Equal(20, store.AwaitBalance().Where(static silo => silo.Datacenter == "dc1").Sum(static silo => silo.Replicas));
        Delete(store, store.Count, "later");
    }

    [Fact]
    public void EmptiedSilo_MayTryAgain_WhileAnotherDatacenterIsUnreachable()
    {
        using var store = Grow(3, added: 1);
        store.AwaitBalance();
        store.Kill(4);
        store.Kill(2);
        store.RunUntil(() => !store[1].Buckets.IsReachable(new(2)) && !store[1].Buckets.IsReachable(new(4)));

        var refusal = Assert.Throws<StoreException>(() => store.Register(4, seed: 1));

        Assert.Contains("last copy", refusal.Message, StringComparison.Ordinal);
        Assert.True(refusal.IsTransient);
    }

    [Fact]
    public void AbsentSilo_IsRebuilt_AndFilledAgainWhenItReturnsEmpty()
    {
        using var store = Grow(3, added: 1);
        store.Kill(1);
        Assert.Contains("--silo-absence", store.ListSilos()[0].WaitsFor, StringComparison.Ordinal);
        store.RunUntil(() => store[4].Buckets.Placement.Topology.Silos[0].IsAbsent);
        Assert.Equal([("absent", 0), ("active", 16)], store.AwaitBalance().Take(2).Select(static silo => (silo.State, silo.Replicas)));

        // The rebuilt replicas must now be part of every majority.
        store.Kill(2);
        AssertRecords(store);
        store.Start(2);
        store.MachineOf(1).Wipe();
        store.Start(1);
        store.RunUntil(() => !store[4].Buckets.Placement.Topology.Silos[0].IsAbsent);
        Assert.Equal(8, store.AwaitBalance()[0].Replicas);
    }

    [Fact]
    public void Silo_IsNotAbsent_WhileAnotherDatacenterReachesIt()
    {
        using var store = Grow(3, added: 1);
        store.Network.Cut(new(1), new(4));
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.DoesNotContain(store[2].Buckets.Placement.Topology.Silos, static silo => silo.IsAbsent);
        Assert.Contains("dc2 reaches it", Assert.Throws<StoreException>(() => store.ChangeSilo(1, SiloChangeKind.Lost)).Message, StringComparison.Ordinal);
        AssertRecords(store);
    }

    [Fact]
    public void LargeDatacenter_CountsOnce_WhenItIsLost()
    {
        using var store = Grow(3, added: 2);
        Array.ForEach([1, 4, 5], number => store.Kill(number));
        AssertRecords(store);
        Put(store, 2, new KeyspaceWish("later") { Buckets = 1 });
        Write(store, 3, "later", "a", "b");
        Delete(store, 2, "later");
    }

    [Fact]
    public void LostSilo_CanBeRemoved_UnlessItMayHoldTheLastCopy()
    {
        using var store = Grow(3, added: 1);
        Assert.Equal(ErrorCode.Unsafe, Refuse(() => store.ChangeSilo(2, SiloChangeKind.Drain)));
        Assert.Equal(ErrorCode.Unsafe, Refuse(() => store.ChangeSilo(1, SiloChangeKind.Lost)));
        Assert.True(store.Run(2, () => store[2].Silos.AdviseStopAsync("dc4", default)).IsSafe);
        store.Kill(1);
        store.Kill(2);
        store.RunUntil(() => !store[4].Buckets.IsReachable(new(1)) && !store[4].Buckets.IsReachable(new(2)));
        Assert.Contains("last copy", Assert.Throws<StoreException>(() => store.ChangeSilo(1, SiloChangeKind.Lost)).Message, StringComparison.Ordinal);
        Assert.Contains(store.Run(3, () => store[3].Silos.AdviseStopAsync("dc4", default)).Obstacles, static each => each.Datacenter == "dc2");

        store.Restart(2);
        store.RunUntil(() => store[4].Buckets.IsReachable(new(2)));
        store.ChangeSilo(1, SiloChangeKind.Lost);
        store.AwaitBalance();
        store.ChangeSilo(1, SiloChangeKind.Remove);
        Assert.Equal(["dc4", "dc2", "dc3"], store.ListSilos().Select(static silo => silo.Name));
    }

    [Fact]
    public void Registration_IsRefused_WithTheReason()
    {
        using var store = Grow(3, added: 1);
        var (valid, own) = (new SiloRegistration("dc1", null, "127.0.0.1:9"), store[4].Buckets);
        (SiloRegistration, string)[] cases =
        [
            (valid with { Datacenter = "dc2" }, "seed belongs to datacenter dc1"),
            (valid with { Store = new StoreId(7) }, "folder belongs to store"),
            (valid with { Name = "dc4" }, "already has a silo dc4"),
            (valid with { Name = "DC4" }, "belongs to another silo"),
            (valid with { Name = "dc2" }, "belongs to datacenter dc2"),
            (valid with { Name = "a b" }, "is not valid"),
            (valid with { Address = "nowhere" }, "HOST:PORT"),
            (valid with { Name = "other", Address = "127.0.0.1:4" }, "belongs to silo dc4"),
            (valid with { Name = "dc4", Store = own.StoreId, Incarnation = own.Topology.LocalReplica.Incarnation }, "is a copy"),
        ];
        Assert.All(cases, each => Assert.Contains(each.Item2, Assert.Throws<StoreException>(() => Register(each.Item1)).Message, StringComparison.Ordinal));
        Assert.Equal("dc1-2", Register(valid).Name);
        Assert.Equal("dc1-2", Register(valid).Name);

        SiloAdmission Register(SiloRegistration registration) => store.Run(4, () => store[4].Silos.RegisterAsync(registration, default));
    }

    private static VirtualCluster Grow(int datacenters, int added)
    {
        var options = new SiloOptions { SiloAbsence = TimeSpan.FromSeconds(15), CapacityBytes = 1 << 30 };
        var store = new VirtualCluster(new() { Datacenters = datacenters, Spares = added, BucketCount = 16, Buckets = options });
        for (var i = 0; i < Records; i++)
        {
            Write(store, 1, Keyspace.DefaultName, $"k{i}", $"v{i}");
        }

        store.Numbers.Skip(datacenters).ToList().ForEach(number => store.AddSilo(number, seed: 1));
        store.AwaitBalance();
        return store;
    }

    private static void AssertRecords(VirtualCluster store) =>
        Assert.All(Enumerable.Range(0, Records), i => Assert.Equal($"v{i}", Read(store, store.Running.Last(), Keyspace.DefaultName, $"k{i}")));
}
