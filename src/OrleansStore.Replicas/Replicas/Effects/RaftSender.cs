using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>Sends the Raft messages of all buckets of this process. Every message of a replica passes through here. Safe for concurrent use.</summary>
internal sealed class RaftSender(PeerMessenger messenger, SnapshotSender snapshots, ClusterMonitor cluster, SiloTopology topology, SiloClock clock)
{
    /// <summary>Sends the messages in a replica's effects, and reports to the replica the appends and snapshots that were dropped locally.</summary>
    /// <param name="replica">The replica, in its turn.</param>
    /// <param name="source">Its bucket and snapshots.</param>
    /// <param name="holdsClaim">Whether the activation still holds its claim. If not, all messages are dropped (invariant "one writer per replica").</param>
    /// <param name="heartbeats">Collects heartbeats and their responses; null to send them individually.</param>
    public void SendAll(BucketReplica replica, BucketSnapshots source, bool holdsClaim, HeartbeatBatch? heartbeats)
    {
        foreach (var message in replica.Effects.Messages)
        {
            if (holdsClaim)
            {
                Send(replica, source, message, heartbeats);
            }
            else
            {
                ReportDropped(replica, source, message);
            }
        }
    }

    /// <summary>Reports to a replica that its messages no longer reach a datacenter.</summary>
    public static void ReportLostLink(BucketReplica replica, ReplicaTime time, DatacenterId datacenter)
    {
        foreach (var member in replica.Config.Members)
        {
            if (member.Datacenter == datacenter.Value)
            {
                replica.ReportLost(time, member);
            }
        }
    }

    private void Send(BucketReplica replica, BucketSnapshots source, in RaftMessage message, HeartbeatBatch? heartbeats)
    {
        if (cluster.View.Current(new DatacenterId(message.To.Datacenter)) != message.To)
        {
            // The recipient is a former incarnation, so no replica would accept the message.
            return;
        }

        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            SendSnapshot(replica, source, message);
        }
        else if (heartbeats?.TryAdd(source.Bucket, message) != true && !messenger.TrySend(source.Bucket, message))
        {
            ReportDropped(replica, source, message);
        }
    }

    private void SendSnapshot(BucketReplica replica, BucketSnapshots source, in RaftMessage message)
    {
        var isUnsaved = message.Snapshot!.Handle == SnapshotKeeper.UnsavedHandle;
        if (!topology.Children.AllowsSnapshot(topology.Placement, source.Bucket, replica, message.To)
            || (isUnsaved && (replica.State.IsHollow || replica.Status.Term != message.Term)))
        {
            source.ReportNotSent(message);
            return;
        }

        source.Splits = replica.State.Range.Splits;
        snapshots.Send(source, message, isUnsaved ? replica.Tables.TakeUnsaved() : null);
    }

    private void ReportDropped(BucketReplica replica, BucketSnapshots source, in RaftMessage message)
    {
        if (message.Type == RaftMessageType.InstallSnapshot)
        {
            source.ReportNotSent(message);
        }
        else if (message.Type == RaftMessageType.Append)
        {
            // The leader switches to probing instead of filling the window with more appends.
            replica.ReportUnreachable(clock.Read(), message.To);
        }
    }
}
