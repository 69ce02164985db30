using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Every read advances the position of its caller, and no silo makes a caller give up a valid one.</summary>
[Trait("Category", "Simulation")]
public sealed class SessionPositionTests
{
    private const string Default = "default";

    private static readonly StoreKey Key = StoreKey.FromText("order");

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void Scan_AdvancesThePosition(int through, bool counts)
    {
        // As a witness, dc3 gets its pages from another silo.
        using var store = new VirtualCluster();
        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 4, Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        var (seen, other) = (new StorePosition(), new StorePosition());
        var bucket = Write(store, "orders", seen);
        Write(store, "orders", other);

        // The followers apply the write, so that the scan needs no leader.
        store.World.RunFor(TimeSpan.FromSeconds(2));
        var scan = new ScanRequest(NamespaceId.Default, limit: 10);
        var page = KeyspaceCalls.In(
            store, through, "orders", (own, context) => own.ScanAsync(counts ? scan.ToCount() : scan, context with { Seen = seen }, CancellationToken.None));

        Assert.Equal(ReadStatus.Found, page.Status);
        Assert.True(seen.Find(bucket) >= other.Find(bucket), $"{seen.Find(bucket)} after {other.Find(bucket)}");
    }

    [Fact]
    public void EmptySilo_IsUnavailableForAPosition_UntilItHasFoundItsStore()
    {
        using var store = new VirtualCluster();
        var seen = new StorePosition();
        Write(store, Default, seen);
        ReplaceAndIsolate(store);

        var refusal = Assert.Throws<StoreException>(() => store.Finish(BeginRead(store, ReadConsistency.Eventual, seen)));
        Assert.Equal((ErrorCode.Unavailable, true), (refusal.Code, refusal.IsTransient));

        store.Heal(3);
        store.AwaitReady();
        Assert.Equal(ReadStatus.Found, store.Finish(BeginRead(store, ReadConsistency.Eventual, seen)));
    }

    [Fact]
    public void Read_ReturnsAPosition_IfTheSiloFindsItsStoreMeanwhile()
    {
        using var store = new VirtualCluster();
        Write(store, Default, new StorePosition());
        ReplaceAndIsolate(store);

        var seen = new StorePosition();
        var read = BeginRead(store, ReadConsistency.Linearizable, seen);
        store.Heal(3);

        Assert.Equal(ReadStatus.Found, store.Finish(read));
        Assert.NotEmpty(seen.ToString());
    }

    private static void ReplaceAndIsolate(VirtualCluster store)
    {
        store.Replace(3);
        store.Cut(3);
        store.RunUntil(() => store.Find(3) is not null);
        Assert.Equal(StoreId.None, store[3].Uplink.StoreId);
    }

    private static Task<ReadStatus> BeginRead(VirtualCluster store, ReadConsistency level, StorePosition seen) => store.Begin(3, async () =>
    {
        var context = VirtualCluster.Context(TimeSpan.FromSeconds(30)) with { Seen = seen };
        return (await store[3].Store.ReadAsync(Key, level, context, CancellationToken.None)).Result.Status;
    });

    private static BucketId Write(VirtualCluster store, string keyspace, StorePosition seen)
    {
        var put = Transaction.Of(Operation.Put(Key, "paid"u8.ToArray()));
        var (bucket, _, result) =
            KeyspaceCalls.In(store, 1, keyspace, (own, context) => own.WriteAsync(put, default, context with { Seen = seen }, CancellationToken.None));
        Assert.Equal(WriteStatus.Applied, result.Status);
        return bucket;
    }
}
