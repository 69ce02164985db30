using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>
/// A disk is copied while its process runs, and restored before the next restore marker. Only the leader knows that writes were acknowledged after the copy.
/// </summary>
[Trait("Category", "Simulation")]
public sealed class LeadersMemoryTests
{
    private static readonly BucketId Bucket = new(0);

    [Fact]
    public void Follower_HasToJoinAnew_WhenItLacksWhatItHadAcknowledgedToItsLeader()
    {
        using var store = new VirtualCluster(new() { Seed = 5, BucketCount = 1 });
        Write(store, 1, "before");
        var leader = store[1].Buckets.StatusOf(Bucket)!.Value.Leader.Datacenter;
        var follower = Enumerable.Range(1, 3).First(number => number != leader);
        var copy = store.DiskOf(follower).Clone();
        Write(store, leader, "after");
        store.World.RunFor(TimeSpan.FromMilliseconds(300));
        store.Kill(follower, CrashLoss.Nothing);
        store.MachineOf(follower).Disk = copy;

        store.Start(follower);
        store.World.RunFor(TimeSpan.FromSeconds(1));

        // A group that sleeps has nobody who could notice.
        Write(store, leader, "later");

        store.World.RunUntil(() => store.Find(follower)?.Completion.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated },
            TimeSpan.FromSeconds(20));
        Assert.Equal("later", Read(store, leader));

        // As its program would: once to find all others, and once more on an empty folder. Only the first start of all named the number of buckets.
        var starts = 0;
        do
        {
            Assert.True(++starts <= 2, "It does not join.");
            store.Kill(follower, CrashLoss.Nothing);
            store.Start(follower, own => own with { BucketCount = null });
            store.World.RunUntil(() => store.Find(follower) is { } datacenter && (datacenter.Completion.IsFaulted || datacenter.Store.NotReadyReason is null),
                TimeSpan.FromSeconds(60));
        }
        while (store[follower].Completion.IsFaulted);

        Assert.Equal(1, store[follower].BucketCount);
        Assert.Equal("later", Read(store, follower));
    }

    private static void Write(VirtualCluster store, int number, string value) => store.Run(
        number, (service, context) =>
            service.WriteAsync(Transaction.Of(Operation.Put(StoreKey.FromText("key"), Encoding.UTF8.GetBytes(value))), default, context, default));

    private static string Read(VirtualCluster store, int number) => Encoding.UTF8.GetString(store.Run(
        number, (service, context) => service.ReadAsync(StoreKey.FromText("key"), ReadConsistency.Linearizable, context, default)).Result.Record!.Value.Span);
}
