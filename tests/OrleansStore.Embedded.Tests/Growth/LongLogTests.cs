using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The tests run alone, because they measure the heap.</summary>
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

    [Fact]
    public void Witness_LeavesItsLogInStorage_WhenItStarts()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1, Buckets = new() { Tables = new() { ChangeBytes = 32 << 20 } } });
        Put(store, 1, new KeyspaceWish(Name) { Buckets = 1, Primary = "dc1", Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        AwaitMoves(store, 1);
        store.Kill(2, CrashLoss.All);
        for (var i = 0; i < 30; i++)
        {
            Write(store, 1, Name, $"key{i}", new string('x', 500_000) + i);
        }

        store.Kill(1, CrashLoss.All);
        store.Kill(3, CrashLoss.All);
        var (peak, operations) = (0L, 0);
        store.Start(3);
        store.DiskOf(3).Latency = _ =>
        {
            peak = operations++ % 4 == 0 ? Math.Max(peak, GC.GetTotalMemory(forceFullCollection: true)) : peak;
            return default;
        };
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(WriteStatus.Unavailable, Commit(store, 3, Name, Transaction.Of(PutOf("a", "1"))).Status);
        Assert.InRange(peak, 1, GC.GetTotalMemory(forceFullCollection: true) + (8 << 20));
        store.DiskOf(3).Latency = static _ => default;

        store.Start(2);
        store.World.RunUntil(() => store.Find(2) is { Store.NotReadyReason: null }, TimeSpan.FromMinutes(1));
        Assert.All(Enumerable.Range(0, 30), i => Assert.EndsWith($"x{i}", Read(store, 2, Name, $"key{i}"), StringComparison.Ordinal));
    }
}
