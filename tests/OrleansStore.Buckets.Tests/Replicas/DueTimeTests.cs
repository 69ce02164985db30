using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>What must happen at a time: that it does, and who is woken for it.</summary>
[Trait("Category", "Unit")]
public sealed class DueTimeTests
{
    // What is due may be a new member, which the others know of already: nobody else would wake the group for it (seed 9004502 of the simulation).
    [Fact]
    public void Leader_IsWokenByWhatIsDue_WhileItsGroupFallsAsleep_AndWhenItSleeps()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        group.Write(1, Transaction.Of(Put("a", "1")));
        var leader = group[1].Replica;
        var ticks = 0;
        while (leader.Status.Hibernation != HibernationPhase.Draining)
        {
            Assert.True(++ticks < 1000, "it stays awake");
            group.Settle();
            group.Advance(TimeSpan.FromMilliseconds(50));
            leader.Tick(group.Time);
        }

        leader.Wake(group.Time);
        group.Settle();
        Assert.All(Enumerable.Range(1, 3), id => Assert.Equal(HibernationPhase.Awake, group[id].Replica.Status.Hibernation));

        group.Tick(120);
        Assert.Equal(HibernationPhase.Asleep, leader.Status.Hibernation);
        leader.Wake(group.Time);
        group.Settle();
        Assert.All(Enumerable.Range(1, 3), id => Assert.Equal(HibernationPhase.Awake, group[id].Replica.Status.Hibernation));
    }

    [Fact]
    public void Record_Expires_AlthoughLeadershipWasBeingHandedOverWhenItWasDue()
    {
        var group = new ReplicaGroup();
        group.Elect(1);
        group.Write(1, Transaction.Of(Operation.Put(Key("a"), "1"u8.ToArray(), "text/plain", Expiry.After(TimeSpan.FromMilliseconds(200)))));
        group[2].IsCut = true;
        group[1].Replica.TransferLeadership(group.Time, new ReplicaId(2));

        // Proposals are refused for an election timeout, and what was due in it must be done after it.
        group.Tick(10);
        var read = group.Submit(1, new ReadRequest(Key("a"), ReadConsistency.Linearizable, group.Later));
        group.Settle();
        Assert.False(group[1].HasReply(read));
        group.Tick(20);
        Assert.Equal(ReadStatus.NotFound, group[1].TakeReply(read).Read?.Status);
    }

    [Fact]
    public void Record_EndsInTime_WhenItHasAnExpiry()
    {
        var group = new ReplicaGroup(options => new BucketReplicaOptions { Raft = options.Raft, HibernateAfter = TimeSpan.FromMinutes(1) });
        group.Elect(1);
        group.Write(1, Transaction.Of(Operation.Put(Key("a"), "1"u8.ToArray(), "text/plain", Expiry.After(TimeSpan.FromSeconds(2)))));
        Assert.NotNull(group[1].Replica.WakeAt);
        Assert.Contains(group[1].Writes, write => write.DueTime?.At == group[1].Replica.WakeAt);

        group.Tick(45);
        Assert.Equal(ReadStatus.NotFound, group.Read(1, "a").Status);
        Assert.Null(group[1].Replica.WakeAt);
        Assert.Equal(new DueTimeChange(null), group[1].Writes.Last(write => write.DueTime is not null).DueTime);
    }

    // Whoever led it before had a clock that was an hour fast.
    [Fact]
    public void Record_EndsInTime_WhenTheBucketIsAheadOfTheWallClock()
    {
        var group = new ReplicaGroup();
        group.SetWallClocks(TimeSpan.FromHours(1));
        group.Elect(1);
        group.Write(1, Transaction.Of(Put("old", "1")));
        group.SetWallClocks(TimeSpan.FromHours(-1));

        group.Write(1, Transaction.Of(Operation.Put(Key("new"), "1"u8.ToArray(), expiry: Expiry.After(TimeSpan.FromSeconds(2)))));

        group.Tick(38);
        Assert.Equal(ReadStatus.Found, group.Read(1, "new").Status);
        group.Tick(8);
        Assert.Equal(ReadStatus.NotFound, group.Read(1, "new").Status);
    }

    // The wall clock would wake it an hour late.
    [Fact]
    public void Bucket_DoesNotSleepOnWhatIsDue_WhenItIsAheadOfTheWallClock()
    {
        var group = new ReplicaGroup();
        group.SetWallClocks(TimeSpan.FromHours(1));
        group.Elect(1);
        group.Write(1, Transaction.Of(Operation.Put(Key("a"), "1"u8.ToArray(), expiry: Expiry.After(TimeSpan.FromSeconds(30)))));
        group.SetWallClocks(TimeSpan.FromHours(-1));

        group.Tick(30 * 20);
        Assert.NotNull(group[1].Replica.WakeAt);
        Assert.Equal(HibernationPhase.Awake, group[1].Replica.Status.Hibernation);
        group.Tick(10 * 20);
        Assert.Null(group[1].Replica.WakeAt);
        Assert.Equal(HibernationPhase.Asleep, group[1].Replica.Status.Hibernation);
    }

    [Fact]
    public void Bucket_SleepsOnADistantExpiry_WhenItIsAheadOfTheWallClock()
    {
        var group = new ReplicaGroup();
        group.SetWallClocks(TimeSpan.FromHours(1));
        group.Elect(1);
        group.Write(1, Transaction.Of(Operation.Put(Key("a"), "1"u8.ToArray(), expiry: Expiry.After(TimeSpan.FromDays(1000)))));
        group.SetWallClocks(TimeSpan.FromHours(-1));

        group.Tick(30 * 20);

        Assert.Equal(HibernationPhase.Asleep, group[1].Replica.Status.Hibernation);
    }

    // It came with the first entries of a group that then fell asleep without it (seed 17010300 of the simulation).
    [Fact]
    public void NewMember_IsNotWokenByWhatIsDue_BeforeItHasAVote()
    {
        var group = new ReplicaGroup();
        var id = new ReplicaId(4);
        var member = new ReplicaGroup.Member(
            new BucketReplicaOptions { Raft = new RaftOptions { Id = id } }, GroupConfig.Create([new ReplicaId(1), new ReplicaId(2), new ReplicaId(3)]),
            group.Time);
        var put = new TransactionCommand(
            group.Time.Wall, default, Transaction.Of(Operation.Put(Key("a"), "1"u8.ToArray(), expiry: Expiry.After(TimeSpan.FromSeconds(2)))));
        member.Replica.Receive(group.Time, new RaftMessage
        {
            Type = RaftMessageType.Append, From = new ReplicaId(1), To = id, Term = new Term(1), Commit = new LogIndex(1),
            Entries = new[] { new Entry(new Term(1), new LogIndex(1), EntryType.Normal, CommandCodec.Encode(put)) },
        });

        member.Flush(group.Time);

        Assert.NotNull(member.Replica.State.NextDueTime);
        Assert.Null(member.Replica.WakeAt);
        Assert.DoesNotContain(member.Writes, write => write.DueTime is not null);
    }
}
