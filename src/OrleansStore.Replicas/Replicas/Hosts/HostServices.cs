using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.History;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The collaborators that all hosts of a process share. A host keeps one reference to them, because there can be tens of thousands of hosts.</summary>
/// <remarks>None of them knows the silo. Those that work in the background report to the bucket's <see cref="Mailbox"/>.</remarks>
internal sealed class HostServices
{
    private static readonly TimeSpan MaxSharedUnloadDelay = TimeSpan.FromMinutes(1);

    public required SiloOptions Options { get; init; }

    /// <inheritdoc cref="SiloEnvironment.SupportedLevel"/>
    public required ushort SupportedLevel { get; init; }

    public required IActivationGate Gate { get; init; }

    public required ILogger Logger { get; init; }

    public required SiloClock Clock { get; init; }

    public required WorkGroup Work { get; init; }

    public required SiloStorage Storage { get; init; }

    public required MemoryMonitor Memory { get; init; }

    public required SiloMetrics Metrics { get; init; }

    public required FailureReporter Failures { get; init; }

    public required SiloTopology Topology { get; init; }

    public required ClusterMonitor Cluster { get; init; }

    public required TurnScheduler Scheduler { get; init; }

    public required ActorCourier Courier { get; init; }

    public required LoadedHosts Loaded { get; init; }

    public required ReplicaBudget ReplicaBudget { get; init; }

    public required LoadHolds Activations { get; init; }

    public required ReplicaFactory Replicas { get; init; }

    public required DueTimes DueTimes { get; init; }

    public required StoredLogReader LogReader { get; init; }

    public required RetentionBudget Retention { get; init; }

    public required RaftSender RaftSender { get; init; }

    public required SnapshotSaver SnapshotSaver { get; init; }

    public required SnapshotLoader SnapshotLoader { get; init; }

    public required LogReplayer Replayer { get; init; }

    public required TableBudget TableBudget { get; init; }

    public required ReplyBudget ReplyBudget { get; init; }

    public required TableThreads TableThreads { get; init; }

    public required OutboxCourier Outbox { get; init; }

    public required ContentFeed Contents { get; init; }

    public required CutTable Cuts { get; init; }

    public required CopySlots CopySlots { get; init; }

    public required HistoryPollTimer HistoryTimer { get; init; }

    /// <summary>
    /// How long a hibernating bucket stays in memory. The time is short with several silos, because a bucket can move to another silo only while it is
    /// unloaded.
    /// </summary>
    public TimeSpan UnloadAfter => Gate.IsShared && Options.UnloadAfter > MaxSharedUnloadDelay ? MaxSharedUnloadDelay : Options.UnloadAfter;

    /// <summary>Starts the work for a step of a split.</summary>
    public required Action<BucketId, SplitOrder> OnSplitOrder { get; init; }

    /// <summary>Called when the published status of a replica has another stage, or the replica is dropped during a split.</summary>
    public required Action<BucketId, SplitStage> OnSplitStage { get; init; }

    /// <summary>Hands the effects that outlast a turn to the collaborators that perform them.</summary>
    public void StartBackgroundWork(ReplicaEffects effects, BucketSnapshots source, WriterEpoch writer)
    {
        foreach (var delivery in effects.Errands)
        {
            Outbox.Deliver(source.Bucket, source.Mailbox, delivery);
        }

        foreach (var settlement in effects.Settlements)
        {
            Outbox.Settle(source.Bucket, settlement);
        }

        Contents.Report(source.Bucket, effects.ContentChanges);
        if (effects.TableReads.Count > 0)
        {
            TableThreads.Read(effects.TableReads, source.Mailbox);
        }

        if (effects.Snapshot is { } snapshot)
        {
            SnapshotSaver.Save(source, writer, snapshot);
        }

        if (effects.Split is { } split)
        {
            OnSplitOrder(source.Bucket, split);
        }
    }

    /// <summary>
    /// Whether to drop a message because there is no memory for its entries. Entries that do not grow the bucket are accepted. After records are deleted, the
    /// other entries or a smaller snapshot are accepted too.
    /// </summary>
    /// <remarks>
    /// A message is dropped only if the other replicas have free memory or already hold the entries. Otherwise the entries would never commit, nor would a
    /// delete behind them. If most replicas lack memory, leaders refuse writes that grow the bucket, so few such entries arrive.
    /// </remarks>
    public bool LacksMemoryFor(BucketReplica replica, in RaftMessage message) =>
        Memory.State == MemoryState.Critical && message.Type == RaftMessageType.Append
        && (Cluster.View.HasMajorityMemory(replica.Config) || message.Commit >= message.Index + (ulong)message.Entries.Length)
        && replica.BringsMore(message);
}
