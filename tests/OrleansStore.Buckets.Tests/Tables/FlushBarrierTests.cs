using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Tests.Tables;

[Trait("Category", "Unit")]
public sealed class FlushBarrierTests
{
    private const int Count = 200;
    private const int ValueBytes = 10_000;

    private static readonly WallTime Now = new(1_000_000);

    [Theory]
    [InlineData(false, 35)]
    [InlineData(true, 8)]
    public void Follower_AppliesNoFasterThanItFlushes(bool isOverrun, int mostValues)
    {
        var replica = ReceiveDeletes(isOverrun);
        while (replica.State.Records.Count > 0)
        {
            var order = replica.Effects.Snapshot!;
            replica.Effects.Clear();
            replica.Tables.CompleteFlush(order.Flush!, new ListTables(order.Flush!.ToTableFlush()).TakeFirstPin());
            replica.CompleteSnapshot(default, new RaftSnapshot(order.Metadata, 1));
            replica.Flush();
            Assert.InRange(replica.Tables.FlushableBytes, 1, mostValues * ValueBytes);
        }
    }

    [Fact]
    public void Follower_GoesOn_IfItCannotFlush()
    {
        var replica = ReceiveDeletes(isOverrun: true);
        replica.AbandonSnapshot(default);
        replica.Flush();
        Assert.Equal(0, replica.State.Records.Count);
    }

    private static BucketReplica ReceiveDeletes(bool isOverrun)
    {
        var (state, keys) = (BucketState.Create(BucketLimits.Default), Enumerable.Range(0, Count).Select(static number => Make.Key($"{number}")).ToList());
        state.Apply(new RaiseFeatureLevelCommand(Now, FeatureLevels.Tables));
        keys.ForEach(key => state.Apply(Encode(Operation.Put(key, new byte[ValueBytes]))));
        var flush = state.BeginFlush();
        state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());

        var (leader, follower, term) = (new ReplicaId(1), new ReplicaId(2), new Term(1));
        var start = new RaftStartState { Config = GroupConfig.Create([leader, follower]) };
        var replica = new BucketReplica(new() { Raft = new RaftOptions { Id = follower } }, start, state, null, null, new SplitMix64(1), default);
        (replica.Tables.MaxRangeBytes, replica.Conditions.IsBudgetExceeded) = (100 * ValueBytes, () => isOverrun);
        Entry[] entries = [.. keys.Select((key, i) => new Entry(term, new LogIndex((ulong)i + 1), EntryType.Normal, Encode(Operation.Delete(key))))];
        replica.Receive(default, new() { Type = RaftMessageType.Append, From = leader, To = follower, Term = term, Commit = new(Count), Entries = entries });
        replica.Flush();
        replica.CompleteWrite(default, replica.Effects.Writes[^1].Token);
        replica.Flush();
        Assert.InRange(replica.State.Records.Count, Count / 2, Count - 1);
        return replica;
    }

    private static ReadOnlyMemory<byte> Encode(Operation step) => CommandCodec.Encode(new TransactionCommand(Now, default, Transaction.Of(step)));
}
