using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>Members catch up from the stored log of a bucket that takes snapshots as often as one with tables.</summary>
[Trait("Category", "Unit")]
public sealed class RetainedLogTests
{
    private readonly ReplicaGroup _group = new(
        options => new BucketReplicaOptions { Raft = options.Raft, MinSnapshotLogBytes = 4_000, TrailingLogBytes = 500 });

    private int _written;

    public RetainedLogTests()
    {
        ForAll(replica => replica.RetainedLog.IsEnabled = true);
        _group.Elect(1);
        _group.Write(1, Transaction.Of(Put("large", new string('x', 60_000))));
        Write(40);
    }

    [Fact]
    public void AbsentMember_GetsNoSnapshot_AndTheLogIsReleasedAfterwards()
    {
        Assert.All([1, 2, 3], id => Assert.InRange(_group[id].Stored.Count, 0, 20));
        Cut(3);
        Write(200);
        Reconnect(3);

        AssertCaughtUp(3, snapshots: 0);
        Assert.InRange(_group[1].LogReads, 10, 15);
        Assert.InRange(_group[1].Stored.Count, 0, 20);
        Assert.InRange(_group[2].Stored.Count, 200, 220);
        _group.Tick(250);
        Assert.InRange(_group[2].Stored.Count, 0, 20);
    }

    [Fact]
    public void AbsentMember_GetsNoSnapshot_WhenAFollowerHasTakenOver()
    {
        Cut(3);
        Write(200);
        Reconnect(3, ticks: 0);
        Cut(1);
        _group.Tick(100);

        AssertCaughtUp(3, snapshots: 0);
    }

    [Fact]
    public void FormerLeader_NeedsFewReads_WhenItsLogDivergesAmongStoredEntries()
    {
        Cut(1);
        for (var i = 0; i < 150; i++)
        {
            _group.Submit(1, new WriteRequest(default, Transaction.Of(Put($"lost-{i}", "x")), _group.Later));
        }

        _group.Tick(100);
        Write(200, leader: 2);
        Reconnect(1);

        AssertCaughtUp(1, snapshots: 0);
        Assert.InRange(_group[2].LogReads, 10, 20);
    }

    [Theory]
    [InlineData("size")]
    [InlineData("budget")]
    [InlineData("space")]
    public void Log_IsGivenUp_AtALimit(string limit)
    {
        ForAll(replica => (replica.IsSpaceShort, replica.RetainedLog.AllowedBytes) = (limit == "space", limit == "budget" ? 5_000 : long.MaxValue));
        Cut(3);
        Write(limit == "size" ? 800 : 200);

        Assert.All([1, 2], id => Assert.InRange(_group[id].Stored.Count, 0, 20));
        Reconnect(3);
        AssertCaughtUp(3, snapshots: 1);
    }

    [Fact]
    public void ReceiverOfASnapshot_NeedsNoOther_ThoughManyAreTakenMeanwhile()
    {
        Cut(3);
        Write(800);
        _group.HoldsSnapshots = true;
        Reconnect(3);
        Write(200);
        _group.HoldsSnapshots = false;
        _group.Tick(20);

        AssertCaughtUp(3, snapshots: 1);
        Assert.InRange(_group[1].LogReads, 10, 15);
    }

    [Fact]
    public void Member_GetsASnapshot_WhenTheLogCannotBeRead()
    {
        _group[1].FailsLogReads = true;
        Cut(3);
        Write(210);
        Reconnect(3, ticks: 40);

        AssertCaughtUp(3, snapshots: 1);
        Assert.Equal(1, _group[1].LogReads);
    }

    [Fact]
    public void Reads_StopAtTheWindow_AndResumeAfterItsAppendsWereLost()
    {
        _group[1].Replica.RetainedLog.Reads.WindowBytes = 1;
        Cut(3);
        Write(200);
        _group[1].HoldsLogReads = true;
        Reconnect(3);
        (_group[1].HoldsLogReads, _group[3].IsCut) = (false, true);
        Write(20);
        Assert.Equal(1, _group[1].LogReads);

        Reconnect(3);
        AssertCaughtUp(3, snapshots: 0);
    }

    [Fact]
    public void LateRead_IsNotSent_WhenAnotherReplicaLeads()
    {
        Cut(3);
        Write(200);
        _group[1].HoldsLogReads = _group[2].HoldsLogReads = true;
        Reconnect(3);
        _group[1].Replica.TransferLeadership(_group.Time, new ReplicaId(2));
        _group.Settle();
        _group[1].HoldsLogReads = false;

        Assert.Empty(_group[1].Flush(_group.Time));
        Assert.Equal(1, _group[1].LogReads);
    }

    private void ForAll(Action<BucketReplica> action) => Array.ForEach([1, 2, 3], id => action(_group[id].Replica));

    private void Cut(int id)
    {
        _group[id].IsCut = true;
        ForAll(replica => replica.Unreachable = [new ReplicaId((ulong)id)]);
    }

    private void Reconnect(int id, int ticks = 20)
    {
        _group[id].IsCut = false;
        ForAll(replica => replica.Unreachable = []);
        _group.Tick(ticks);
    }

    private void Write(int count, int leader = 1)
    {
        for (var i = 0; i < count; i++)
        {
            _group.Write(leader, Transaction.Of(Put($"key-{_written % 20}", $"{_written,50}")));
            if (++_written % 20 == 0)
            {
                ForAll(replica => replica.RequestSnapshot(replica.Applied));
                _group.Settle();
            }
        }
    }

    private void AssertCaughtUp(int id, int snapshots)
    {
        Assert.Equal(snapshots, _group.SnapshotsSent);
        Assert.Equal(StateHash.Compute(_group[2].Replica.State.TakeView()), StateHash.Compute(_group[id].Replica.State.TakeView()));
    }
}
