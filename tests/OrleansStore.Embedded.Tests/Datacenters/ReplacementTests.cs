using System.Text;
using OrleansStore.Datacenters;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Machines are replaced by empty ones while clients write. What the store answers is all that the operator goes by.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class ReplacementTests
{
    private readonly Dictionary<StoreKey, string> _acknowledged = [];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void EveryDatacenter_IsReplaced_AsSoonAsTheLastOneIsReady(ulong seed)
    {
        using var store = new VirtualCluster(new() { Seed = seed, BucketCount = 8, DiskTime = TimeSpan.FromMilliseconds(3) });
        for (var number = 1; number <= 3; number++)
        {
            ReplaceUnderLoad(
                store, number, () => store.World.RunUntil(() => store.Find(number) is { Store.Readiness.IsReady: true }, TimeSpan.FromSeconds(30)));
        }

        AssertNothingIsLost(store);
    }

    [Fact]
    public void Datacenter_MayBeStopped_OnlyWhileTheOthersHaveEverything()
    {
        using var store = new VirtualCluster(new() { Seed = 4, BucketCount = 8 });
        ReplaceUnderLoad(store, 2, () =>
        {
            var refused = 0;
            while (!store.AdviseStop(1).IsSafe)
            {
                Assert.InRange(++refused, 1, 1000);
                store.World.RunFor(TimeSpan.FromMilliseconds(20));
            }

            Assert.InRange(refused, 1, 1000);
            Assert.True(store[2].Buckets.VotesEverywhere());
        });
        store.AwaitReady();
        store.Kill(3, CrashLoss.Nothing);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(
            [(StopObstacle.Down, "dc3", 8)], store.AdviseStop(1).Obstacles.Select(obstacle => (obstacle.Code, obstacle.Datacenter!, obstacle.Buckets)));
        store.Start(3);
        store.AwaitReady();
        AssertNothingIsLost(store);
    }

    // Whoever stops machines one after the other may ask the next one while the last one still finishes what it does.
    [Fact]
    public void Datacenter_MayNotBeStopped_OnceAnotherOneIsAboutToStop()
    {
        var store = new VirtualCluster(new() { Seed = 8, BucketCount = 8 });
        Write(store, 1, 10);
        Assert.True(store.AdviseStop(1).IsSafe);
        store[2].Store.PrepareToStop();
        Assert.Equal([(StopObstacle.Unknown, "dc2")], store.AdviseStop(1).Obstacles.Select(obstacle => (obstacle.Code, obstacle.Datacenter!)));
        Assert.True(store[2].Store.Readiness.IsReady);
    }

    // Nobody asks for anything: what was written last, and was not known to be committed everywhere, is settled all the same.
    [Fact]
    public void AllDatacenters_AreReadyWithoutAClient_AfterAllWereKilled()
    {
        using var store = new VirtualCluster(new() { Seed = 5, BucketCount = 8 });
        Write(store, 1, 40);
        for (var number = 1; number <= 3; number++)
        {
            store.Kill(number, CrashLoss.All);
        }

        for (var number = 1; number <= 3; number++)
        {
            store.Start(number);
        }

        store.AwaitReady();
        AssertNothingIsLost(store);
    }

    // Where a member that joins is cut off between the decision that it votes and the news of that, its group falls asleep without it. Nobody uses the bucket,
    // and it has no say that could wake the others.
    [Fact]
    public void Replacement_IsReadyWithoutAClient_AfterItsGroupFellAsleepWithoutIt()
    {
        using var store = new VirtualCluster(new() { Seed = 7, BucketCount = 8 });
        store.Replace(3);
        BucketId? decided = null;
        store.World.RunUntil(() => (decided = FindDecided(store)) is not null, TimeSpan.FromSeconds(30));
        SetLinksOf(store, 3, store.Network.Cut);
        store.World.RunUntil(() => !store[1].Buckets.IsAwake(decided!.Value) && !store[2].Buckets.IsAwake(decided.Value), TimeSpan.FromMinutes(1));
        Assert.False(store[3].Buckets.VotesEverywhere());
        SetLinksOf(store, 3, store.Network.Heal);
        store.AwaitReady();
        Assert.True(store[3].Buckets.VotesEverywhere());
    }

    [Fact]
    public void Datacenter_IsNotReady_WhileItReachesNoMajority()
    {
        using var store = new VirtualCluster(new() { Seed = 6, BucketCount = 8 });
        store.Kill(2, CrashLoss.Nothing);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.True(store[1].Store.Readiness.IsReady);
        store.Kill(3, CrashLoss.Nothing);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Contains(store[1].Store.Readiness.Reasons, reason => reason is { Code: ReadinessCodes.NoMajority, IsBlocking: true });
        store.Start(2);
        store.World.RunUntil(() => store[1].Store.Readiness.IsReady && store.Find(2) is { Store.Readiness.IsReady: true }, TimeSpan.FromSeconds(20));
    }

    /// <summary>Finds a bucket whose leader has begun to make the third datacenter a voter, of which that one does not know yet.</summary>
    private static BucketId? FindDecided(VirtualCluster store) => store.Find(3) is not { } joining
        ? null
        : Enumerable.Range(0, 8).Select(number => (BucketId?)new BucketId((uint)number)).FirstOrDefault(bucket =>
            (IsChanging(store[1], bucket!.Value) || IsChanging(store[2], bucket.Value)) && !IsChanging(joining, bucket.Value));

    private static bool IsChanging(StoreDatacenter datacenter, BucketId bucket) => datacenter.Buckets.StatusOf(bucket) is { Config.IsJoint: true };

    private static void SetLinksOf(VirtualCluster store, int number, Action<DatacenterId, DatacenterId> set)
    {
        foreach (var other in Enumerable.Range(1, store.Count).Where(other => other != number))
        {
            set(Identities.Dc(number), Identities.Dc(other));
            set(Identities.Dc(other), Identities.Dc(number));
        }
    }

    private static int After(int number) => (number % 3) + 1;

    private void ReplaceUnderLoad(VirtualCluster store, int number, Action whileJoining)
    {
        Write(store, number, 40);
        var isDone = false;
        var caller = store[After(number)].Store;
        var writing = store.ProcessOf(After(number)).Start(async () =>
        {
            for (var i = 0; !isDone; i++)
            {
                await WriteAsync(caller, $"during-{number}-{i}");
            }
        });
        store.Replace(number);
        whileJoining();
        isDone = true;
        store.World.RunUntil(() => writing.IsCompleted, TimeSpan.FromSeconds(10));
        Assert.True(writing.IsCompletedSuccessfully, $"{writing.Exception}");
    }

    private void Write(VirtualCluster store, int number, int count)
    {
        for (var i = 0; i < count; i++)
        {
            store.Run(number, async (datacenter, _) =>
            {
                await WriteAsync(datacenter, $"before-{number}-{i}");
                return 0;
            });
        }
    }

    private async Task WriteAsync(IStoreService store, string name)
    {
        var key = StoreKey.FromText(name);
        var written = await store.WriteAsync(
            Transaction.Of(Operation.Put(key, Encoding.UTF8.GetBytes(name))), default, VirtualCluster.Context(TimeSpan.FromSeconds(5)), default);
        if (written.Result.Status == WriteStatus.Applied)
        {
            _acknowledged.Add(key, name);
        }
    }

    private void AssertNothingIsLost(VirtualCluster store)
    {
        Assert.InRange(_acknowledged.Count, 40, int.MaxValue);
        for (var number = 1; number <= store.Count; number++)
        {
            foreach (var (key, value) in _acknowledged)
            {
                var read = store.Run(number, (datacenter, context) => datacenter.ReadAsync(key, ReadConsistency.Linearizable, context, default));
                Assert.Equal((ReadStatus.Found, value), (read.Result.Status, Encoding.UTF8.GetString((read.Result.Record?.Value ?? default).Span)));
            }
        }
    }
}
