using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

[Trait("Category", "Simulation")]
public sealed class SplitReplicaTests
{
    private static readonly TimeSpan While = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(3, true, false)]
    [InlineData(3, false, true)]
    public void Keyspace_DoublesTwice_AndKeepsItsRecordsOverARestart(int datacenters, bool usesTables, bool hasWitness)
    {
        using var store = new SplittingStore(datacenters, usesTables, hasWitness ? new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } : null);
        Assert.Equal(8, store.Order(8).WantedBuckets);
        store.AwaitCount(8);
        store.AssertAll("old");
        store.WriteAll("new");
        store.Cluster.Numbers.ToList().ForEach(number => store.Cluster.Kill(number));
        store.Cluster.Numbers.ToList().ForEach(number => store.Cluster.Start(number));
        store.Cluster.AwaitReady();
        store.AssertAll("new");
    }

    [Fact]
    public void Child_IsSavedBeforeTheParentAppliesTheSplit()
    {
        using var store = new SplittingStore(datacenters: 1);
        store.HoldSnapshots(store.Child, 1);
        store.Order(4);
        store.Cluster.World.RunFor(While);
        Assert.True(store.StatusOf(1, store.Parent) is { Splits: 0 } status && status.Commit > status.Applied);

        Crash(store, 1);
        store.AwaitCount(4);
        store.AssertAll("old");
    }

    [Fact]
    public void Child_IsNeverOverwritten_WhenTheParentReplaysTheSplit()
    {
        using var store = new SplittingStore(datacenters: 1, usesTables: false);
        store.HoldSnapshots(store.Parent, 1);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        store.WriteAll("new");

        // A replay that saved the child again would never end.
        store.Cluster.Kill(1);
        store.Cluster.Start(1);
        store.HoldSnapshots(store.Child, 1);
        store.Cluster.AwaitReady();
        store.AssertAll("new");
        Crash(store, 1);
        store.AssertAll("new");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Voter_ThatMissedTheSplit_HasTheChildBeforeASnapshotOfTheParent(bool usesTables)
    {
        using var store = new SplittingStore(usesTables: usesTables);
        store.HoldSnapshots(store.Child, 3);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        store.Cluster.Kill(3);
        var missed = store.StatusOf(1, store.Parent)!.Value.LastIndex.Next;
        "abcde".ToList().ForEach(letter => store.WriteAll(new string(letter, 1_000)));
        store.WriteAll("new");
        Assert.True(store.Cluster[1].Buckets.Storage.ListBuckets().Single(each => each.Bucket == store.Parent).CompactedTo.Index >= missed);

        store.Cluster.Start(3);
        var held = store.HoldSnapshots(store.Child, 3);
        store.Cluster.World.RunFor(While);
        Assert.Equal(0, store.StatusOf(3, store.Parent)!.Value.Splits);
        held.SetResult();
        store.AwaitCount(4);
        store.Cluster.Kill(1);
        store.AssertAll("new");
    }

    [Fact]
    public void LeavingVoter_GetsASnapshotOfTheParent_AfterTheChildHasMovedAway()
    {
        using var store = new SplittingStore(datacenters: 4, policy: new() { Synchronous = ["dc1", "dc2", "dc3"] });
        store.HoldSnapshots(store.Child, 3);
        store.HoldSnapshots(store.Parent, 4);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        store.Cluster.Kill(3);
        "abcde".ToList().ForEach(letter => store.WriteAll(new string(letter, 1_000)));
        Put(store.Cluster, 1, new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2", "dc4"] } });
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Child)!.Value.Config.Members.All(static member => member.Datacenter != 3));

        store.Cluster.Start(3);
        store.HoldSnapshots(store.Child, 3);

        store.Cluster.RunUntil(() => store.Cluster.Find(3)?.Buckets.StatusOf(store.Parent)?.Splits == 1);
    }

    [Fact]
    public void Voter_WithAnEmptyChild_ElectsTheOneThatHasIt()
    {
        using var store = new SplittingStore();
        store.HoldSnapshots(store.Child, 3);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        store.Cluster.Kill(3);
        store.WriteAll(new string('x', 500));
        store.WriteAll("new");
        store.Cluster.Kill(1);

        store.Cluster.Start(3);
        store.AssertAll("new");
    }

    [Fact]
    public void LeavingVoter_ThatNeverStoredTheChild_ElectsTheOneThatHasIt()
    {
        using var store = new SplittingStore(datacenters: 4, policy: new() { Synchronous = ["dc1", "dc2", "dc3"] });
        store.HoldSnapshots(store.Child, 4);
        var beforeSplit = store.StatusOf(1, store.Parent)!.Value.LastIndex;
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)!.Value.LastIndex > beforeSplit);
        store.Cluster.Kill(3);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        "abcde".ToList().ForEach(letter => store.WriteAll(new string(letter, 1_000)));
        store.WriteAll("new");
        Put(store.Cluster, 1, new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2", "dc4"] } });
        store.Cluster.World.RunFor(While);
        store.Cluster.Kill(1);
        store.Cluster.Kill(2);

        store.Cluster.Start(3);
        store.Cluster.Start(2);
        store.Cluster.RunUntil(() => store.Cluster.Find(3)?.Buckets.Placement is { } map && map.Contains(store.Child) && !map.IsHeldBy(store.Child, new(3)));

        store.AssertAll("new");
    }

    [Fact]
    public void Read_IsRefused_WhenItHasWaitedAcrossTheSplit()
    {
        using var store = new SplittingStore(usesTables: false);
        var (held, follower) = (store.HoldSnapshots(store.Child, 3), store.Cluster[3].Buckets);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        var split = store.StatusOf(1, store.Parent)!.Value.Applied;
        store.Cluster.RunUntil(() => store.StatusOf(3, store.Parent)!.Value.Commit >= split);

        var request = new ReadRequest(StoreKey.FromText("key0"), ReadConsistency.Eventual, follower.Now + While) { After = split };
        var read = store.Cluster.Begin(3, () => follower.CallAsync(follower.Local, store.Parent, request, VirtualCluster.Context(While), default).AsTask());
        store.Cluster.World.RunFor(TimeSpan.FromMilliseconds(1));
        Assert.False(read.IsCompleted);
        held.SetResult();

        Assert.True(store.Cluster.Finish(read).Reply is { Read.Status: ReadStatus.NotLeader, LaterSplits: 1 });
    }

    [Fact]
    public void Parent_MovesOnlyAfterAMajorityHasTheChild()
    {
        using var store = new SplittingStore(datacenters: 4, policy: new() { Synchronous = ["dc1", "dc2", "dc3"] });
        var held = store.HoldSnapshots(store.Child, 2, 3);
        store.Order(4);
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent)?.Splits == 1);
        Put(store.Cluster, 1, new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2", "dc4"] } });
        store.Cluster.World.RunFor(While);
        Assert.Equal([1, 2, 3], store.StatusOf(1, store.Parent)!.Value.Config.Members.Select(static member => (int)member.Datacenter).Order());

        held.SetResult();
        store.AwaitCount(4);
        store.Cluster.Kill(1);
        store.AssertAll("old");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void History_IsKeptAtMostTwice_HoweverOftenTheKeyspaceDoubles(bool usesTables)
    {
        using var store = new SplittingStore(datacenters: 1, usesTables);
        store.WriteAll(new string('x', 20_000));
        var before = CountHistory();
        store.Order(32);
        store.AwaitCount(32);
        Assert.InRange(CountHistory(), before, 2.1 * before);

        Crash(store, 1);
        store.AssertAll(new string('x', 20_000));

        long CountHistory() => store.Map.Buckets.Sum(bucket => store.Cluster[1].Buckets.ViewOf(bucket)!.Totals.EventBytes);
    }

    // The bucket has inherited its events in the first doubling. The crash makes dc3 divide it without prepared halves.
    [Fact]
    public void UnpreparedReplica_DropsTheSameInheritedEvents_AsThePreparedOnes()
    {
        using var store = new SplittingStore();
        store.WriteAll(new string('x', 20_000));
        store.Order(4);
        store.AwaitCount(4);
        store.HoldSnapshots(store.Child with { Number = 6 }, 3);
        var before = HistoryBytesAt(1);
        store.Order(8);
        store.Cluster.RunUntil(() => store.StatusOf(3, store.Child) is { ApplyWaitsFor: "split" });

        Crash(store, 3);

        store.AwaitCount(8);
        store.AssertAll(new string('x', 20_000));
        Assert.InRange(HistoryBytesAt(1), 1, before - 20_000);
        Assert.Equal(HistoryBytesAt(1), HistoryBytesAt(3));

        long HistoryBytesAt(int number) => store.Cluster[number].Buckets.ViewOf(store.Child)!.Totals.EventBytes;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Keyspace_LeavesNoTable_WhenItIsDeletedDuringASave(bool isOfAChild)
    {
        using var store = new SplittingStore(datacenters: 1);
        var (held, folder) = (new TaskCompletionSource(), $"snapshots/{store.Parent.Keyspace}-");
        var (saved, isHeld) = ($"{folder}{(isOfAChild ? store.Child : store.Parent).Number}", false);
        store.Cluster.DiskOf(1).Latency =
            operation => !isHeld && (isHeld = operation.Path.Contains(saved, StringComparison.Ordinal)) ? new ValueTask(held.Task) : default;
        store.WriteAll(new string('x', 500));
        store.Order(isOfAChild ? 4 : 2);
        store.Cluster.RunUntil(() => isHeld);

        Delete(store.Cluster, 1, SplittingStore.Name);
        store.Cluster.World.RunFor(While);
        held.SetResult();
        store.Cluster.World.RunFor(3 * While);
        Assert.DoesNotContain(store.Cluster.DiskOf(1).Files(), file => file.Path.Contains(folder, StringComparison.Ordinal));
    }

    [Fact]
    public void DeletedKeyspace_KeepsItsSnapshots_UntilItsLogIsErased()
    {
        using var store = new SplittingStore(usesTables: false);
        var (disk, log) = (store.Cluster.DiskOf(3), new TaskCompletionSource());
        store.WriteAll(new string('x', 500));
        var save = store.HoldSnapshots(store.Parent, 3);
        store.WriteAll(new string('y', 5_000));
        disk.Latency = operation => operation.Path.EndsWith(".wal", StringComparison.Ordinal) ? new ValueTask(log.Task) : default;

        Delete(store.Cluster, 1, SplittingStore.Name);
        save.SetResult();
        store.Cluster.World.RunFor(While);
        Assert.NotNull(store.Cluster[3].Buckets.Storage.Snapshots.Newest(store.Parent));

        log.SetResult();
        store.Cluster.RunUntil(() => store.Cluster[3].Buckets.Storage.Snapshots.Newest(store.Parent) is null);
    }

    [Fact]
    public void DeletedKeyspace_EndsATransferInOrder_DuringAWrite()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1", "dc2"] });
        var write = new TaskCompletionSource();
        store.Cluster.DiskOf(3).Latency = operation =>
            operation.Kind == DiskOperationKind.Write && operation.Path.Contains(".snap", StringComparison.Ordinal) ? new ValueTask(write.Task) : default;
        Put(store.Cluster, 1, new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2", "dc3"] } });
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(3));

        Delete(store.Cluster, 1, SplittingStore.Name);
        store.Cluster.World.RunFor(While);
        write.SetResult();
        store.Cluster.World.RunFor(While);

        Assert.Null(store.Cluster.LogOf(3).WorkerDefect);
    }

    [Fact]
    public void SoleVoter_ReportsTheEndOfItsMove_WithoutAnotherInput()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1", "dc2"] });
        store.Cluster.World.RunFor(While);

        Put(store.Cluster, 1, new KeyspaceWish(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1"] } });
        store.Cluster.RunUntil(() => store.StatusOf(1, store.Parent) is { Config: { IsJoint: false, Voters.Length: 1 } });
        store.Cluster.World.RunFor(TimeSpan.FromMilliseconds(200));

        Assert.False(store.StatusOf(1, store.Parent)!.Value.IsChangingMembers);
    }

    private static void Crash(SplittingStore store, int number)
    {
        store.Cluster.Kill(number);
        store.Cluster.Start(number);
        store.Cluster.AwaitReady();
    }
}
