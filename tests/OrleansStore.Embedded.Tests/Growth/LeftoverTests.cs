using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;
using OrleansStore.Storage.Tables;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The tables of a bucket that has left a silo are deleted, also if something fails or is under way at that moment.</summary>
[Trait("Category", "Simulation")]
public sealed class LeftoverTests
{
    // The log refuses even the entries of a move below 128 KiB.
    [Theory, InlineData(8L << 30), InlineData(100_000)]
    public void MovedBucket_DropsItsTables_IfTheFirstAttemptsFail(long freeBytes)
    {
        using var store = new SplittingStore(spares: 1);
        var (cluster, disk) = (store.Cluster, store.Cluster.DiskOf(3));
        cluster.RunUntil(() => HasTables(disk));
        disk.Fails = static operation => operation.Kind == DiskOperationKind.Write && operation.Path.Contains(".snap.", StringComparison.Ordinal);
        cluster.AddSilo(4, seed: 3);
        cluster.AwaitReady();
        cluster.ChangeSilo(3, SiloChangeKind.Drain);
        cluster.RunUntil(() => store.StatusOf(3, store.Parent) is { IsHollow: true } && !cluster[3].Buckets.IsAwake(store.Parent));

        store.LeaveFree(3, freeBytes);
        disk.Fails = null;

        cluster.RunUntil(() => !HasTables(disk));
    }

    [Fact]
    public void Transfer_Ends_WhenItsKeyspaceIsDeleted()
    {
        using var store = new SplittingStore(spares: 1);
        var cluster = store.Cluster;
        Enumerable.Range(0, 12).ToList().ForEach(i => Write(cluster, 1, SplittingStore.Name, $"large{i}", new string('x', 500_000)));
        cluster.AddSilo(4, seed: 3);
        cluster.AwaitReady();
        cluster.Network.Congest(VirtualCluster.IdOf(4), bytesPerSecond: 1 << 18);
        cluster.ChangeSilo(3, SiloChangeKind.Drain);
        cluster.RunUntil(IsReceiving);

        cluster.Network.CutBulk(VirtualCluster.IdOf(1), VirtualCluster.IdOf(4));
        cluster.Execute(1, new DeleteKeyspaceRequest(SplittingStore.Name, abandons: true));
        cluster.RunUntil(() => !IsReceiving());
        cluster.Heal(4);

        cluster.RunUntil(() => !((TableStore)cluster[1].Buckets.Storage.Tables!).Catalog.ListPinned().Any(each => each.Keyspace == store.Parent.Keyspace));

        bool IsReceiving() => cluster.DiskOf(4).Files().Any(static file => file.Bytes > 0 && file.Path.EndsWith(".part", StringComparison.Ordinal));
    }

    private static bool HasTables(MemoryDisk disk) => disk.Files().Any(static file => file.Path.EndsWith(".table", StringComparison.Ordinal));
}
