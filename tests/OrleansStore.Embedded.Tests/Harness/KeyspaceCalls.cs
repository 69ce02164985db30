using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Harness;

/// <summary>What tests of keyspaces and topologies ask of datacenters in virtual time.</summary>
internal static class KeyspaceCalls
{
    public static void AwaitMoves(VirtualCluster store, int through)
    {
        var status = store.Run(through, static (datacenter, _) => datacenter.GetTopologyAsync());
        for (var waited = 0; status.SettledBuckets < status.Buckets; waited++)
        {
            Assert.True(waited < 120, $"{status.SettledBuckets} of {status.Buckets} buckets have moved within two minutes");
            store.World.RunFor(TimeSpan.FromSeconds(1));
            status = store.Run(through, static (datacenter, _) => datacenter.GetTopologyAsync());
        }
    }

    public static TopologyStatus Change(VirtualCluster store, DatacenterChangeKind kind, string name) =>
        store.Run(1, (datacenter, _) => datacenter.ChangeDatacenterAsync(new DatacenterChange(kind, name), CancellationToken.None));

    /// <summary>Makes a change, and repeats it for up to a minute while the store is not ready for it.</summary>
    public static TopologyStatus Change(VirtualCluster store, int through, DatacenterChange change)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return store.Run(through, (datacenter, _) => datacenter.ChangeDatacenterAsync(change, CancellationToken.None));
            }
            catch (StoreException reason) when ((reason.Code == ErrorCode.Unsafe || reason.IsTransient) && attempt < 120)
            {
                store.World.RunFor(TimeSpan.FromMilliseconds(500));
            }
        }
    }

    public static KeyspaceStatus Put(VirtualCluster store, int through, KeyspaceWish wish) =>
        store.Run(through, (datacenter, _) => datacenter.PutKeyspaceAsync(wish, CancellationToken.None));

    public static void Delete(VirtualCluster store, int through, string name) => store.Run(through, async (datacenter, _) =>
    {
        await datacenter.DeleteKeyspaceAsync(name, CancellationToken.None);
        return name;
    });

    public static T In<T>(VirtualCluster store, int through, string keyspace, Func<IStoreService, RequestContext, ValueTask<T>> call) =>
        store.Run(through, async (datacenter, context) => await call(await datacenter.OpenKeyspaceAsync(keyspace, CancellationToken.None), context));

    public static Operation PutOf(string key, string value) => Operation.Put(StoreKey.FromText(key), Encoding.ASCII.GetBytes(value));

    public static WriteResult Commit(VirtualCluster store, int through, string keyspace, Transaction transaction, RequestIdentity id = default) =>
        In(store, through, keyspace, (own, context) => own.WriteAsync(transaction, id, context, CancellationToken.None)).Result;

    public static WriteResult Write(VirtualCluster store, int through, string keyspace, string key, string value)
    {
        var written = Commit(store, through, keyspace, Transaction.Of(PutOf(key, value)));
        Assert.Equal(WriteStatus.Applied, written.Status);
        return written;
    }

    public static TimeSpan TimeOf(VirtualCluster store, Action act)
    {
        var since = store.World.NowTicks;
        act();
        return new TimeSpan(store.World.NowTicks - since);
    }

    public static string? Read(VirtualCluster store, int through, string keyspace, string key, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var read = In(store, through, keyspace, (own, context) => own.ReadAsync(StoreKey.FromText(key), consistency, context, CancellationToken.None));
        Assert.Contains(read.Result.Status, (ReadStatus[])[ReadStatus.Found, ReadStatus.NotFound]);
        return read.Result.Record is { } record ? Encoding.ASCII.GetString(record.Value.Span) : null;
    }

    public static ErrorCode Refuse(Action call) => Assert.Throws<StoreException>(call).Code;
}
