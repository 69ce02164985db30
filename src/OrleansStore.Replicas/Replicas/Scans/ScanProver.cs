using OrleansStore.Consensus;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;

namespace OrleansStore.Service.Replicas.Scans;

/// <summary>Collects the proof of a scan, and waits until the local replicas can meet it. Safe for concurrent use.</summary>
/// <remarks>
/// Safety does not depend on the wait, because each view is checked against the proof. A replica that fails it is read through its leader.
/// <para>A leader that reports its log end also offers its new entries, so a busy replica catches up within the same round trip. Read indexes would do that
/// too, but cost a message for every bucket. The offer is not part of the proof, and needs at most three voters.</para>
/// </remarks>
internal sealed class ScanProver(HostTable hosts, LogEndExchange logEnds, ClusterMonitor cluster, TimeProvider time)
{
    // With more voters, a leader cannot offer its entries, and a read index arrives sooner than their commit.
    private const int MaxVotersWithOffers = 3;

    // The time for syncs and turns. It is short, because a reported entry may never commit.
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(50);

    public async Task<ScanProof> ProveAsync(SiloScan scan)
    {
        // The marks are taken once and first, or a busy replica would never reach its own.
        var replicas = scan.Buckets.Select(each => hosts.Find(each.Bucket)).ToArray();
        var own = Array.ConvertAll(replicas, static host => host?.Viewer.Mark);
        var proof = new ScanProof(own, await logEnds.QueryAsync(scan));
        var hasExpired = false;
        var longest = TimeSpan.FromTicks(Math.Min((cluster.RoundTrip + Margin).Ticks, scan.Timeout.Ticks));
        using var timer = time.CreateTimer(Expire, null, longest, Timeout.InfiniteTimeSpan);
        for (var i = 0; i < own.Length; i++)
        {
            if (own[i] is { } mark && replicas[i] is { State: HostState.Active } host)
            {
                var needed = FindNeeded(host, mark, proof.Reports);
                while (host.Viewer.FindWaitFor(needed) is { } applied && !Volatile.Read(ref hasExpired) && WillApplySoon(host))
                {
                    await applied;
                }
            }
        }

        return proof;

        void Expire(object? state)
        {
            Volatile.Write(ref hasExpired, true);
            Array.ForEach(replicas, static host => host?.Viewer.EndWaits());
        }
    }

    private static LogIndex FindNeeded(BucketHost host, LogMark mark, List<LogEndReport> reports)
    {
        var needed = mark.PossibleCommit;
        if (mark.LeaderTerm == Term.None && !host.Viewer.ExpectsReadLease)
        {
            foreach (var report in reports)
            {
                needed = report.Ends[host.Bucket.Number] is { } end && end > needed ? end : needed;
            }
        }

        return needed;
    }

    private static bool WillApplySoon(BucketHost host) => host.LastStatus is { Hibernation: HibernationPhase.Awake, IsHollow: false } status
        && status.Leader != ReplicaId.None && status.Config.IsVoter(host.Id) && status.Config.Voters.Length <= MaxVotersWithOffers;
}
