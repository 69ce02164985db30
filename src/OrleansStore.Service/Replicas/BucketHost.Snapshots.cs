using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Handles the snapshots that this bucket saves, sends and receives.</content>
internal sealed partial class BucketHost
{
    // The newest durable snapshot that can be sent; null if there is none. Invariant: it is never a snapshot without records.
    private SnapshotDescriptor? _sendable;

    // The newest snapshot that a leader has sent to this activation.
    private LogIndex _filledAt;

    public SnapshotDescriptor? Sendable => _sendable;

    private void ProcessSnapshot(BucketReplica replica, ReplicaTime time, HostInput input)
    {
        switch (input)
        {
            case HostInput.Snapshotted snapshotted when snapshotted.Writer != _log!.Writer:
                // An earlier activation ordered this snapshot, and the current one may not have applied that far. It can still be sent.
                if (snapshotted is { Snapshot: { } earlier, IsHollow: false } && earlier.Metadata.Index == snapshotted.Metadata.Index)
                {
                    KeepNewest(earlier);
                }

                break;
            case HostInput.Snapshotted { Snapshot: { } saved, Metadata: var ordered, IsHollow: var isHollow } when saved.Metadata.Index == ordered.Index:
                if (!isHollow)
                {
                    KeepNewest(saved);
                }

                replica.CompleteSnapshot(time, new RaftSnapshot(saved.Metadata, saved.Metadata.Index.Value));
                break;
            case HostInput.Snapshotted:
                // The snapshot failed, or a newer one from the leader replaced it on disk. That one arrives as a separate input.
                replica.AbandonSnapshot(time);
                break;
            case HostInput.Unneeded unneeded when HoldsClaim:
                replica.DeclineSnapshot(time, unneeded.Content);
                break;
            case HostInput.Received { State.IsHollow: false } received:
                KeepNewest(received.Snapshot);
                _filledAt = received.Snapshot.Metadata.Index;
                replica.ReceiveSnapshot(time, received.Content, received.State);
                break;
            case HostInput.Sent sent when sent.Term == replica.Status.Term:
                replica.ReportSnapshot(time, sent.Peer, sent.IsDelivered);
                if (sent.IsDelivered)
                {
                    replica.ReportFilled(sent.Peer, sent.Index);
                }

                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Reloads a log-only replica once storage has its records. The Raft core does not install a snapshot whose entries are already in its log.
    /// </summary>
    private bool TryReloadFilled(BucketReplica replica)
    {
        if (!replica.State.IsHollow || replica.IsWitness || _filledAt <= (replica.Latest?.Metadata.Index ?? LogIndex.None))
        {
            return false;
        }

        Leave();
        Post(new HostInput.Due());
        return true;
    }

    /// <summary>Storage keeps only the newest snapshot, and notifications can arrive out of order.</summary>
    private void KeepNewest(SnapshotDescriptor snapshot)
    {
        if (_sendable is null || snapshot.Metadata.Index >= _sendable.Metadata.Index)
        {
            _sendable = snapshot;
        }
    }
}
