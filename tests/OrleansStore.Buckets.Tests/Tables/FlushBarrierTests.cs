using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Tests.Tables;

[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class FlushBarrierTests
{
    private const int Count = 200;
    private const int ValueBytes = 10_000;

    private static readonly WallTime Now = new(1_000_000);
    private static readonly ReplicaTime Later = new(new MonotonicTime(TimeSpan.FromSeconds(6).Ticks), Now);
    private static readonly ReplicaId Leader = new(1);
    private static readonly List<StoreKey> Keys = [.. Enumerable.Range(0, Count).Select(static number => Make.Key($"{number}"))];

    [Theory]
    [InlineData(false, 35)]
    [InlineData(true, 8)]
    public void Follower_AppliesNoFasterThanItFlushes(bool isOverrun, int mostValues)
    {
        var replica = ReceiveDeletes(isOverrun);
        while (replica.State.Records.Count > 0)
        {
            CompleteFlush(replica);
            replica.Flush();
            Assert.InRange(replica.Tables.FlushableBytes, 1, mostValues * ValueBytes);
        }
    }

    [Fact]
    public void Follower_GoesOnOnlyToItsCeiling_UntilItCanFlush()
    {
        var replica = ReceiveDeletes(isOverrun: true);
        replica.Effects.Clear();
        replica.AbandonSnapshot(default);
        replica.Flush();
        Assert.InRange(replica.Tables.FlushableBytes, 120 * ValueBytes, 140 * ValueBytes);
        Assert.Equal("disk-space", replica.Status.ApplyWaitsFor);
        replica.Conditions.HadSaveError = true;
        Assert.Equal("flush", replica.Status.ApplyWaitsFor);

        replica.Tick(Later);
        Assert.True(replica.HasWork);
        replica.Flush();
        var left = replica.State.Records.Count;
        CompleteFlush(replica);
        replica.Flush();
        Assert.True(replica.State.Records.Count < left);
    }

    [Theory]
    [InlineData(true, 0, 175)]
    [InlineData(false, 140, 8)]
    public void Ceiling_IsHigherDuringAMove_AndCountsTheWholeSilo(bool isMoving, int siloValues, int mostValues)
    {
        var replica = ReceiveDeletes(isOverrun: true);
        (replica.Conditions.IsMoving, replica.Conditions.ReadSiloChangeBytes) = (isMoving, () => siloValues * ValueBytes);
        replica.AbandonSnapshot(default);
        replica.Flush();
        Assert.InRange(replica.Tables.FlushableBytes, (mostValues - 15) * ValueBytes, mostValues * ValueBytes);
    }

    [Fact]
    public void Leader_AcceptsOnlyDeletes_WhileAMoveNeedsAVoterThatIsShortOfSpace()
    {
        var follower = new ReplicaId(2);
        var replica = Start(Leader, [Leader, follower], isOverrun: false);
        replica.CampaignsFirst = true;
        replica.Wake(Later);
        while (replica.Status.Role != RaftRole.Leader)
        {
            replica.Flush();
            replica.Effects.Writes.ForEach(write => replica.CompleteWrite(Later, write.Token));
            replica.Flush();
            var request = replica.Effects.Messages[^1];
            replica.Effects.Clear();
            var type = request.Type == RaftMessageType.PreVote ? RaftMessageType.PreVoteResponse : RaftMessageType.VoteResponse;
            replica.Receive(Later, new() { Type = type, From = follower, To = Leader, Term = request.Term });
        }

        (replica.Spared, replica.Conditions.IsMoving) = ([follower], true);
        replica.Submit(Later, 1, new WriteRequest(default, Transaction.Of(Operation.Put(Keys[0], default)), MonotonicTime.Never));
        replica.Submit(Later, 2, new WriteRequest(default, Transaction.Of(Operation.Delete(Keys[0])), MonotonicTime.Never));
        replica.Flush();
        Assert.Equal([(1ul, WriteStatus.Throttled)], replica.Effects.Replies.Select(static reply => (reply.Token, reply.Write!.Status)));
    }

    [Fact]
    public void Follower_Flushes_IfTheChangesDuringAPreparationReachItsCeiling()
    {
        var replica = ReceiveDeletes(isOverrun: true);
        CompleteFlush(replica);
        replica.Split.Prepare(default, default, maxUnflushedBytes: null);
        replica.Flush();

        Assert.InRange(replica.Tables.FlushableBytes, 120 * ValueBytes, 140 * ValueBytes);
        Assert.NotNull(replica.Effects.Snapshot?.Flush);
        Assert.Equal(SplitStage.Preparing, replica.Split.Stage);
    }

    [Fact]
    public void DividedSplit_IsApplied_ThoughTheChangesAreAtTheCeiling()
    {
        var (follower, term) = (new ReplicaId(2), new Term(1));
        var replica = Start(follower, [Leader, follower], isOverrun: false);
        List<ReadOnlyMemory<byte>> commands = [.. Keys[..10].Select(key => Encode(Operation.Delete(key))), CommandCodec.Encode(new SplitCommand(Now, default))];
        Entry[] entries = [.. commands.Select((command, i) => new Entry(term, new LogIndex((ulong)i + 1), EntryType.Normal, command))];
        replica.Receive(default, new() { Type = RaftMessageType.Append, From = Leader, To = follower, Term = term, Commit = new(11), Entries = entries });
        replica.Flush();
        replica.CompleteWrite(default, replica.Effects.Writes[^1].Token);
        replica.Flush();
        Assert.Equal(SplitStage.Dividing, replica.Split.Stage);
        var order = replica.Effects.Split!;
        replica.Effects.Clear();

        replica.Tables.MaxRangeBytes = ValueBytes;
        replica.Split.Complete(order, hasSucceeded: true, order.Commit!.Work.Run(default, Divide(order.History.Kept), Divide(order.History.Moved)).Parent);
        replica.Flush();

        Assert.Equal(entries[^1].Index, replica.Applied);

        TableHalf Divide(HistoryShare history)
        {
            var half = new TableHalf(order.Range.Child, history);
            half.Pin = new ListTables(half.ToTableFlush(order.Tables!.Tables, order.Totals, order.FeatureLevel)).TakeFirstPin();
            return half;
        }
    }

    [Fact]
    public void Backup_DoesNotHurryPastAFlush()
    {
        var replica = ReceiveDeletes(isOverrun: true);
        replica.ApplyCommitted();
        Assert.InRange(replica.Tables.FlushableBytes, 1, 8 * ValueBytes);
    }

    [Fact]
    public void Leader_AppliesWhatItHasAccepted_AndRefusesMoreAtItsCeiling()
    {
        var replica = Start(Leader, [Leader], isOverrun: false);
        (replica.IsSpaceShort, replica.RefusesWritesWith) = (true, WriteStatus.DiskFull);
        replica.CampaignsFirst = true;
        replica.Wake(Later);
        SettleWithFullDisk();
        Assert.Equal(RaftRole.Leader, replica.Status.Role);

        var statuses = Keys.ConvertAll(key =>
        {
            replica.Submit(Later, 1, new WriteRequest(default, Transaction.Of(Operation.Delete(key)), new MonotonicTime(TimeSpan.TicksPerMinute)));
            return SettleWithFullDisk().Single().Write!.Status;
        });

        Assert.Equal((WriteStatus.Applied, WriteStatus.DiskFull), (statuses[120], statuses[140]));
        Assert.Equal(replica.LastIndex, replica.Applied);

        List<BucketReply> SettleWithFullDisk()
        {
            List<BucketReply> replies = [];
            for (replica.Flush(); !replica.Effects.IsEmpty; replica.Flush())
            {
                replies.AddRange(replica.Effects.Replies);
                replica.Effects.Writes.ForEach(write => replica.CompleteWrite(Later, write.Token));
                if (replica.Effects.Snapshot is not null)
                {
                    replica.AbandonSnapshot(Later);
                }

                replica.Effects.Clear();
            }

            return replies;
        }
    }

    private static void CompleteFlush(BucketReplica replica)
    {
        var order = replica.Effects.Snapshot!;
        replica.Effects.Clear();
        replica.Tables.CompleteFlush(order.Flush!, new ListTables(order.Flush!.ToTableFlush()).TakeFirstPin());
        replica.CompleteSnapshot(new ReplicaTime(replica.LastInputAt, Now), new RaftSnapshot(order.Metadata, 1));
    }

    private static BucketReplica Start(ReplicaId id, ReplicaId[] voters, bool isOverrun)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Now, FeatureLevels.Tables));
        Keys.ForEach(key => state.Apply(Encode(Operation.Put(key, new byte[ValueBytes]))));
        var flush = state.BeginFlush();
        state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());

        var start = new RaftStartState { Config = GroupConfig.Create(voters) };
        var replica = new BucketReplica(new() { Raft = new RaftOptions { Id = id } }, start, state, null, null, new SplitMix64(1), default);
        replica.FeatureFloor = state.FeatureLevel;
        (replica.Tables.MaxRangeBytes, replica.Conditions.IsBudgetExceeded) = (100 * ValueBytes, () => isOverrun);
        return replica;
    }

    private static BucketReplica ReceiveDeletes(bool isOverrun)
    {
        var (follower, term) = (new ReplicaId(2), new Term(1));
        var replica = Start(follower, [Leader, follower], isOverrun);
        Entry[] entries = [.. Keys.Select((key, i) => new Entry(term, new LogIndex((ulong)i + 1), EntryType.Normal, Encode(Operation.Delete(key))))];
        replica.Receive(default, new() { Type = RaftMessageType.Append, From = Leader, To = follower, Term = term, Commit = new(Count), Entries = entries });
        replica.Flush();
        replica.CompleteWrite(default, replica.Effects.Writes[^1].Token);
        replica.Flush();
        Assert.InRange(replica.State.Records.Count, Count / 2, Count - 1);
        return replica;
    }

    private static ReadOnlyMemory<byte> Encode(Operation step) => CommandCodec.Encode(new TransactionCommand(Now, default, Transaction.Of(step)));
}
