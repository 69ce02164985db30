using System.Runtime.CompilerServices;
using OrleansStore.Consensus;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>A process may open and close stores as long as it likes.</summary>
public sealed class EndedStoreTests
{
    [Fact, Trait("Category", "Simulation")]
    public void EndedStore_LeavesMemory()
    {
        var ended = RunStore();
        for (var i = 0; i < 3 && ended.IsAlive; i++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        Assert.False(ended.IsAlive);
    }

    [Fact, Trait("Category", "Simulation")]
    public void Stop_EndsWhenLeadershipIsHandedOver()
    {
        using var cluster = new VirtualCluster(new() { BucketCount = 1 });
        KeyspaceCalls.Write(cluster, 1, "default", "key", "value");
        var leader = cluster.Numbers.Single(Leads);

        Assert.True(cluster.Run(leader, () => cluster[leader].Buckets.StopAsync(TimeSpan.FromSeconds(5))));

        Assert.False(Leads(leader));

        bool Leads(int number) => cluster[number].Buckets.StatusOf(new BucketId(0)) is { Role: RaftRole.Leader };
    }

    // A method of its own, so that no register refers to the store afterwards.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference RunStore()
    {
        using var cluster = new VirtualCluster();
        KeyspaceCalls.Write(cluster, 1, "default", "key", "value");
        var ended = new WeakReference(cluster[1].Buckets);
        cluster.Stop();
        return ended;
    }
}
