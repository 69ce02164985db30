using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class SplitLeaseLinkTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Halves_AreLinked_ForAnOwnedAndForAReferencedLease(bool isOwned)
    {
        using var store = new SplittingStore();
        var (lease, keys) = Attach(store, isOwned);
        store.Order(8);
        store.AwaitCount(8);
        Assert.All(keys, key => Assert.Equal("leased", Read(store.Cluster, 1, SplittingStore.Name, key)));
        Apply(store, Operation.Delete(lease.Key));
        AssertGone(store, keys);
    }

    /// <summary>Puts records into the first bucket, under a lease that is in the same bucket or in the other one.</summary>
    private static (LeaseId Lease, List<string> Keys) Attach(SplittingStore store, bool isOwned)
    {
        var lease = Enumerable.Range(1, 100).Select(static id => new LeaseId(new UInt128(1, (ulong)id))).First(each => IsInParent(each.Key) == isOwned);
        var keys = Enumerable.Range(0, 32).Select(static key => $"leased{key}").Where(key => IsInParent(StoreKey.FromText(key))).ToList();
        Apply(store, Operation.Grant(lease, TimeSpan.FromMinutes(10)), Guard.NotExists(lease.Key));
        keys.ForEach(key => Apply(store, Operation.Put(StoreKey.FromText(key), "leased"u8.ToArray(), owner: lease.Owner)));
        return (lease, keys);

        bool IsInParent(StoreKey key) => store.Map.BucketOf(key.Namespace, key.Bytes.Span) == store.Parent;
    }

    private static void Apply(SplittingStore store, Operation operation, params Guard[] guards) =>
        Assert.Equal(WriteStatus.Applied, Commit(store.Cluster, 1, SplittingStore.Name, new Transaction([.. guards], [operation])).Status);

    private static void AssertGone(SplittingStore store, List<string> keys)
    {
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.All(keys, key => Assert.Null(Read(store.Cluster, 1, SplittingStore.Name, key)));
    }
}
