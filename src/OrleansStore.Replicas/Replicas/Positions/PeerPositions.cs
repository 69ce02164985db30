using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Positions;

/// <summary>Queries the log positions of the other datacenters. The queries wake no bucket. Safe for concurrent use.</summary>
internal sealed class PeerPositions(
    PeerMessenger messenger, PeerReachability peers, CorrelationIds ids, SiloTopology topology, SiloStorage storage, WorkGroup work, SiloClock clock)
{
    // A query that times out is repeated when it is next needed.
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MinComparisonInterval = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<ulong, PositionQuery> _queries = new();
    private readonly ConcurrentDictionary<DatacenterId, PositionQuery> _lastQueries = new();

    /// <summary>The pause between two comparisons of positions. Each covers all buckets, so it is 100 ms for 64 buckets and about 1 s for 65,536.</summary>
    public TimeSpan ComparisonInterval => MinComparisonInterval + (TimeSpan.FromSeconds(1) * topology.Placement.AllBuckets.Length / BucketCount.Max);

    /// <summary>Queries all reachable datacenters now.</summary>
    public Task<IReadOnlyDictionary<DatacenterId, PositionAnswer>> QueryAsync() => QueryAsync(clock.Now);

    /// <summary>Queries all reachable datacenters.</summary>
    /// <param name="notBefore">The response to a query sent at or after this time may be reused.</param>
    public async Task<IReadOnlyDictionary<DatacenterId, PositionAnswer>> QueryAsync(MonotonicTime notBefore)
    {
        if (!storage.IsOpen)
        {
            // There are no ticks yet.
            Tick();
        }

        var queried = new List<(DatacenterId Peer, Task<PositionReport?> Answer)>();
        foreach (var datacenter in topology.Placement.Topology.Silos)
        {
            if (datacenter.Id != topology.Local && peers.IsReachable(datacenter.Id))
            {
                queried.Add((datacenter.Id, StartOrReuse(datacenter.Id, notBefore).Answer));
            }
        }

        var answers = new Dictionary<DatacenterId, PositionAnswer>();
        foreach (var (peer, answer) in queried)
        {
            answers.Add(peer, new PositionAnswer(await answer));
        }

        return answers;
    }

    /// <summary>Sends a step of a backup's cut, to which the peer responds with positions that it reads after that step.</summary>
    /// <returns>The response; null if it does not arrive. The task never faults.</returns>
    public Task<PositionReport?> QueryAfterAsync(DatacenterId peer, CutMessage message)
    {
        var id = ids.Next();
        var query = _queries[id] = new PositionQuery(peer, clock.Now);
        if (work.IsStopping || !peers.IsReachable(peer) || !messenger.TrySend(peer, message with { CorrelationId = id }))
        {
            query.End();
        }

        return query.Answer;
    }

    public void OnResponse(DatacenterId from, PositionsPart part)
    {
        if (_queries.TryGetValue(part.CorrelationId, out var query) && query.Peer == from)
        {
            query.Take(part);
        }
    }

    /// <summary>Removes the queries that are answered or have timed out.</summary>
    public void Tick()
    {
        foreach (var (id, query) in _queries)
        {
            if (query.Answer.IsCompleted || clock.Now - query.SentAt > QueryTimeout)
            {
                query.End();
                _queries.TryRemove(id, out _);
            }
        }
    }

    /// <summary>Ends the last query to a datacenter and forgets its response, because its link broke.</summary>
    public void Forget(DatacenterId peer)
    {
        if (_lastQueries.TryRemove(peer, out var query))
        {
            query.End();
        }
    }

    public void CancelAll()
    {
        foreach (var query in _queries.Values)
        {
            query.End();
        }
    }

    private PositionQuery StartOrReuse(DatacenterId peer, MonotonicTime notBefore)
    {
        if (_lastQueries.TryGetValue(peer, out var last) && last.SentAt >= notBefore && last.Answer is not { IsCompletedSuccessfully: true, Result: null })
        {
            return last;
        }

        var id = ids.Next();
        var query = new PositionQuery(peer, clock.Now);
        _queries[id] = _lastQueries[peer] = query;
        if (work.IsStopping || !messenger.TrySendPositionQuery(peer, id))
        {
            query.End();
        }

        return query;
    }
}
