using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class AppendThrottleTests : ISnapshotSource
{
    public RaftSnapshot? Latest => null;

    [Theory]
    [InlineData(10_000, false)]
    [InlineData(12_000, true)]
    public void Acknowledgement_WaitsForTheApply_WhenTheBacklogIsLarge(int count, bool waits)
    {
        var (leader, term, last, effects) = (new ReplicaId(1), new Term(1), new LogIndex((ulong)count), new ReplicaEffects());
        var options = new BucketReplicaOptions { Raft = new RaftOptions { Id = new ReplicaId(2) } };
        var start = new RaftStartState { Config = GroupConfig.Create([leader, options.Raft.Id]) };
        var core = new RaftCore(options.Raft, start, this, new SplitMix64(1), default) { ApplyAllowanceBytes = 0 };
        var parts = new ReplicaParts(core, effects, options, start, BucketState.Create(BucketLimits.Default), null, null, default);
        parts.RetainedLog.IsEnabled = true;
        var entries = Enumerable.Range(1, count).Select(index => new Entry(term, new LogIndex((ulong)index), EntryType.Normal, default)).ToArray();

        core.Step(default, new RaftMessage { Type = RaftMessageType.Append, From = leader, To = core.Id, Term = term, Commit = last, Entries = entries });
        parts.Readys.ProcessAll();
        parts.Readys.OnDurable(effects.Writes[^1].Token);
        parts.Throttle.AfterFlush();
        Assert.Equal(waits, effects.Messages.Count == 0);

        core.ApplyAllowanceBytes = long.MaxValue;
        parts.Readys.ProcessAll();
        parts.Throttle.AfterFlush();
        Assert.Equal(last, Assert.Single(effects.Messages).Index);
    }
}
