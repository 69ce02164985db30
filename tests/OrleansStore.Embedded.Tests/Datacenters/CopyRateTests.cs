using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using Xunit.Abstractions;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>How fast buckets move, and what the store says of it.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class CopyRateTests(ITestOutputHelper output)
{
    private const string Orders = "orders";
    private const int Mebibytes = 32;

    [Fact]
    public void Move_KeepsToTheCopyRate_AndItsEstimateIsAboutRight()
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, Buckets = new SiloOptions { CopyBytesPerSecond = 1 << 20 } });
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = 16, Primary = "dc1", Policy = new KeyspacePolicy { Synchronous = ["dc1"], HistoryBytes = 65_536 } });
        AwaitMoves(store, 1);
        for (var i = 0; i < Mebibytes * 8; i++)
        {
            Write(store, 1, Orders, $"k{i}", new string('x', 128 * 1024));
        }

        Put(store, 1, new KeyspaceWish(Orders) { Policy = new KeyspacePolicy { Synchronous = ["dc1", "dc2"] } });
        var half = TimeSpan.FromSeconds(Mebibytes / 2);
        store.World.RunFor(half);
        var estimate = store.Run(1, static (datacenter, _) => datacenter.GetTopologyAsync()).Remaining;
        var rest = TimeOf(store, () => AwaitMoves(store, 1));

        output.WriteLine($"after {half}: {estimate} estimated, {rest} taken");
        Assert.InRange((half + rest).TotalSeconds, Mebibytes - 1, 1.5 * Mebibytes);
        Assert.InRange(Assert.NotNull(estimate), rest / 2, rest * 2);
    }
}
