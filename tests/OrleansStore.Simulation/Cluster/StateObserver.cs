using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Wire;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Recognizes rare states in the messages and replicas of a run, and counts them. It judges nothing.</summary>
internal sealed class StateObserver(SimCluster cluster)
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(2);

    private readonly HashSet<(ReplicaId, BucketId, ulong Transfer)> _transfers = [];
    private readonly Dictionary<(DatacenterId, BucketId), (LogIndex Index, TimeSpan Time)> _offers = [];
    private readonly Dictionary<BucketId, TimeSpan> _lockEnds = [];
    private readonly HashSet<(ReplicaId, BucketId)> _withRecords = [];
    private readonly HashSet<(ReplicaId, BucketId)> _departed = [];

    /// <summary>The number of replies of buckets that were lost.</summary>
    public int LostReplies { get; private set; }

    private TimeSpan Now => cluster.World.Time;

    public bool WasOfferedSnapshot(DatacenterId silo, BucketId bucket) => _offers.ContainsKey((silo, bucket));

    public void ObserveLockEnd(BucketId bucket) => _lockEnds[bucket] = Now;

    public void ObserveMessage(SimDatacenter from, DatacenterId to, ReadOnlySpan<byte> payload, bool isLost)
    {
        var header = PayloadHeader.Read(payload);
        LostReplies += isLost && header.Kind == WireKind.Reply ? 1 : 0;
        cluster.Reached("message for a bucket that has left", !isLost && _departed.Contains((cluster.Current(to), header.Bucket)));
        if (header.Kind == WireKind.SnapshotOffer)
        {
            var index = SnapshotTransferCodec.DecodeOffer(payload).Snapshot.Metadata.LastEntry.Index;
            var isNewer = _offers.TryGetValue((to, header.Bucket), out var last) && last.Index < index && Now - last.Time < Soon;
            cluster.Reached("newer snapshot offered soon after an older one", isNewer);
            _offers[(to, header.Bucket)] = (index, Now);
        }
        else if (header.Kind == WireKind.SnapshotProgress && SnapshotTransferCodec.DecodeProgress(payload) is { Status: SnapshotTransferStatus.Accepted } step)
        {
            // A receiver whose first report is beyond the start has kept the bytes of an interrupted transfer.
            cluster.Reached("snapshot resumed", _transfers.Add((from.Replica, step.Bucket, step.TransferId)) && step.NextOffset > 0);
        }
    }

    /// <summary>Notes a replica whose status has changed.</summary>
    public void ObserveReplica(SimDatacenter datacenter, BucketId bucket, ReplicaStatus status, long activation)
    {
        var (silo, isLeader) = (datacenter.Silo!, status.Role == RaftRole.Leader);
        cluster.Reached("joint configuration", status.Config.IsJoint);
        cluster.Reached("table read", silo.TableStatistics?.BlockReads > 0);
        cluster.Reached("tables in a joining datacenter", datacenter.IsJoining && silo.TableStatistics?.Tables > 0);
        cluster.Reached("learner", !status.Config.Learners.IsEmpty);
        cluster.Reached("activated again", activation > 1);
        cluster.Reached("awake again in a partition", activation > 1 && cluster.Machines.Network.IsAnyCut);
        cluster.Reached("joining while buckets move", datacenter.IsJoining && silo.Moves is { IsComplete: false });
        cluster.Reached(
            "leader without free space while members change",
            isLeader && silo.ClusterView.RefusesWritesWith is not null && (status.Config.IsJoint || !status.Config.Learners.IsEmpty));
        cluster.Reached(
            "asleep soon after a lock ended", status.Hibernation != HibernationPhase.Awake && _lockEnds.TryGetValue(bucket, out var end) && Now - end < Soon);
        cluster.Reached(status.Splits == 1 ? "bucket split under faults" : "second split under faults", status.Splits > 0 && cluster.IsHostile);
        cluster.Reached("leader change in a doubling", status.Role == RaftRole.Candidate && cluster.Placement.IsSplitting(bucket));
        cluster.Reached("child without records", status.IsHollow && cluster.Placement.IsChild(bucket));
        ObservePlace(datacenter, bucket, status);
    }

    private void ObservePlace(SimDatacenter datacenter, BucketId bucket, ReplicaStatus status)
    {
        var (key, isHeld) = ((datacenter.Replica, bucket), cluster.Placement.IsHeldBy(bucket, datacenter.Id));
        if (isHeld)
        {
            cluster.Reached("bucket moved back", _departed.Remove(key));
        }
        else
        {
            _departed.Add(key);
        }

        if (!status.IsHollow)
        {
            _withRecords.Add(key);
            return;
        }

        var isWitness = cluster.Placement.WitnessOf(bucket) == datacenter.Id;
        cluster.Reached(status.Role == RaftRole.Leader ? "witness leads" : "replica without records");
        cluster.Reached("former witness votes without records", isHeld && !isWitness && status.Config.Voters.Contains(datacenter.Replica));
        cluster.Reached(isHeld ? "new witness dropped its records" : "departed replica dropped its records", _withRecords.Remove(key));
    }
}
