using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas;

/// <summary>The work that a <see cref="BucketReplica"/> asks its driver to do. The driver processes and clears it after each flush.</summary>
public sealed class ReplicaEffects
{
    /// <summary>Messages to other replicas that may be sent immediately.</summary>
    public List<RaftMessage> Messages { get; } = [];

    /// <summary>Writes, in order.</summary>
    public List<ReplicaWrite> Writes { get; } = [];

    /// <summary>Answers to requests.</summary>
    public List<BucketReply> Replies { get; } = [];

    /// <summary>Outbox messages to deliver to other buckets. Report each result with <see cref="BucketReplica.CompleteErrands"/>.</summary>
    public List<ErrandDelivery> Errands { get; } = [];

    /// <summary>Cross-bucket transactions that the driver must commit or abort, because their sender has not.</summary>
    public List<PartSettlement> Settlements { get; } = [];

    /// <summary>The changes in <see cref="NamespaceId.Contents"/> that this replica has applied as the leader.</summary>
    internal List<ChangeEvent> ContentChanges { get; } = [];

    /// <summary>The reads to run outside the turns.</summary>
    internal List<TableRead> TableReads { get; } = [];

    /// <summary>A snapshot to take; null for none.</summary>
    public SnapshotOrder? Snapshot { get; internal set; }

    /// <summary>The next step of a split; null for none.</summary>
    internal Splits.SplitOrder? Split { get; set; }

    /// <summary>Whether there is nothing to do.</summary>
    public bool IsEmpty => Messages.Count == 0 && Writes.Count == 0 && Replies.Count == 0 && Errands.Count == 0 && Settlements.Count == 0 && Snapshot is null
        && ContentChanges.Count == 0 && TableReads.Count == 0 && Split is null;

    /// <summary>Empties all lists.</summary>
    public void Clear()
    {
        Messages.Clear();
        Writes.Clear();
        Replies.Clear();
        Errands.Clear();
        Settlements.Clear();
        ContentChanges.Clear();
        TableReads.Clear();
        (Snapshot, Split) = (null, null);
    }
}
