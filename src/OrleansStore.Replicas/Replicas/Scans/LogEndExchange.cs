using System.Collections.Immutable;
using OrleansStore.Consensus;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Scans;

/// <summary>Requests and reports the log ends of one keyspace. Unlike positions, they are never cached. Safe for concurrent use.</summary>
internal sealed class LogEndExchange(
    HostTable hosts, SharedQueries queries, SiloTopology topology, SiloStorage storage, PositionResponder positions, TimeProvider time)
{
    private static readonly EqualityComparer<ImmutableArray<ReplicaId>> SameVoters = EqualityComparer<ImmutableArray<ReplicaId>>.Create(
        static (left, right) => left.AsSpan().SequenceEqual(right.AsSpan()),
        static voters => voters.Aggregate(0, static (hash, voter) => hash ^ voter.GetHashCode()));

    /// <summary>Queries the other voters of the replicas that need a proof, until a majority of each has answered, no call is left or the time is up.</summary>
    public async Task<List<LogEndReport>> QueryAsync(SiloScan scan)
    {
        var (groups, own) = (ListVoters(scan), topology.LocalReplica);
        var pending = groups.SelectMany(static voters => voters).Select(static voter => voter.Datacenter).Where(silo => silo != own.Datacenter)
            .Distinct().Order().Select(silo => queries.JoinAsync(new SiloId(silo), scan.Buckets[^1].Bucket, scan.Timeout)).ToList();
        List<LogEndReport> reports = [];
        if (pending.Count == 0)
        {
            return reports;
        }

        // A shared query lasts as long as the longest timeout of its scans.
        var expiry = new TaskCompletionSource<LogEndReport?>();
        using var timer = time.CreateTimer(_ => expiry.TrySetResult(null), null, scan.Timeout, Timeout.InfiniteTimeSpan);
        HashSet<ReplicaId> heard = [own];
        while (pending.Count > 0 && !groups.All(voters => voters.Count(heard.Contains) > voters.Length / 2)
            && await Task.WhenAny([.. pending, expiry.Task]) is var done && pending.Remove(done))
        {
            if (await done is { } report && heard.Add(report.Replica))
            {
                reports.Add(report);
            }
        }

        return reports;
    }

    public Task<byte[]> AnswerAsync(ReadOnlyMemory<byte> body)
    {
        var last = SiloScanCodec.DecodeQuery(body);
        Require(storage is { IsOpen: true, Failure: null } && !positions.IsWithdrawing);
        var ends = new LogIndex?[last.Number + 1];
        using var scope = WakeupScope.Begin();
        for (var number = 0u; number < ends.Length; number++)
        {
            ends[number] = EndOf(last with { Number = number });
        }

        // This check comes last, because the hosts of a keyspace disappear when it is deleted.
        Require(topology.Placement.Contains(last));
        return Task.FromResult(SiloScanCodec.EncodeReport(new LogEndReport(topology.LocalReplica, ends)));
    }

    private static void Require(bool knowsLogs)
    {
        if (!knowsLogs)
        {
            throw new StoreException(ErrorCode.Unavailable, "It does not know the logs of these buckets now.", isTransient: true);
        }
    }

    private LogIndex? EndOf(BucketId bucket)
    {
        var host = hosts.Find(bucket);
        return host?.State == HostState.Failed ? null : host?.Viewer.ReportLogEnd() ?? storage.FoundAtStart.GetValueOrDefault(bucket).LastIndex;
    }

    /// <summary>Lists the distinct sets of voters of the loaded replicas. Awake leaders and holders of read leases need no proof.</summary>
    private HashSet<ImmutableArray<ReplicaId>> ListVoters(SiloScan scan)
    {
        var groups = new HashSet<ImmutableArray<ReplicaId>>(SameVoters);
        foreach (var (bucket, _) in scan.Buckets)
        {
            if (hosts.Find(bucket) is { State: HostState.Active, Viewer.ExpectsReadLease: false, LastStatus: { } status }
                && status is not { Role: RaftRole.Leader, Hibernation: HibernationPhase.Awake })
            {
                groups.Add(status.Config.Voters);
            }
        }

        return groups;
    }
}
