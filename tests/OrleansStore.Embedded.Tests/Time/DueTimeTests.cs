using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Storage;

namespace OrleansStore.Embedded.Tests.Time;

[Trait("Category", "Simulation")]
public sealed class DueTimeTests
{
    [Fact]
    public void SoleVoter_StopsBeingDue_AfterItsLastLease_AlthoughItStaysAwake()
    {
        using var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1, Buckets = new() { HibernateAfter = TimeSpan.FromHours(1) } });
        var lease = new LeaseId(7);
        KeyspaceCalls.Commit(store, 1, "default", Transaction.Of(Operation.Grant(lease, TimeSpan.FromMinutes(1))));
        KeyspaceCalls.Commit(store, 1, "default", Transaction.Of(Operation.Delete(lease.Key)));
        Assert.True(IsDue());

        store.RunUntil(() => !IsDue(), TimeSpan.FromSeconds(5));

        bool IsDue() => store[1].Buckets.Storage.ListBuckets().Single().DueTime != DueTime.None;
    }
}
