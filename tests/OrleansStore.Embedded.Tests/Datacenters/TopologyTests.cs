using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Datacenters come and go while the store runs, in virtual time.</summary>
[Trait("Category", "Integration"), Trait("Category", "Slow")]
public sealed class TopologyTests
{
    private const int Keys = 60;

    // The new datacenter cannot be an acceptor before it has joined, so the draining one has to stay one.
    [Fact]
    public void OnlyDatacenter_CanBeReplaced()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 2, Spares = 1 });
        Write(store, 1, "before");

        store.Join(2, Change(store, 1, DatacenterChangeKind.Add, 2, insteadOf: 1).Join!);
        store.AwaitReady();
        KeyspaceCalls.Change(store, 2, new DatacenterChange(DatacenterChangeKind.Remove, "dc1"));
        store.Kill(1);

        Read(store, 2, "before");
        Put(store, 2, new KeyspaceWish("later") { Buckets = 1 });
    }

    [Fact]
    public void Store_KeepsEveryWrite_WhenAllItsFoundersAreReplaced()
    {
        using var store = new VirtualCluster(new() { BucketCount = 8, Spares = 3 });
        Write(store, 1, "before");
        foreach (var number in (int[])[4, 5, 6])
        {
            var added = Change(store, 1, DatacenterChangeKind.Add, number);
            store.Join(number, added.Join!);
            store.AwaitReady();
            AwaitMoves(store, 1);
        }

        Write(store, 5, "between");
        foreach (var number in (int[])[1, 2, 3])
        {
            Change(store, 4, DatacenterChangeKind.Drain, number);
            AwaitMoves(store, 4);
            var left = Change(store, 4, DatacenterChangeKind.Remove, number);
            Assert.DoesNotContain(left.Datacenters, datacenter => datacenter.Name == $"dc{number}");
            store.Stop(number);
        }

        // They start again with what they have, and without the others.
        foreach (var number in (int[])[4, 5, 6])
        {
            store.Kill(number, CrashLoss.All);
            store.Start(number);
        }

        store.AwaitReady();
        foreach (var number in (int[])[4, 5, 6])
        {
            Read(store, number, "before");
            Read(store, number, "between");
        }

        Write(store, 6, "after");
        Read(store, 4, "after");
        store.Stop();
    }

    [Fact]
    public void LostDatacenters_AreReplacedAndRemoved_WhileTheyAreGone()
    {
        using var store = new VirtualCluster(new() { Seed = 3, BucketCount = 8, Spares = 2 });
        Write(store, 1, "before");
        foreach (var (lost, next) in (ReadOnlySpan<(int, int)>)[(1, 4), (2, 5)])
        {
            store.Stop(lost);
            var added = Change(store, 3, DatacenterChangeKind.Add, next, insteadOf: lost);
            Assert.Equal([$"dc{lost}"],
                added.Datacenters.Where(datacenter => datacenter.IsDraining && datacenter.Holds is null).Select(datacenter => datacenter.Name).TakeLast(1));
            store.Join(next, added.Join!);
            store.AwaitReady();

            // The new one takes part in the next choice, and the lost one does not any more.
            store.World.RunFor(TimeSpan.FromSeconds(10));
            AwaitMoves(store, 3);
        }

        // Neither is there to be told that the other one goes.
        Change(store, 3, DatacenterChangeKind.Remove, 1);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        AwaitMoves(store, 3);
        Assert.Equal(["dc3", "dc4", "dc5"], Change(store, 3, DatacenterChangeKind.Remove, 2).Datacenters.Select(datacenter => datacenter.Name));
        Read(store, 4, "before");
        Read(store, 5, "before");

        // Both come back, and were a majority of the founders.
        store.Start(1);
        store.Start(2);
        store.World.RunFor(TimeSpan.FromSeconds(20));
        Write(store, 4, "after");
        foreach (var number in (int[])[1, 2])
        {
            var put = Transaction.Of(Operation.Put(StoreKey.FromText("before/1"), "stale"u8.ToArray()));
            Assert.Equal(ErrorCode.Unavailable, Refuse(() => Commit(store, number, "default", put)));
        }

        Read(store, 3, "before");
    }

    [Fact]
    public void Drain_IsRefused_WhenBucketsWouldHaveFewerReplicas()
    {
        using var store = new VirtualCluster(new() { Seed = 2, BucketCount = 8 });

        var refusal = Assert.Throws<StoreException>(() => Change(store, 1, DatacenterChangeKind.Drain, 3));

        Assert.Equal(ErrorCode.Unsafe, refusal.Code);
        Assert.Equal(1UL, store.Run(1, static (datacenter, _) => datacenter.GetTopologyAsync()).Epoch.Value);
        store.Stop();
    }

    private static TopologyStatus Change(VirtualCluster store, int through, DatacenterChangeKind kind, int number, int? insteadOf = null)
    {
        StoreException? refusal = null;
        var status = store.Run(through, async (datacenter, _) =>
        {
            try
            {
                return await datacenter.ChangeDatacenterAsync(
                    new DatacenterChange(kind, $"dc{number}") { InsteadOf = insteadOf is null ? null : $"dc{insteadOf}" }, CancellationToken.None);
            }
            catch (StoreException reason)
            {
                refusal = reason;
                return null;
            }
        });
        return refusal is null ? status! : throw refusal;
    }

    private static void Write(VirtualCluster store, int through, string phase)
    {
        for (var i = 0; i < Keys; i++)
        {
            var put = Transaction.Of(Operation.Put(StoreKey.FromText($"{phase}/{i}"), Encoding.ASCII.GetBytes($"{phase} {i}")));
            var written = store.Run(through, (datacenter, context) => datacenter.WriteAsync(put, default, context, CancellationToken.None));
            Assert.Equal(WriteStatus.Applied, written.Result.Status);
        }
    }

    private static void Read(VirtualCluster store, int through, string phase)
    {
        for (var i = 0; i < Keys; i++)
        {
            var read = store.Run(through, (datacenter, context) =>
                datacenter.ReadAsync(StoreKey.FromText($"{phase}/{i}"), ReadConsistency.Linearizable, context, CancellationToken.None));
            Assert.Equal($"{phase} {i}", Encoding.ASCII.GetString(read.Result.Record!.Value.Span));
        }
    }
}
