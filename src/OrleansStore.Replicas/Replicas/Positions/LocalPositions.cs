using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Positions;

/// <summary>Lists the log positions of this datacenter's replicas in all its processes, from memory and storage metadata. Safe for concurrent use.</summary>
/// <remarks>It wakes no bucket. The last parameter is <see cref="SiloEnvironment.ListReplicasAsync"/>.</remarks>
internal sealed class LocalPositions(
    SiloTopology topology, SiloStorage storage, PeerMessenger messenger, IActivationGate gate, WorkGroup work, SiloClock clock,
    Func<ValueTask<IEnumerable<SeenReplica>>> listReplicas)
{
    /// <summary>Listing 65,536 buckets takes tens of milliseconds, so callers within this time share one result.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(50);

    private readonly Lock _cacheGate = new();
    private (MonotonicTime At, Epoch Epoch, Task<PositionReport> Report)? _cached;

    /// <summary>Returns positions that are at most <see cref="MaxAge"/> old.</summary>
    public Task<PositionReport> GetRecentAsync()
    {
        lock (_cacheGate)
        {
            if (_cached is not { } last || clock.Now - last.At > MaxAge || last.Epoch != messenger.Epoch || last.Report.IsFaulted)
            {
                last = (clock.Now, messenger.Epoch, ReadAsync(isForCut: false));
                _cached = last;
            }

            return last.Report;
        }
    }

    /// <summary>Returns positions that are read after this call began, and whose logs include the entries that are still being written.</summary>
    /// <remarks>A replica retains its state for a backup at the end of its log in memory. It could not serve a cut that ends before that.</remarks>
    public Task<PositionReport> ReadForCutAsync() => ReadAsync(isForCut: true);

    private async Task<PositionReport> ReadAsync(bool isForCut)
    {
        var opened = storage.Opened;
        if (gate.IsShared)
        {
            // Other silos write to the same storage.
            await opened.RefreshAsync(work.Stopping);
        }

        while (true)
        {
            var placement = topology.ReadAdopted();
            var isJoining = topology.Members.IsJoining(topology.Local);
            var seen = (await listReplicas()).ToDictionary(static replica => replica.Bucket);
            var logs = opened.ListBuckets().ToDictionary(static stored => stored.Bucket);
            var positions = placement.HasChanged ? ListAfterChange(placement, seen, logs) : ListUnchanged(placement, seen, logs, isJoining);
            positions = isForCut ? positions.Select(each => WithUnwrittenEntries(each, seen.GetValueOrDefault(each.Bucket))) : positions;
            var report = new PositionReport(isJoining, positions) { Epoch = placement.Topology.Epoch };

            // Whether a replica is settled depends on the topology, so start over if that has changed.
            if (placement == topology.Placement)
            {
                return report;
            }
        }
    }

    private static BucketSummary SummaryOf(BucketId bucket, Dictionary<BucketId, BucketSummary> logs) =>
        logs.TryGetValue(bucket, out var stored) ? stored : new BucketSummary { Bucket = bucket };

    private static ReplicaPosition PositionOf(in BucketSummary stored, in SeenReplica seen, bool isJoining)
    {
        // The commit index in memory can be ahead of the stored one, and even of the durable log.
        var commit = seen.Status.Commit > stored.HardState.Commit ? seen.Status.Commit : stored.HardState.Commit;
        var votes = seen.Status.State != "failed" && (!isJoining || seen.IsSettled);
        return new ReplicaPosition(stored.Bucket, votes, stored.LastIndex, commit < stored.LastIndex ? commit : stored.LastIndex);
    }

    private static ReplicaPosition WithUnwrittenEntries(ReplicaPosition position, in SeenReplica seen) =>
        seen.LastInMemory > position.Last ? position with { Last = seen.LastInMemory } : position;

    /// <summary>The positions if the topology has never changed. A replica that is not listed votes, unless the datacenter joins.</summary>
    private IEnumerable<ReplicaPosition> ListUnchanged(
        PlacementMap placement, Dictionary<BucketId, SeenReplica> seen, Dictionary<BucketId, BucketSummary> logs, bool isJoining)
    {
        // A keyspace that was requested while the previous data directory was being lost may appear only after the new one has joined.
        var own = topology.LocalReplica;
        var inherited = placement.Topology.Keyspaces
            .Where(keyspace => keyspace.FounderOf(topology.Local) != own).Select(static keyspace => keyspace.Id).ToHashSet();
        var listed = inherited.Count == 0 ? logs.Keys : logs.Keys.Union(seen.Keys.Where(bucket => inherited.Contains(bucket.Keyspace)));
        return listed.Select(bucket => PositionOf(SummaryOf(bucket, logs), seen.GetValueOrDefault(bucket), isJoining || inherited.Contains(bucket.Keyspace)));
    }

    /// <summary>
    /// The ring does not give the voters of a moving bucket. So each replica reports the voters that it knows, and a target replica is listed even if it is
    /// still empty.
    /// </summary>
    private IEnumerable<ReplicaPosition> ListAfterChange(
        PlacementMap placement, Dictionary<BucketId, SeenReplica> seen, Dictionary<BucketId, BucketSummary> logs) =>
        topology.ListOwnBuckets().Union(logs.Keys).Select(bucket =>
        {
            var replica = seen.GetValueOrDefault(bucket);
            var position = PositionOf(SummaryOf(bucket, logs), replica, isJoining: false);

            // Another silo of this datacenter may still use the previous topology.
            var isSettled = position.Votes && replica.IsSettled
                && !(placement.Contains(bucket) && KnownVoters.HasOthers(replica.Voters, placement.SilosOf(bucket)));
            return position with { Votes = position.Votes && replica.Voters != 0, Voters = position.Votes ? replica.Voters : 0, IsSettled = isSettled };
        });
}
