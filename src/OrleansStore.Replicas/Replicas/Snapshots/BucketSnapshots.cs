using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Tracks the snapshots that one bucket has saved and received, and passes the results of saves and transfers to its replica.</summary>
/// <remarks>Only the bucket's turns change it. Transfers read <see cref="Sendable"/> from other threads.</remarks>
internal sealed class BucketSnapshots(BucketId bucket, Mailbox mailbox)
{
    // The index of the newest snapshot that a leader has sent to this activation.
    private LogIndex _receivedIndex;

    public BucketId Bucket => bucket;

    /// <summary>Receives the results of saves and transfers.</summary>
    public Mailbox Mailbox => mailbox;

    /// <summary>The newest durable snapshot that can be sent; null if there is none. Invariant: it is never a snapshot without records.</summary>
    public SnapshotDescriptor? Sendable { get; private set; }

    /// <summary>The splits that the replica had passed at its last save or transfer. <see cref="Sendable"/> has passed no more.</summary>
    public byte Splits { get; set; }

    /// <summary>Begins a new activation.</summary>
    /// <param name="loaded">The snapshot that was loaded; null if there is none or it has no records.</param>
    public void Reset(SnapshotDescriptor? loaded) => (Sendable, _receivedIndex) = (loaded, LogIndex.None);

    /// <param name="replica">The replica.</param>
    /// <param name="time">The time.</param>
    /// <param name="result">The result of a save.</param>
    /// <param name="writer">The writer of the current activation.</param>
    public void OnSaved(BucketReplica replica, ReplicaTime time, HostInput.Snapshotted result, WriterEpoch writer)
    {
        // Otherwise the save failed, or a newer snapshot from the leader replaced it on disk. That one arrives as a separate input.
        var saved = result.Snapshot?.Metadata.Index == result.Metadata.Index ? result.Snapshot : null;
        if (saved is not null && !result.IsHollow)
        {
            Splits = replica.State.Range.Splits;
            KeepNewest(saved);
        }

        if (result.Writer != writer)
        {
            // An earlier activation ordered this snapshot, and the current one may not have applied that far. It can still be sent.
            replica.Repair.OnLateSave(saved?.Metadata.Index ?? LogIndex.None);
            result.Discard();
            return;
        }

        if (result.Flushed is var (flush, tables))
        {
            replica.Tables.CompleteFlush(flush, tables);
        }

        if (saved is null)
        {
            replica.Conditions.HadSaveError = !result.LacksSpace;
            replica.AbandonSnapshot(time);
        }
        else
        {
            replica.CompleteSnapshot(time, new RaftSnapshot(saved.Metadata, saved.Metadata.Index.Value));
        }
    }

    public void OnReceived(BucketReplica replica, ReplicaTime time, HostInput.Received received)
    {
        KeepNewest(received.Snapshot);
        _receivedIndex = received.Snapshot.Metadata.Index;
        replica.Repair.OnSnapshotStored(_receivedIndex);
        replica.ReceiveSnapshot(time, received.Content, received.State);
    }

    /// <summary>Reports to the replica that a snapshot was not sent. The Raft core retries when it next hears from the member.</summary>
    public void ReportNotSent(in RaftMessage message) => mailbox.Post(new HostInput.Sent(message.To, message.Term, IsDelivered: false));

    /// <summary>
    /// Whether a log-only replica must be reloaded because storage now has its records. The Raft core does not install a snapshot whose entries are already
    /// in its log.
    /// </summary>
    public bool NeedsReload(BucketReplica replica) =>
        replica.State.IsHollow && !replica.IsWitness && _receivedIndex > (replica.Latest?.Metadata.Index ?? LogIndex.None);

    /// <summary>Storage keeps only the newest snapshot, and notifications can arrive out of order.</summary>
    private void KeepNewest(SnapshotDescriptor snapshot)
    {
        if (Sendable is null || snapshot.Metadata.Index >= Sendable.Metadata.Index)
        {
            Sendable = snapshot;
        }
    }
}
