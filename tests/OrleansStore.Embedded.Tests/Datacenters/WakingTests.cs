using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>What wakes buckets by the thousand does so a few at a time: the links between datacenters need the processors, too.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class WakingTests
{
    private const int Buckets = 1024;

    [Fact]
    public void AllBuckets_AreWokenInTurn_WhenAllDatacentersWereKilled()
    {
        var store = new VirtualCluster(new() { Seed = 9, BucketCount = Buckets });
        store.Run(1, async (datacenter, _) =>
        {
            // All keys of a round at once: four keys for each bucket leave few of them empty.
            await Task.WhenAll(Enumerable.Range(0, 4 * Buckets).Select(async i =>
                await datacenter.WriteAsync(Transaction.Of(Operation.Put(StoreKey.FromText($"key{i}"), Encoding.UTF8.GetBytes("x"))), default,
                    VirtualCluster.Context(TimeSpan.FromSeconds(5)), default)));
            return 0;
        });
        for (var number = 1; number <= 3; number++)
        {
            store.Kill(number, CrashLoss.All);
        }

        for (var number = 1; number <= 3; number++)
        {
            store.Start(number);
        }

        var (most, before) = (0, 0);
        while (store.Find(1) is not { Store.Readiness.IsReady: true })
        {
            store.World.RunFor(TimeSpan.FromMilliseconds(50));
            var now = store.Find(1)?.Buckets.Activity.InMemory ?? 0;
            (most, before) = (Math.Max(most, now - before), now);
        }

        // Each datacenter wakes 128 with a tick, and those of the others with them; two ticks may fall into a step.
        Assert.InRange(before, Buckets / 2, Buckets);
        Assert.InRange(most, 1, Buckets * 3 / 4);
    }
}
