using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class LateKeyspaceTests
{
    [Fact]
    public void Join_Ends_AlthoughAKeyspaceThatWasCreatedMeanwhileIsNeverUsed()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        var (joiner, release) = (VirtualCluster.IdOf(3), new TaskCompletionSource());
        store.Replace(3);
        store.RunUntil(() => store[1].Buckets.Topology.Members.IsJoining(joiner) && store.Find(3) is not null);
        store.DiskOf(3).Latency = operation => operation.Path.Contains("/wal/", StringComparison.Ordinal) ? new ValueTask(release.Task) : default;

        // News about the members wakes all buckets, so the keyspace must come after the last of it.
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.PutKeyspace(new KeyspaceWish("late") { Buckets = 1 });
        Assert.True(store[1].Buckets.Topology.Members.IsJoining(joiner));
        release.SetResult();

        store.RunUntil(() => !store[1].Buckets.Topology.Members.IsJoining(joiner));
    }
}
