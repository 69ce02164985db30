using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests;
using OrleansStore.Buckets.Tests.Ordered;
using OrleansStore.Buckets.Tests.StateMachine;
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

        var received = Assert.Single(SendLastRevision(state));

        Assert.Contains(received.Changes, change => change.Previous?.ModifyRevision == received.Revision);

        void Apply(params Operation[] steps) => state.Apply(CommandCodec.Encode(new TransactionCommand(now, default, new Transaction([], [.. steps]))));
    }

    [Fact]
    public void History_ReachesAnotherSilo_AfterRandomCommands()
    {
        var changes = 0;
        for (var seed = 1UL; seed <= 60; seed++)
        {
            var random = new TestRandom(seed);
            var (state, commands, ordered) = (BucketState.Create(BucketLimits.Default), new CommandGenerator(random, true), new OrderedGenerator(random));
            state.Apply(new RaiseFeatureLevelCommand(WallTime.Zero, FeatureLevels.Supported));
            for (var i = 0; i < 200; i++)
            {
                ordered.Revision = (long)state.Revision.Value;
                state.Apply(random.Below(10) switch
                {
                    0 => Own(Transaction.Of(Operation.Grant(random.Pick(OrderedGenerator.Leases), TimeSpan.FromSeconds(1)))),
                    1 => Own(Transaction.Of(Operation.Put(random.Pick(OrderedGenerator.Leases).KeyOf(new BucketId(5)), default))),
                    2 or 3 => Own(new Transaction(ordered.Next())),
                    _ => commands.Next(),
                });
                changes += SendLastRevision(state).Sum(static revision => revision.Changes.Length);
            }

            BucketCommand Own(Transaction transaction) => new TransactionCommand(state.AppliedTime, default, transaction);
        }

        Assert.InRange(changes, 5000, int.MaxValue);
    }

    private static ImmutableArray<RevisionChanges> SendLastRevision(BucketState state)
    {
        var from = state.Revision == Revision.None ? state.Revision.Next : state.Revision;
        var sent = HistoryReader.Read(state, new LogIndex(6), new HistoryRequest(Range: null, from, Waits: false, default));
        var (result, bytes) = (new CallResult(CallStatus.Answered, new BucketReply(0) { History = sent }), new ArrayBufferWriter<byte>());
        Assert.True(ForwardedReplyCodec.TryEncode(new ForwardedReply(new BucketId(0), new Epoch(1), 1, result), bytes));
        var received = ForwardedReplyCodec.Decode(bytes.WrittenSpan).Result.Reply.History!.Changes;
        Assert.Equal(Describe(sent.Changes), Describe(received));
        return received;

        static IEnumerable<object> Describe(ImmutableArray<RevisionChanges> revisions) => revisions.SelectMany(static each => each.Changes)
            .Select(static object (change) => (change.Kind, change.Key, change.Record?.ModifyRevision, change.Previous?.ModifyRevision));
    }
}
