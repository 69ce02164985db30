using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Wire;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Exchanges log positions between datacenters on demand. Queries are answered from memory and storage metadata, and wake no bucket.</content>
public sealed partial class BucketSilo
{
    /// <summary>The first feature level that supports position queries.</summary>
    private const uint PositionsLevel = 2;

    // The timeout of a position query. The query is repeated when it is next needed.
    private static readonly TimeSpan PositionQueryTimeout = TimeSpan.FromSeconds(2);

    // Listing 65,536 buckets takes tens of milliseconds, so concurrent callers share one result.
    private static readonly TimeSpan OwnPositionsAge = TimeSpan.FromMilliseconds(50);

    private readonly Lock _positionGate = new();
    private readonly ConcurrentDictionary<ulong, PositionQuery> _positionQueries = new();
    private readonly ConcurrentDictionary<DatacenterId, PositionQuery> _lastPositionQueries = new();
    private (MonotonicTime At, Epoch Epoch, Task<PositionReport> Report)? _ownPositions;

    /// <summary>Whether this datacenter may be about to give up its data. It then reports no positions, so that no other one counts on it.</summary>
    internal bool IsWithdrawing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether every stored replica is in the memory of this process, so that none has to be read from storage before it votes.</summary>
    internal bool HasAllInMemory => _storage?.ListBuckets().All(stored => IsActive(stored.Bucket)) == true;

    /// <summary>Queries the log positions of all reachable datacenters.</summary>
    /// <param name="notBefore">The response to a query sent at or after this time may be reused.</param>
    internal async Task<IReadOnlyDictionary<DatacenterId, PositionAnswer>> QueryPositionsAsync(MonotonicTime notBefore)
    {
        if (_storage is null)
        {
            // There are no ticks yet.
            ExpirePositionQueries();
        }

        var asked = new List<(DatacenterId Peer, Task<PositionReport?>? Answer)>();
        foreach (var datacenter in Placement.Topology.Datacenters)
        {
            if (datacenter.Id != Local && IsReachable(datacenter.Id))
            {
                var isOlder = _environment.Links.FeatureLevelOf(datacenter.Id) < PositionsLevel;
                asked.Add((datacenter.Id, isOlder ? null : StartQuery(datacenter.Id, notBefore).Answer));
            }
        }

        var answers = new Dictionary<DatacenterId, PositionAnswer>();
        foreach (var (peer, answer) in asked)
        {
            answers.Add(peer, answer is null ? new PositionAnswer(null, IsOlderRelease: true) : new PositionAnswer(await answer));
        }

        return answers;
    }

    /// <summary>Sends a step of a backup's cut to every reachable silo of the store, including this one.</summary>
    internal void Announce(CutMessage message)
    {
        foreach (var peer in ListCutPeers())
        {
            Messenger.TrySend(peer, message);
        }

        AnnounceLocally(message);
    }

    /// <summary>
    /// As <see cref="Announce"/>, and queries the log positions of the datacenters. Unlike those of <see cref="QueryPositionsAsync"/>, they are never cached:
    /// each is read after this call began.
    /// </summary>
    /// <returns>The responses. That of another datacenter is null if it does not arrive, and never faults.</returns>
    internal List<(DatacenterId From, Task<PositionReport?> Report)> AnnounceAndQuery(CutMessage message)
    {
        List<(DatacenterId, Task<PositionReport?>)> responses = [];
        foreach (var peer in ListCutPeers())
        {
            var id = CallId.Create(_callTag, Interlocked.Increment(ref _lastCall));
            var query = _positionQueries[id] = new PositionQuery(peer, Now);
            responses.Add((peer, query.Answer));
            if (_isStopping || !Messenger.TrySend(peer, message with { CorrelationId = id }))
            {
                query.End();
            }
        }

        AnnounceLocally(message);
        return [(Local, ReadOwnAsync()), .. responses];

        async Task<PositionReport?> ReadOwnAsync() => await ReadPositionsAsync();
    }

    private IEnumerable<DatacenterId> ListCutPeers() => Placement.Topology.Datacenters
        .Select(static datacenter => datacenter.Id)
        .Where(peer => peer != Local && IsReachable(peer) && _environment.Links.FeatureLevelOf(peer) >= FilesLevel);

    private void AnnounceLocally(CutMessage message)
    {
        if (Gate.IsShared)
        {
            // The links deliver it to this silo and to all others of the datacenter.
            Messenger.TrySend(Local, message);
        }
        else
        {
            Cuts.Apply(message, Now);
        }
    }

    private void OnCutMessage(DatacenterId from, CutMessage message)
    {
        Cuts.Apply(message, Now);
        if (message.CorrelationId is { } id)
        {
            OnPositionQuery(from, id, ReadPositionsAsync);
        }
    }

    private PositionQuery StartQuery(DatacenterId peer, MonotonicTime notBefore)
    {
        if (_lastPositionQueries.TryGetValue(peer, out var last) && last.SentAt >= notBefore
            && !(last.Answer is { IsCompletedSuccessfully: true, Result: null }))
        {
            return last;
        }

        var id = CallId.Create(_callTag, Interlocked.Increment(ref _lastCall));
        var query = new PositionQuery(peer, Now);
        _positionQueries[id] = _lastPositionQueries[peer] = query;
        if (_isStopping || !Messenger.TrySendPositionQuery(peer, id))
        {
            query.End();
        }

        return query;
    }

    private void OnPositions(DatacenterId from, PositionsPart part)
    {
        if (_positionQueries.TryGetValue(part.CorrelationId, out var query) && query.Peer == from)
        {
            query.Take(part);
        }
    }

