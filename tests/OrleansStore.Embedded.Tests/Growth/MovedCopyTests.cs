using OrleansStore.Consensus;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Silos;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>No move and no split drops a copy before its replacement exists.</summary>
[Trait("Category", "Simulation")]
public sealed class MovedCopyTests
{
    private static readonly TimeSpan While = TimeSpan.FromSeconds(15);

    // A copy that has been cut off does not know that the child exists, so it would accept the snapshot.
    [Fact]
    public void LeavingCopy_GetsNoDividedParent_UntilItsDatacenterHasTheChild()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1"], Asynchronous = ["dc3"] }, spares: 1);
        var (leader, leaving) = (store.Cluster[1].Buckets, store.Cluster[3].Buckets.Topology.LocalReplica);
        store.Cluster.AddSilo(4, seed: 3);
        store.Cluster.AwaitBalance();
        store.Cluster.ChangeSilo(3, SiloChangeKind.Drain);
        store.Cluster.AwaitBalance();
        store.Cluster.Kill(4);
        store.HoldSnapshots(store.Child with { Number = 3 }, 1);
        store.Order(4);

        store.Cluster.RunUntil(() => leader.Topology.Children.Exists(store.Child) && leader.StatusOf(store.Parent) is { Splits: 1 });
        Assert.False(AllowsSnapshot());

        store.Cluster.Start(4);
        store.Cluster.World.RunFor(While);
        Assert.True(AllowsSnapshot() && store.Map.IsSplitting(store.Parent));

