using System.Reflection;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>A wait for a topology or a level sends at most one round of attempts a second, and ends with the change.</summary>
[Trait("Category", "Simulation")]
public sealed class SilentWaitTests
{
    private const int AttemptsInARound = 2;

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3.5);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);
    private static readonly CommitRequest Put = new(Transaction.Of(Operation.Put(StoreKey.FromText(StaleRouter.KeyAt(1)), new byte[1])), default);

    [Fact]
    public void Request_WaitsForTheTopologyOfASplit()
    {
        using var store = new StaleRouter { IsDeaf = true };
        store.Split();
        var calls = 0;
        store.Intercept = (_, _, send) =>
        {
            calls++;
            return send();
        };
        var write = store.Begin(Put);
        store.Cluster.World.RunFor(Delay);
        Assert.InRange(calls, 1, 4 * AttemptsInARound);

        store.Hear();
        Assert.Equal(WriteStatus.Applied, store.Cluster.Finish(write, Moment).Result.Status);
    }

    [Fact]
    public void NewSilo_DoesNotCallTheStoreOutdated_BeforeItHasStoredTheLevel()
    {
        using var store = new VirtualCluster(new() { Spares = 1 });
        store.AddSilo(4, seed: 3);
        var disk = new TaskCompletionSource();
        store.DiskOf(4).Latency = _ => store.Find(4) is { } silo && silo.Uplink.StoreId != StoreId.None ? new ValueTask(disk.Task) : default;
        store.RunUntil(() => store.Find(4) is { } silo && silo.Uplink.StoreId != StoreId.None);

        var refusal = Assert.Throws<StoreException>(() => store.Execute(4, new AdvanceRevisionsRequest(0)));

        Assert.Equal((ErrorCode.Unavailable, true), (refusal.Code, refusal.IsTransient));
        disk.SetResult();
    }

    [Fact]
    public void TopologyChange_WaitsForTheEndOfAnother()
    {
        using var store = new VirtualCluster();
        IDatacenterUplink uplink = DispatchProxy.Create<IProxiedUplink, CountingUplink>();
        var (counter, time) = ((CountingUplink)uplink, store.ProcessOf(1).Time);
        counter.Target = store[1].Uplink;
        var agreement = new TopologyAgreement(store[1].Buckets, uplink, new FollowedTopology(uplink.Topology, time), time);
        store.Cut(1);
        var first = store.Begin(1, () => store[1].Store.PutKeyspaceAsync(new("first"), default).AsTask());
        store.World.RunFor(Moment);
        var second = store.Begin(1, () => agreement.ChangeAsync(static present => present, default));
        store.World.RunFor(Delay);
        Assert.False(second.IsCompleted, second.Exception?.ToString());
        Assert.InRange(counter.Changes, 2, 8);

        store.Heal(1);
        store.Finish(first);
        Assert.NotNull(store.Finish(second, Moment).FindKeyspace("first"));
    }

    // A proxy may use the internal types of an assembly, such as Signal, only if it implements one of its internal interfaces.
    internal interface IProxiedUplink : IDatacenterUplink, Service.Watches.IWatchedBuckets;

    public class CountingUplink : DispatchProxy
    {
        public object? Target { get; set; }

        public int Changes { get; private set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Changes += targetMethod!.Name == nameof(IDatacenterUplink.ChangeTopologyAsync) ? 1 : 0;
            return targetMethod.Invoke(Target, args);
        }
    }
}
