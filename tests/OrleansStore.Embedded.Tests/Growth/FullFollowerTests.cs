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
}