    private void OnPositionQuery(DatacenterId from, ulong id, Func<Task<PositionReport>> read) => RunInTurns(async () =>
    {
        if (_isLeaving || IsWithdrawing || StorageFailure is not null)
        {
            Messenger.TrySendPositions(from, PositionsPart.Unknown(id));
            return;
        }

        PositionReport report;
        try
        {
            report = await read();
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            Messenger.TrySendPositions(from, PositionsPart.Unknown(id));
            return;
        }

        var positions = report.Positions.Chunk(PositionsCodec.MaxPositions).ToArray();
        for (var part = 0; part < Math.Max(1, positions.Length); part++)
        {
            // If a part is lost, the requester times out and asks again.
            Messenger.TrySendPositions(
                from,
                new PositionsPart(id, Math.Max(1, positions.Length), part, report.IsJoining, part < positions.Length ? [.. positions[part]] : [])
                {
                    Epoch = report.Epoch
                });
        }
    });

    // Storage is unreachable, which readiness reports, or is closing.
    private static bool IsTransient(Exception reason) => reason is StoreException or IOException or OperationCanceledException;

    /// <summary>Lists the log positions of this datacenter's replicas in all its processes.</summary>
    private Task<PositionReport> ListPositionsAsync()
    {
        lock (_positionGate)
        {
            if (_ownPositions is not { } last || Now - last.At > OwnPositionsAge || last.Epoch != Epoch || last.Report.IsFaulted)
            {
                last = (Now, Epoch, ReadPositionsAsync());
                _ownPositions = last;
            }

            return last.Report;
        }
    }

    private async Task<PositionReport> ReadPositionsAsync()
    {
        var storage = Storage;
        if (Gate.IsShared)
        {
            // Other silos write to the same storage.
            await storage.RefreshAsync(Stopping);
        }

        while (true)
        {
            PlacementMap placement;
            lock (_gate)
            {
                // The lock ensures that the topology change is complete. A peer that sees the epoch relies on that.
                placement = Placement;
            }

            var isJoining = Members.IsJoining(Local);
            var seen = (await _environment.ListReplicasAsync(this)).ToDictionary(static replica => replica.Bucket);
            var logs = storage.ListBuckets().ToDictionary(static stored => stored.Bucket);
            var positions = placement.HasChanged ? ListMovingPositions(placement, seen, logs) : ListRingPositions(placement, seen, logs, isJoining);
            var report = new PositionReport(isJoining, positions) { Epoch = placement.Topology.Epoch };

            // "Settled" means something else in each topology.
            if (placement == Placement)
            {
                return report;
            }
        }
    }

    /// <summary>The positions if the topology has never changed. A replica that is not listed votes, unless the datacenter joins.</summary>
    private IEnumerable<ReplicaPosition> ListRingPositions(
        PlacementMap placement, Dictionary<BucketId, SeenReplica> seen, Dictionary<BucketId, BucketSummary> logs, bool isJoining)
    {
        // A keyspace that was requested while the previous data directory was being lost may appear only after the new one has joined.
        var own = Members.Current(Local);
        var inherited = placement.Topology.Keyspaces.Where(keyspace => keyspace.FounderOf(Local) != own).Select(static keyspace => keyspace.Id).ToHashSet();
        var listed = inherited.Count == 0 ? logs.Keys : logs.Keys.Union(seen.Keys.Where(bucket => inherited.Contains(bucket.Keyspace)));
        return listed.Select(bucket => PositionOf(SummaryOf(bucket, logs), seen.GetValueOrDefault(bucket), isJoining || inherited.Contains(bucket.Keyspace)));
    }

    /// <summary>
    /// The ring does not give the voters of a moving bucket. So each replica reports the voters that it knows, and a target replica is listed even if it is
    /// still empty.
    /// </summary>
    private IEnumerable<ReplicaPosition> ListMovingPositions(
        PlacementMap placement, Dictionary<BucketId, SeenReplica> seen, Dictionary<BucketId, BucketSummary> logs) =>
        ListOwnBuckets().Union(logs.Keys).Select(bucket =>
        {
            var replica = seen.GetValueOrDefault(bucket);
            var position = PositionOf(SummaryOf(bucket, logs), replica, isJoining: false);

            // Another silo of this datacenter may still use the previous topology.
            var isSettled = position.Votes && replica.IsSettled
                && !(placement.Contains(bucket) && KnownVoters.HasOthers(replica.Voters, placement.DatacentersOf(bucket)));
            return position with { Votes = position.Votes && replica.Voters != 0, Voters = position.Votes ? replica.Voters : 0, IsSettled = isSettled };
        });

    private static BucketSummary SummaryOf(BucketId bucket, Dictionary<BucketId, BucketSummary> logs) =>
        logs.TryGetValue(bucket, out var stored) ? stored : new BucketSummary { Bucket = bucket };

    private static ReplicaPosition PositionOf(in BucketSummary stored, in SeenReplica seen, bool isJoining)
    {
        // The commit index in memory can be ahead of the stored one, and even of the durable log.
        var commit = seen.Status.Commit > stored.HardState.Commit ? seen.Status.Commit : stored.HardState.Commit;
        var votes = seen.Status.State != "failed" && (!isJoining || seen.IsSettled);
        return new ReplicaPosition(stored.Bucket, votes, stored.LastIndex, commit < stored.LastIndex ? commit : stored.LastIndex);
    }

    private void ExpirePositionQueries()
    {
        foreach (var (id, query) in _positionQueries)
        {
            if (query.Answer.IsCompleted || Now - query.SentAt > PositionQueryTimeout)
            {
                query.End();
                _positionQueries.TryRemove(id, out _);
            }
        }
    }

    private void ForgetPositionsOf(DatacenterId peer)
    {
        if (_lastPositionQueries.TryRemove(peer, out var query))
        {
            query.End();
        }
    }
}
