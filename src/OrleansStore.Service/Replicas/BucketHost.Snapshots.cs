using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Snapshots of this bucket, on their way to disk and to other datacenters.</content>
internal sealed partial class BucketHost
{
    // The newest durable snapshot, which can be sent; null where there is none. Invariant: never a hollow one.
    private SnapshotDescriptor? _sendable;

    // The newest snapshot that a leader has sent to this activation.
    private LogIndex _filledAt;

    public SnapshotDescriptor? Sendable => _sendable;

    private void ProcessSnapshot(BucketReplica replica, ReplicaTime time, HostInput input)
    {
        switch (input)
        {
            case HostInput.Snapshotted snapshotted when snapshotted.Writer != _log!.Writer:
                // An earlier activation has ordered it; this one may not have applied as much yet, and has ordered none. It can be sent all the same.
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
                // It was not taken, or a snapshot received from the leader overtook it on the disk: that one comes by its own way.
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

    /// <summary>Loads a hollow replica again once storage has its records. The core installs no snapshot whose entries its log already holds.</summary>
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

    /// <summary>Storage keeps the newest snapshot alone, and what tells of an older one may come after what told of that.</summary>
    private void KeepNewest(SnapshotDescriptor snapshot)
    {
        if (_sendable is null || snapshot.Metadata.Index >= _sendable.Metadata.Index)
        {
            _sendable = snapshot;
        }
    }
}
