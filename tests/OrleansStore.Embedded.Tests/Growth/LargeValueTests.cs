using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class LargeValueTests
{
    private const int Keys = 10;
    private const int Puts = 200;
    private const int ValueBytes = 500_000;

    [Fact]
    public void HotKeys_MoveToTables_WhichWriteEachValueOnce()
    {
        // This flushes after 4 MiB of log. The changes would fit into memory.
        using var store = new VirtualCluster(new() { Datacenters = 1, Buckets = new() { MinSnapshotLogBytes = 64 << 10 } });
        Put(store, 1, new KeyspaceWish("orders") { Policy = new() { Compression = false } });
        for (var number = 0; number < Puts; number++)
        {
            Write(store, 1, "orders", $"key-{number % Keys}", ValueOf(number));
        }

        var tables = store[1].Buckets.Storage.Tables!;
        store.RunUntil(() => tables.Statistics is { PendingMerges: 0, Tables: > 0 });
        Assert.InRange(tables.Statistics.WrittenBytes, 0.9 * Puts * ValueBytes, 1.1 * Puts * ValueBytes);

        store.Restart(1);
        store.AwaitReady();
        Assert.All(Enumerable.Range(Puts - Keys, Keys), number => Assert.Equal(ValueOf(number), Read(store, 1, "orders", $"key-{number % Keys}")));
    }

    private static string ValueOf(int number) => $"{number}".PadRight(ValueBytes);
}