        bool AllowsSnapshot() => store.Cluster.Run(1, () =>
        {
            var answer = new TaskCompletionSource<bool>();
            leader.HostOf(store.Parent)!.Post(
                new HostInput.Visit(replica => answer.SetResult(leader.Topology.Children.AllowsSnapshot(leader.Placement, store.Parent, replica!, leaving))));
            return answer.Task;
        });
    }

    [Fact]
    public void EachDatacenter_KeepsOneVoter_WhileMovesOverlap()
    {
        using var store = new SplittingStore(datacenters: 2, policy: new() { Synchronous = ["dc1", "dc2"] }, spares: 2);
        var (first, second) = (BeginMove(store, from: 1, to: 3), BeginMove(store, from: 2, to: 4));
        store.Cluster.World.RunFor(While);
        first();
        store.Cluster.World.RunFor(While);
        Assert.Equal([2, 3], store.StatusOf(3, store.Parent)!.Value.Config.Voters.Select(static voter => (int)voter.Datacenter).Order());

        second();
        store.Cluster.AwaitBalance();
        store.AssertAll("old");
    }

    [Fact]
    public void AsynchronousCopy_FollowsTheLog_UntilItsReplacementHasTheRecords()
    {
        using var store = new SplittingStore(datacenters: 2, policy: new() { Synchronous = ["dc1"], Asynchronous = ["dc2"] }, spares: 1);
        store.Cluster.World.RunFor(While);
        AwaitCopy(store);
        var finish = BeginMove(store, from: 2, to: 3);
        store.Cluster.World.RunFor(While);
        store.WriteAll("longer");
        AwaitCopy(store);

        finish();
        store.Cluster.RunUntil(() => store.StatusOf(2, store.Parent) is { IsHollow: true });
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(8, 6)]
    public void AsynchronousCopy_KeepsItsUndividedRecords_UntilItHasEveryDescendant(int buckets, uint last)
    {
        using var store = new SplittingStore(usesTables: false, policy: new() { Synchronous = ["dc1"], Asynchronous = ["dc2"] });
        store.Cluster.World.RunFor(While);
        AwaitCopy(store);
        store.Cluster.Stop(2);
        "abcde".ToList().ForEach(letter => store.WriteAll(new string(letter, 1_000)));
        store.Order(buckets);
        store.AwaitCount(buckets);

        store.Cluster.Start(2);
        var held = store.HoldSnapshots(store.Parent with { Number = last }, 2);
        store.Cluster.World.RunFor(While);
        Assert.Equal(0, store.StatusOf(2, store.Parent)!.Value.Splits);

        held.SetResult();
        AwaitCopy(store);
    }

    [Fact]
    public void UnloadedCopy_KeepsItsUndividedRecords_UntilItsReplacementHasTheChild()
    {
        using var store = new SplittingStore(policy: new() { Synchronous = ["dc1"], Asynchronous = ["dc2"] });
        store.Cluster.World.RunFor(While);
        AwaitCopy(store);
        store.Cluster.Execute(2, new BucketSnapshotRequest(store.Parent.Number), SplittingStore.Name);
        store.Cluster.Stop(2);
        store.Order(4);
        store.AwaitCount(4);
        var held = store.HoldSnapshots(store.Child, 3);
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1"], Asynchronous = ["dc3"] } }));
        store.Cluster.World.RunFor(While);

        var load = new TaskCompletionSource();
        store.Cluster.Start(2);
        store.Cluster.DiskOf(2).Latency = operation =>
            store.Cluster.Running.Contains(2) && operation.Path.EndsWith(".snap", StringComparison.Ordinal) ? new ValueTask(load.Task) : default;
        store.Cluster.World.RunFor(While);
        Assert.Null(store.StatusOf(2, store.Parent));
        Assert.False(store.Cluster[2].Buckets.Topology.HasDeparted(store.Parent));

        load.SetResult();
        store.Cluster.World.RunFor(While);
        Assert.True(HasRecords());

        held.SetResult();
        store.Cluster.RunUntil(() => !HasRecords());

        bool HasRecords() => store.Cluster[2].Buckets.Storage.Snapshots.Newest(store.Parent)!.Revision > Revision.None;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Replica_FreesItsRecords_IfItHasMissedItsRemovalAfterASnapshot(bool usesTables)
    {
        using var store = new SplittingStore(usesTables: usesTables);
        store.Cluster.World.RunFor(While);
        store.Cluster.Execute(3, new BucketSnapshotRequest(store.Parent.Number), SplittingStore.Name);
        store.Cluster.Kill(3);
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } }));
        store.Cluster.World.RunFor(While);

        store.Cluster.Start(3);
        store.Cluster.World.RunFor(While);

        var storage = store.Cluster[3].Buckets.Storage;
        Assert.Equal((Revision.None, 0), (storage.Snapshots.Newest(store.Parent)!.Revision, storage.Tables!.BytesOf(store.Parent)));
    }

    [Fact]
    public void Replica_FreesItsRecords_IfItsBucketLeavesWhileItSavesASnapshot()
    {
        using var store = new SplittingStore();
        var held = store.HoldSnapshots(store.Parent, 3);
        store.WriteAll(new string('a', 1_000));
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } }));
        store.Cluster.World.RunFor(While);

        held.SetResult();
        store.Cluster.World.RunFor(2 * While);

        Assert.Equal(Revision.None, store.Cluster[3].Buckets.Storage.Snapshots.Newest(store.Parent)!.Revision);
    }

    [Fact]
    public void Replica_FreesItsRecords_IfItsFirstAttemptFails()
    {
        using var store = new SplittingStore();
        store.Cluster.World.RunFor(While);
        store.Cluster.DiskOf(3).LacksRoom = static operation => operation.Kind == DiskOperationKind.Create && operation.Path.Contains(".snap.");
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } }));
        store.Cluster.World.RunFor(While);

        store.Cluster.DiskOf(3).LacksRoom = null;
        store.Cluster.World.RunFor(2 * While);

        Assert.Equal(Revision.None, store.Cluster[3].Buckets.Storage.Snapshots.Newest(store.Parent)!.Revision);
    }

    [Fact]
    public void Replica_FreesASnapshot_ThatItHasStoredButNotInstalled()
    {
        using var store = new SplittingStore(datacenters: 2, usesTables: false, new() { Synchronous = ["dc1"] });
        var (disk, snapshots) = (store.Cluster.DiskOf(2), store.Cluster[2].Buckets.Storage.Snapshots);
        store.WriteAll(new string('a', 1_000));
        var load = new TaskCompletionSource();
        disk.Latency = operation => operation.Path.EndsWith(".snap", StringComparison.Ordinal) ? new ValueTask(load.Task) : default;
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } }));
        store.Cluster.RunUntil(() => snapshots.Newest(store.Parent)?.Revision > Revision.None);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(1));
        store.Cluster.Cut(1);
        disk.Latency = null;

        // After a real move, the replica stays loaded only if it has fallen asleep.
        store.Cluster[2].Buckets.HostOf(store.Parent)!.Post(new HostInput.Vacate(store.StatusOf(1, store.Parent)!.Value.Commit));

        store.Cluster.RunUntil(() => snapshots.Newest(store.Parent)!.Revision == Revision.None, While);
    }

    // A silo that replays a split stores the child's first snapshot in this way. The one in transit may be from after the next split.
    [Fact]
    public void SnapshotInTransit_DoesNotReplaceRecords_ThatHaveAppearedSinceItsOffer()
    {
        using var store = new SplittingStore(datacenters: 2, usesTables: false, new() { Synchronous = ["dc1"] });
        var (snapshots, write) = (store.Cluster[2].Buckets.Storage.Snapshots, new TaskCompletionSource());
        store.Cluster.DiskOf(2).Latency = operation =>
            operation.Kind == DiskOperationKind.Write && operation.Path.EndsWith(".part", StringComparison.Ordinal) ? new ValueTask(write.Task) : default;
        store.WriteAll(new string('a', 1_000));
        store.Cluster.Execute(1, new PutKeyspaceRequest(new(SplittingStore.Name) { Policy = new() { Synchronous = ["dc1", "dc2"] } }));
        store.Cluster.RunUntil(() => store.Cluster.DiskOf(2).Files().Count(static file => file.Path.EndsWith(".part", StringComparison.Ordinal)) == 2);
        store.Cluster.World.RunFor(TimeSpan.FromMilliseconds(200));
        store.Cluster.Cut(1);
        var local = store.Cluster.Run(2, async () =>
        {
            var position = new SnapshotMetadata(new LogIndex(1), new Term(1), store.StatusOf(1, store.Parent)!.Value.Config);
            await using var writer = await snapshots.CreateAsync(store.Parent, new Revision(1), position, default);
            return await writer.CommitAsync();
        });

        write.SetResult();

        store.Cluster.RunUntil(() => snapshots.Newest(store.Parent with { Number = 1 }) is not null);
        store.Cluster.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(local, snapshots.Newest(store.Parent));
    }

    [Fact]
    public void Leader_FreesItsRecords_IfItHasSleptThroughItsRemoval()
    {
        using var store = new SplittingStore();
        store.Cluster.World.RunFor(While);
        store.Cluster.Cut(1);
        store.Cluster.World.RunFor(While);
        store.Cluster.Execute(2, new PutKeyspaceRequest(new(SplittingStore.Name) { Primary = "dc2", Policy = new() { Synchronous = ["dc2", "dc3"] } }));
        store.Cluster.World.RunFor(While);

        store.Cluster.Heal(1);
        store.Cluster.World.RunFor(While);

        Assert.Equal(Revision.None, store.Cluster[1].Buckets.Storage.Snapshots.Newest(store.Parent)!.Revision);
    }

    private static void AwaitCopy(SplittingStore store) =>
        store.Cluster.RunUntil(() => store.StatusOf(2, store.Parent)?.Applied == store.StatusOf(1, store.Parent)!.Value.Applied);

    /// <summary>Drains a silo into a new one, which cannot store the first bucket until the result is called.</summary>
    private static Action BeginMove(SplittingStore store, int from, int to)
    {
        store.Cluster.AddSilo(to, seed: from);
        var held = store.HoldSnapshots(store.Parent, to);
        store.Cluster.AwaitReady();
        store.Cluster.ChangeSilo(from, SiloChangeKind.Drain);
        return held.SetResult;
    }
}
