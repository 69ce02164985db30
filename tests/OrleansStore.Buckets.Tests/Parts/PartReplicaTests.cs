using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;

namespace OrleansStore.Buckets.Tests.Parts;

/// <summary>Who waits for keys that a transaction over several buckets has locked, and what a leader does with parts that nobody concludes.</summary>
[Trait("Category", "Unit")]
public sealed class PartReplicaTests
{
    private const int Second = 20;
    private static readonly ImmutableArray<Participant> Others = [new Participant(new BucketId(5), new WallTime(1))];

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);

    public PartReplicaTests()
    {
        _group.Elect(1);
        _group.Tick(1);
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("x", "0")));
    }

    // The caller of the transaction may know that it is committed, while this bucket does not: an old value, and a guard that fails on it, would be wrong.
    [Fact]
    public void ReadsAndWrites_WaitForALockedKey()
    {
        Prepare(1, "x", "1");
        var read = _group.Submit(1, new ReadRequest(ReplicaGroup.Key("x"), ReadConsistency.Linearizable, _group.Later));
        var page = _group.Submit(1, new PageRequest(new ScanRequest(NamespaceId.Default), _group.Later));
        var write = _group.Submit(
            1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("x", "2"), Guard.ValueEquals(ReplicaGroup.Key("x"), "1"u8.ToArray())), _group.Later));
        _group.Tick(2);
        Assert.All([read, page, write], token => Assert.False(_group[1].HasReply(token)));
        Assert.Equal("0", Text(_group.Ask(1, new ReadRequest(ReplicaGroup.Key("x"), ReadConsistency.Eventual, _group.Later)).Read!));

        Resolve(1, PartVerdict.Commit);
        Assert.Equal(("1", "1"), (Text(_group[1].TakeReply(read).Read!), Text(_group[1].TakeReply(page).Page!.Records[0])));
        Assert.Equal(WriteStatus.Applied, _group[1].TakeReply(write).Write!.Status);
    }

    // A write that was proposed together with the part finds the lock only when it is applied.
    [Fact]
    public void Write_IsTriedAgain_WhenItMeetsTheLockInTheLog()
    {
        _group[1].HoldsWrites = true;
        _group.Submit(1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("y", "1")), _group.Later));
        var prepare = _group.Submit(1, RequestOf(1, "x", "1"));
        _group.Settle();
        var write = _group.Submit(1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("x", "2")), _group.Later));
        _group[1].HoldsWrites = false;
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("y", "2")));
        Assert.Equal(VoteStatus.Yes, _group[1].TakeReply(prepare).Vote!.Status);
        Assert.False(_group[1].HasReply(write));
        Resolve(1, PartVerdict.Abort);
        Assert.Equal(WriteStatus.Applied, _group[1].TakeReply(write).Write!.Status);
    }

    // "In one order everybody gets through" is not enough: newcomers could pass by for ever.
    [Fact]
    public void LockedKey_IsGivenInTheOrderOfRequests()
    {
        Prepare(1, "x", "1");
        var waiting = _group.Submit(1, RequestOf(2, "x", "2", waits: true));
        var write = _group.Submit(1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("x", "3")), _group.Later));
        var last = _group.Submit(1, RequestOf(3, "x", "4", waits: true));
        _group.Settle();

        // Who does not wait is refused, also where only those are before it who wait.
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Vote(4, "x"));
        Resolve(1, PartVerdict.Commit);
        Assert.Equal(VoteStatus.Yes, _group[1].TakeReply(waiting).Vote!.Status);
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Vote(5, "x"));
        Assert.False(_group[1].HasReply(write) || _group[1].HasReply(last));
        Resolve(2, PartVerdict.Commit);
        Assert.Equal(WriteStatus.Applied, _group[1].TakeReply(write).Write!.Status);
        Assert.Equal(VoteStatus.Yes, _group[1].TakeReply(last).Vote!.Status);
    }

    [Fact]
    public void Query_WaitsForALockedKey_AndWritesNothing()
    {
        Prepare(1, "x", "1");
        var last = _group[1].Replica.Status.LastIndex;
        var query = _group.Submit(1, Query(null, Operation.Get(ReplicaGroup.Key("x"))));
        Assert.Equal("y is missing", Text(_group.Ask(1, Query(null, Operation.Get(ReplicaGroup.Key("y")))).Query!, "y is missing"));
        _group.Tick(2);
        Assert.False(_group[1].HasReply(query));
        Assert.Equal(last, _group[1].Replica.Status.LastIndex);
        Resolve(1, PartVerdict.Commit);
        Assert.Equal("1", Text(_group[1].TakeReply(query).Query!));
    }

    // What is as before may have been something else in between: then there may be no instant at which all buckets stood as they were read.
    [Fact]
    public void Query_IsAnsweredWithTheSameRevision_WhereNothingThatItReadWasTouched()
    {
        Operation[] reads = [Operation.Get(ReplicaGroup.Key("x")), Operation.GetRange(ReplicaGroup.Key("r/"))];
        var first = _group.Ask(1, Query(null, reads)).Query!;
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("other", "1")));
        var second = _group.Ask(1, Query(first.Revision, reads)).Query!;
        Assert.Equal((first.Revision, 2, 0), (second.Revision, first.Steps.Length, second.Steps.Length));

        _group.Write(1, Transaction.Of(ReplicaGroup.Put("r/1", "1")));
        _group.Write(1, Transaction.Of(Operation.Delete(ReplicaGroup.Key("r/1"))));
        var third = _group.Ask(1, Query(first.Revision, reads)).Query!;
        Assert.Equal((_group[1].Replica.State.Revision, 2), (third.Revision, third.Steps.Length));

        // The second question waits, too: what is locked may have been changed already, in the eyes of others.
        Prepare(1, "x", "1");
        var fourth = _group.Submit(1, Query(third.Revision, reads));
        _group.Settle();
        Assert.False(_group[1].HasReply(fourth));
        Resolve(1, PartVerdict.Commit);
        Assert.Equal("1", Text(_group[1].TakeReply(fourth).Query!));
    }

    // Somebody always changes something in a range: a read of it waits for those who came before it, and for nobody else.
    [Fact]
    public void Read_DoesNotWaitForLaterTransactions()
    {
        Prepare(1, "x", "1");
        var page = _group.Submit(1, new PageRequest(new ScanRequest(NamespaceId.Default), _group.Later));
        _group.Settle();
        Prepare(2, "y", "1");
        Resolve(1, PartVerdict.Commit);
        Assert.Equal("1", Text(Assert.Single(_group[1].TakeReply(page).Page!.Records)));
    }

    [Fact]
    public void Waiting_EndsWithTheDeadline_AndWithTheLeader()
    {
        Prepare(1, "x", "1");
        var late = _group.Submit(1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("x", "2")), _group.Time.Now + TimeSpan.FromSeconds(1)));
        var read = _group.Submit(1, new ReadRequest(ReplicaGroup.Key("x"), ReadConsistency.Linearizable, _group.Later));
        _group.Tick(2 * Second);
        Assert.Equal(WriteStatus.Throttled, _group[1].TakeReply(late).Write!.Status);
        _group[1].IsCut = true;
        _group.Tick(3 * Second);
        _group[1].IsCut = false;
        _group.Elect(2);
        _group.Tick(Second);
        Assert.Equal(ReadStatus.NotLeader, _group[1].TakeReply(read).Read!.Status);

        // The new leader has the lock, too.
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Vote(2, "x", leader: 2));
    }

    [Fact]
    public void Leader_HasPartsConcluded_WhenTheTimeOfTheirSenderIsOver()
    {
        Prepare(1, "x", "1");
        _group.Tick(Second / 2);
        Assert.Empty(_group[1].Settlements);
        _group.Tick(Second);
        Assert.Equal((true, false, Others[0]), (_group[1].Settlements[0].IsLate, _group[1].Settlements[0].IsCommitted, _group[1].Settlements[0].Others[0]));
        Assert.InRange(_group[1].Settlements.Count, 1, 3);

        // Who leads next does it, too; and the bucket does not fall asleep on a lock.
        _group[1].Settlements.Clear();
        _group.Tick(10 * Second);
        Assert.NotEmpty(_group[1].Settlements);
        Assert.NotNull(_group[2].Replica.WakeAt);
        Resolve(1, PartVerdict.Abort);
        _group[1].Settlements.Clear();
        _group.Tick(10 * Second);
        Assert.Equal((0, null), (_group[1].Settlements.Count, _group[1].Replica.WakeAt));
    }

    [Fact]
    public void Leader_AsksEarlier_WhenSomebodyWaits()
    {
        Prepare(1, "x", "1");
        _group.Submit(1, new ReadRequest(ReplicaGroup.Key("x"), ReadConsistency.Linearizable, _group.Later));
        _group.Tick(5);
        Assert.False(_group[1].Settlements[0].IsLate);
    }

    // A yes has promised the room for what follows.
    [Fact]
    public void Part_IsConcluded_WhenNothingElseFindsRoom()
    {
        Prepare(1, "x", "1");
        (_group[1].Replica.RefusesWritesWith, _group[1].Replica.RefusesDeletes) = (WriteStatus.DiskFull, true);
        Assert.Equal((VoteStatus.None, WriteStatus.DiskFull), Vote(2, "y"));
        Assert.Equal(VoteStatus.Committed, Resolve(1, PartVerdict.Commit).Status);
    }

    // The holder of a lock writes under it in another bucket: the lock must not end in between.
    [Fact]
    public void Lock_IsNotGivenToTheNext_WhileAPartCountsOnIt()
    {
        var asked = new LockToken(ReplicaGroup.Key("job"), Revision.None, 1);
        var taken = _group.Write(1, Transaction.Of(Operation.Lock(asked, TimeSpan.FromSeconds(1))));
        var token = new LockToken(asked.Name, taken.Revision, 1);
        Ask(1, new Transaction([Guard.HoldsLock(token)], []));
        _group.Tick(3 * Second);
        Assert.Equal(1, _group[1].Replica.State.LockCount);
        Resolve(1, PartVerdict.Commit);
        _group.Tick(1);
        Assert.Equal(0, _group[1].Replica.State.LockCount);
        Assert.Equal((VoteStatus.No, WriteStatus.LockLost), Answer(Ask(2, new Transaction([Guard.HoldsLock(token)], []))));
    }

    [Fact]
    public void Commit_SharesTheNextAppend_WhenTheBucketIsBusy()
    {
        var commit = SubmitCommitToBusyBucket();
        Assert.False(_group[1].HasReply(commit));
        var writes = _group[2].Writes.Count;

        // The next transaction needs the same key, and neither waits nor is refused.
        Prepare(3, "x", "2");

        Assert.Equal(VoteStatus.Committed, _group[1].TakeReply(commit).Vote!.Status);
        Assert.Equal(2, Assert.Single(_group[2].Writes.Skip(writes), static write => !write.Entries.IsEmpty).Entries.Length);
    }

    [Fact]
    public void DeferredCommit_IsProposedAtTheNextTick()
    {
        var commit = SubmitCommitToBusyBucket();
        _group.Tick(1);
        Assert.Equal(VoteStatus.Committed, _group[1].TakeReply(commit).Vote!.Status);
    }

    [Fact]
    public void DeferredCommit_IsProposedAtOnce_WhenAReadNeedsItsKey()
    {
        SubmitCommitToBusyBucket();
        Assert.Equal("1", Text(_group.Read(1, "x")));
    }

    [Fact]
    public void DeferredCommit_IsRedirected_WhenTheLeaderChanges()
    {
        var commit = SubmitCommitToBusyBucket();
        _group[1].Replica.TransferLeadership(_group.Time, new ReplicaId(2));
        _group.Settle();
        Assert.Equal((VoteStatus.None, WriteStatus.NotLeader), Answer(_group[1].TakeReply(commit).Vote!));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Commit_IsNotDeferred_WhenAReplicaIsWatched(int watched)
    {
        _group[watched].Replica.IsFollowed = true;
        Assert.True(_group[1].HasReply(SubmitCommitToBusyBucket()));
    }

    [Fact]
    public void Commit_IsNotDeferred_WhenTransactionsAreRare()
    {
        Prepare(2, "y", "1");
        _group.Tick(1);
        Prepare(1, "x", "1");
        Assert.True(_group[1].HasReply(SubmitCommit(1)));
    }

    [Fact]
    public void WaitingPrepare_SharesTheAppendOfTheCommitThatFreesItsKey()
    {
        Prepare(1, "x", "1");
        var waiting = _group.Submit(1, RequestOf(2, "x", "2", waits: true));
        _group.Settle();
        var writes = _group[2].Writes.Count;

        SubmitCommit(1);

        Assert.Equal(VoteStatus.Yes, _group[1].TakeReply(waiting).Vote!.Status);
        Assert.Equal(2, Assert.Single(_group[2].Writes.Skip(writes), static write => !write.Entries.IsEmpty).Entries.Length);
    }

    private static string Text(ReadResult read) => Text(read.Record!);

    private static string Text(WriteResult query, string otherwise = "") => query.Steps[0].Records.IsEmpty ? otherwise : Text(query.Steps[0].Records[0]);

    private static string Text(StoreRecord record) => System.Text.Encoding.UTF8.GetString(record.Value.Span);

    private static (VoteStatus Status, WriteStatus Reason) Answer(Vote vote) => (vote.Status, vote.Result.Status);

    private PartId Id(int attempt) => new(_group.Time.Wall + -(_group.Time.Now - new MonotonicTime(TimeSpan.FromSeconds(100).Ticks)), (UInt128)attempt);

    private QueryRequest Query(Revision? since, params ReadOnlySpan<Operation> reads) => new(new Transaction([], [.. reads]), since, _group.Later);

    private PartRequest RequestOf(int attempt, string key, string value, bool waits = false) =>
        RequestOf(attempt, Transaction.Of(ReplicaGroup.Put(key, value)), waits);

    private PartRequest RequestOf(int attempt, Transaction transaction, bool waits = false) => new(
        new PrepareCommand(WallTime.Zero, new TransactionPart(
            Id(attempt), Others, TimeSpan.FromSeconds(1), new RequestIdentity(RequestId.ForKey($"r{attempt}")), transaction)), waits, _group.Later);

    private void Prepare(int attempt, string key, string value) => Assert.Equal(VoteStatus.Yes, _group.Ask(1, RequestOf(attempt, key, value)).Vote!.Status);

    /// <summary>Prepares two parts within one tick, and commits the one that sets x to 1.</summary>
    private ulong SubmitCommitToBusyBucket()
    {
        Prepare(2, "y", "1");
        Prepare(1, "x", "1");
        return SubmitCommit(1);
    }

    private ulong SubmitCommit(int attempt)
    {
        var token = _group.Submit(1, new PartRequest(new ResolveCommand(WallTime.Zero, Id(attempt), PartVerdict.Commit), Waits: true, _group.Later));
        _group.Settle();
        return token;
    }

    private Vote Ask(int attempt, Transaction transaction) => _group.Ask(1, RequestOf(attempt, transaction)).Vote!;

    private (VoteStatus Status, WriteStatus Reason) Vote(int attempt, string key, int leader = 1) =>
        Answer(_group.Ask(leader, RequestOf(attempt, key, "v")).Vote!);

    private Vote Resolve(int attempt, PartVerdict verdict) =>
        _group.Ask(1, new PartRequest(new ResolveCommand(WallTime.Zero, Id(attempt), verdict), Waits: false, _group.Later)).Vote!;
}
