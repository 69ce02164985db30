using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The test runs alone, because it measures the heap.</summary>
[Collection(nameof(LongLogTests)), CollectionDefinition(nameof(LongLogTests), DisableParallelization = true), Trait("Category", "Simulation")]
public sealed class LongLogTests
{
    private const string Name = "orders";

    [Fact]
    public void Start_ReadsALongLogInPieces_AlsoAfterAChangeOfTheMembers()
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, BucketCount = 1, Buckets = new() { MinSnapshotLogBytes = 1 << 30 } });
        store.PutKeyspace(new KeyspaceWish(Name) { Buckets = 1, Primary = "dc1" });
        Write(store, 1, Name, "first", "1");
        Put(store, 1, new KeyspaceWish(Name) { Policy = new KeyspacePolicy { Synchronous = ["dc1"] } });
        AwaitMoves(store, 1);
        for (var i = 0; i < 48; i++)
        {
            Write(store, 1, Name, $"key{i % 3}", new string('x', 1_000_000) + i);
        }

        store.Stop();
        var (before, peak, reads) = (GC.GetTotalMemory(forceFullCollection: true), 0L, 0);
        store.Start(1, static settings => settings with { Buckets = new() { Tables = new() { ChangeBytes = 128 << 20 } } });
        store.DiskOf(1).Latency = operation =>
        {
            var readsEntries = operation.Kind == DiskOperationKind.Read && operation.Path.EndsWith(".wal", StringComparison.Ordinal) && reads++ % 4 == 0;
            peak = readsEntries ? Math.Max(peak, GC.GetTotalMemory(forceFullCollection: true)) : peak;
            return default;
        };
        store.Start(2);
        store.AwaitReady();

        Assert.Equal("1", Read(store, 1, Name, "first"));
        Assert.EndsWith("x47", Read(store, 1, Name, "key2"), StringComparison.Ordinal);
        Assert.InRange(peak, 1, before + (24 << 20));
        store.Stop(2);
        Write(store, 1, Name, "alone", "1");
    }
}
