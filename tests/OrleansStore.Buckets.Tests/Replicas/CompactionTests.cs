using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>When a replica takes a snapshot, and when its log leaves the disk and the memory.</summary>
[Trait("Category", "Unit")]
public sealed class CompactionTests
{
    [Fact]
    public void Snapshot_IsTakenAndTheLogShortened_AndAFollowerFarBehindGetsIt()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 3_000, TrailingLogBytes = 500 });
        group.Elect(1);
        group[3].IsCut = true;
        for (var i = 0; i < 200; i++)
        {
            group.Write(1, Transaction.Of(Put($"key-{i % 20}", $"value-{i}")));
        }

        Assert.True(group[1].SnapshotsTaken > 1);
        Assert.Contains(group[1].Writes, write => write.CompactedTo is not null);

        group[3].IsCut = false;
        group.Tick(20);
        Assert.Contains(group[3].Writes, write => write.InstalledSnapshot is not null);
        Assert.Equal(group[1].Replica.Status.Applied, group[3].Replica.Status.Applied);
        Assert.Equal(
            StateHash.Compute(group[1].Replica.State.TakeView()), StateHash.Compute(group[3].Replica.State.TakeView()));
    }

    [Fact]
    public void Snapshots_BecomeRarer_AsTheHistoryThatTheyRewriteGrows()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 3_000 });
        group.Elect(1);
        for (var i = 0; i < 300; i++)
        {
            group.Write(1, Transaction.Of(Put("key", new string('v', 1_000))));
        }

        // The minimum interval alone would give 100.
        Assert.InRange(group[1].SnapshotsTaken, 5, 20);
    }

    [Fact]
    public void Member_IsNotCaughtUp_WhileItNeedsASnapshotForAFewLargeEntries()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 3_000, TrailingLogBytes = 100 });
        group.Elect(1);
        group[3].IsCut = true;
        for (var i = 0; i < 10; i++)
        {
            group.Write(1, Transaction.Of(Put("key", new string('v', 3_000))));
        }

        Assert.False(group[1].Replica.IsCaughtUp(new ReplicaId(3)));

        group[3].IsCut = false;
        group.Tick(20);
        Assert.True(group[1].Replica.IsCaughtUp(new ReplicaId(3)));
    }

    // Over a long line a bucket that is written a lot takes snapshots faster than it sends them.
    [Fact]
    public void AFollowerThatGetsASnapshot_NeedsNoOther_ThoughNewerOnesAreTakenMeanwhile()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 3_000, TrailingLogBytes = 100 });
        group.Elect(1);
        group[3].IsCut = true;
        Write(200);
        (group[3].IsCut, group.HoldsSnapshots) = (false, true);
        group.Tick(20);
        Assert.Equal(1, group.SnapshotsSent);

        for (var taken = group[1].SnapshotsTaken; group[1].SnapshotsTaken < taken + 2;)
        {
            Write(1);
        }

        group.HoldsSnapshots = false;
        group.Tick(20);

        Assert.Equal(1, group.SnapshotsSent);
        Assert.Equal(group[1].Replica.Status.Applied, group[3].Replica.Status.Applied);

        void Write(int count)
        {
            for (var i = 0; i < count; i++)
            {
                group.Write(1, Transaction.Of(Put($"key-{i % 20}", $"value-{i}")));
            }
        }
    }

    // Whoever wakes it reads the snapshot, and not a log of nearly the same size.
    [Fact]
    public void Snapshot_IsTakenBeforeSleep_WhenMuchOfTheStateIsInTheLogOnly()
    {
        var group = new ReplicaGroup(options =>
            new BucketReplicaOptions { Raft = options.Raft, HibernateAfter = options.HibernateAfter, MinSnapshotLogBytes = 100, TrailingLogBytes = 1 });
        group.Elect(1);
        for (var i = 0; i < 150; i++)
        {
            group.Write(1, Transaction.Of(Put($"key-{i}", $"value-{i}")));
        }

        var awake = group[1].SnapshotsTaken;
        Assert.True(group[1].Replica.Latest!.Metadata.Index < group[1].Replica.Status.Applied);
        group.Tick(120);

        Assert.All([1, 2, 3], id => Assert.Equal(group[id].Replica.Status.Applied, group[id].Replica.Latest!.Metadata.Index));
        Assert.Equal(awake + 1, group[1].SnapshotsTaken);
        Assert.All([1, 2, 3], id => Assert.True(group[id].Replica.CanDeactivate));
    }

    // It was a third of the memory of a store of a million keys.
    [Fact]
    public void Log_IsOutOfMemory_OnceItIsDropped()
    {
        var group = new ReplicaGroup(options =>
            new BucketReplicaOptions { Raft = options.Raft, HibernateAfter = options.HibernateAfter, MinSnapshotLogBytes = 100, TrailingLogBytes = 1 });
        group.Elect(1);
        var data = WriteAndWatch(group, count: 150);
        group.Tick(120);
        Assert.All([1, 2, 3], id => Assert.True(group[id].Replica.CanDeactivate));

        GC.Collect();
        Assert.True(data.Count >= 150);
        Assert.Equal(0, data.Count(static entry => entry.IsAlive));
        GC.KeepAlive(group);
    }

    [Fact]
    public void Log_LeavesMemory_OnceAllMembersHoldIt_ThoughNoSnapshotIsDue()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        var data = WriteAndWatch(group, count: 100, valueBytes: 4096);
        Assert.Equal(0, group[1].SnapshotsTaken);

        GC.Collect();
        Assert.InRange(data.Count(static entry => entry.IsAlive), 1, 40);
        GC.KeepAlive(group);
    }

    [Fact]
    public void Log_StaysInMemory_ForAMemberThatIsAway()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        group[3].IsCut = true;
        Write(group, count: 100, valueBytes: 4096);
        group[3].IsCut = false;
        group.Tick(20);

        Assert.Equal(0, group.SnapshotsSent);
        Assert.Equal(group[1].Replica.Status.Applied, group[3].Replica.Status.Applied);
    }

    [Fact]
    public void Log_LeavesMemory_WhereThatIsShort_AndAMemberThatWasAwayGetsANewSnapshot()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        (group[1].Replica.IsMemoryShort, group[3].IsCut) = (true, true);
        group.Tick(50);
        Write(group, count: 100, valueBytes: 4096);
        Assert.Equal(0, group[1].SnapshotsTaken);

        group[3].IsCut = false;
        group.Tick(20);
        Assert.Equal((1, 1), (group[1].SnapshotsTaken, group.SnapshotsSent));
        Assert.Equal(group[1].Replica.Status.Applied, group[3].Replica.Status.Applied);

        // Storage drops the log under that snapshot, too.
        Assert.Contains(group[1].Writes, static write => write.CompactedTo is not null);
    }

    // On its own, so that nothing on the stack of the caller keeps an entry alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Write(ReplicaGroup group, int count, int valueBytes)
    {
        for (var i = 0; i < count; i++)
        {
            group.Write(1, Transaction.Of(Put("key", new string((char)('a' + (i % 26)), valueBytes))));
        }
    }

    private static List<WeakReference> WriteAndWatch(ReplicaGroup group, int count, int valueBytes = 0)
    {
        List<WeakReference> data = [];
        for (var i = 0; i < count; i++)
        {
            // Where many writes are under way at once, much is kept for the next ones.
            group[2].HoldsWrites = i % 10 < 9;
            group.Write(1, Transaction.Of(Put($"key-{i}", $"value-{i}".PadRight(valueBytes))));
            foreach (var entry in group[1].Writes.SelectMany(static write => write.Entries.ToArray()).Where(static entry => !entry.Data.IsEmpty))
            {
                Assert.True(MemoryMarshal.TryGetArray(entry.Data, out var bytes));
                data.Add(new WeakReference(bytes.Array));
            }

            Assert.All([1, 2, 3], id => group[id].Writes.Clear());
        }

        return data;
    }
}
