using OrleansStore.Embedded.Testing;

namespace OrleansStore.Files.Tests.Splits;

/// <summary>Splits the keyspaces of a store in virtual time.</summary>
internal static class SplitCalls
{
    public static void OrderSplit(this VirtualCluster store, int buckets, string keyspace = "default") =>
        store.Run(1, () => store[1].Splits.SplitAsync(keyspace, buckets, isDryRun: false, CancellationToken.None));

    public static void Split(this VirtualCluster store, int buckets, string keyspace = "default")
    {
        store.OrderSplit(buckets, keyspace);
        store.RunUntil(() => store.Running.All(number => store[number].Splits.Describe(keyspace).Buckets == buckets));
    }

    /// <summary>Orders the first doubling, and runs until the first datacenter has divided one bucket.</summary>
    public static void BeginSplit(this VirtualCluster store)
    {
        var map = store[1].Buckets.Placement;
        _ = store.Begin(1, () => store[1].Splits.SplitAsync("default", 2 * map.BucketCount.Value, isDryRun: false, CancellationToken.None));
        store.RunUntil(() => map.AllBuckets.Any(bucket => store[1].Buckets.StatusOf(bucket)?.Splits > 0));
    }
}
