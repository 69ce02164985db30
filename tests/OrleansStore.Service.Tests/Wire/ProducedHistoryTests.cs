using System.Buffers;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

[Trait("Category", "Unit")]
public sealed class ProducedHistoryTests
{
    // Each lease sends an outbox message to the same bucket, and so changes the record of the last message.
    [Fact]
    public void History_ReachesAnotherSilo_WhenTwoLeasesEndInOneRevision()
    {
        var (state, now) = (BucketState.Create(BucketLimits.Default), new WallTime(1_000_000));
        LeaseId[] leases = [new(1), new(2)];
        state.Apply(CommandCodec.Encode(new RaiseFeatureLevelCommand(now, FeatureLevels.Supported)));
        Array.ForEach(leases, lease => Apply(Operation.Grant(lease, TimeSpan.FromMinutes(1))));
        Array.ForEach(leases, lease => Apply(Operation.Put(lease.KeyOf(new BucketId(5)), default)));
        Apply([.. leases.Select(static lease => Operation.Delete(lease.Key))]);
        var sent = HistoryReader.Read(state, new LogIndex(6), new HistoryRequest(Range: null, state.Revision, Waits: false, default));
        var bytes = new ArrayBufferWriter<byte>();

        var result = new CallResult(CallStatus.Answered, new BucketReply(0) { History = sent });
        Assert.True(ForwardedReplyCodec.TryEncode(new ForwardedReply(new BucketId(0), new Epoch(1), 1, result), bytes));
        var received = Assert.Single(ForwardedReplyCodec.Decode(bytes.WrittenSpan).Result.Reply.History!.Changes);

        Assert.Equal(sent.Changes[0].Changes.Select(static change => change.Key), received.Changes.Select(static change => change.Key));
        Assert.Contains(received.Changes, change => change.Previous?.ModifyRevision == received.Revision);

        void Apply(params Operation[] steps) => state.Apply(CommandCodec.Encode(new TransactionCommand(now, default, new Transaction([], [.. steps]))));
    }
}
