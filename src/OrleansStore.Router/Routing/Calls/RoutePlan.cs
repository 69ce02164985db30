using OrleansStore.Placement;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Chooses the replica, the timeout and the pauses for the attempts of one request. Does no IO.</summary>
/// <remarks>
/// The presumed leader is tried first, through a relay if it is not directly reachable. Without a hint, the reachable replicas are tried in ring order,
/// starting with the primary, and a follower returns the leader. A request that any replica may serve goes to the local replica first.
/// </remarks>
internal sealed class RoutePlan(PlacementMap map, BucketId bucket, bool anyReplica, LeaderHints hints, IBucketClient client, RouterOptions options)
{
    private const int MaxDoublings = 16;

    // The time for the syncs and turns of a nearby replica, in addition to its round trips.
    private static readonly TimeSpan NearbyMargin = TimeSpan.FromMilliseconds(100);

    // The position in the search order at which the next probe starts.
    private int _next;
    private int _relays;
    private bool _hasTriedNearby;
    private int _attemptsSincePause;
    private int _pauses;

    // The numbers of attempts that timed out at a leader and in a probe.
    private int _leaderTimeouts;
    private int _probeTimeouts;

    // The datacenter that did not serve the last attempt.
    private DatacenterId _refused;

    public BucketId Bucket => bucket;

    public Topology Topology => map.Topology;

    /// <summary>The map by which the request was planned.</summary>
    public PlacementMap Map => map;

    /// <inheritdoc cref="Buckets.Replicas.BucketRequest.Splits"/>
    public byte Splits { get; } = map.RangeOf(bucket).Splits;

    /// <summary>Tells the routes that a bucket has at least so many splits, and returns whether their map reflects that.</summary>
    public Func<BucketId, int, bool>? TryLearnSplit { get; init; }

    /// <inheritdoc cref="Buckets.Replicas.BucketRequest.IsOverQuota"/>
    public bool IsOverQuota { get; init; }

    /// <inheritdoc cref="Buckets.Replicas.BucketRequest.IsOverFileQuota"/>
    public bool IsOverFileQuota { get; init; }

    /// <inheritdoc cref="KeyspaceRules.ReadsLocally"/>
    public bool ReadsLocally { get; init; }

    /// <inheritdoc cref="KeyspaceRules.AwaitsAllVoters"/>
    public bool AwaitsAllVoters { get; init; }

    /// <summary>The time after which the replica of this datacenter is unlikely to answer sooner than the leader.</summary>
    public TimeSpan NearbyTimeout => (2 * client.RoundTrip) + NearbyMargin;

    /// <summary>Whether to pause. After one attempt more than there are replicas, every replica was tried and one hint was followed.</summary>
    public bool IsPauseDue => _attemptsSincePause > (map.HasChanged ? map.Topology.Silos.Length : map.ReplicasPerBucket);

    /// <summary>Chooses the replica of this datacenter for one attempt of a linearizable read, if it may have a read lease or the leader is distant.</summary>
    public bool TryNearby(out RouteHop hop)
    {
        var leader = hints.Find(bucket) is { Value: > 0 } known ? known : map.PrimaryOf(bucket);
        var nearby = !_hasTriedNearby && (ReadsLocally || client.IsDistant(leader)) ? FindNearby(leader) : SiloId.None;
        hop = new RouteHop(nearby, DatacenterId.None, IsKnownLeader: false) { IsNearby = nearby != SiloId.None };
        _hasTriedNearby |= hop.IsNearby;
        return hop.IsNearby;
    }

    /// <summary>Returns the follower in this datacenter that may commit a write before the answer of a distant leader arrives, if there is one.</summary>
    public SiloId FindCommitter(RouteHop hop) =>
        client.IsDistant(hop.Target) && hop.Relay == DatacenterId.None && !AwaitsAllVoters ? FindNearby(hop.Target) : SiloId.None;

    /// <summary>Chooses the route of the next attempt.</summary>
    /// <returns>False if no replica can be reached.</returns>
    public bool TryNext(out RouteHop hop)
    {
        var leader = anyReplica ? DatacenterId.None : hints.Find(bucket);
        if (leader != DatacenterId.None)
        {
            if (client.IsReachable(leader))
            {
                hop = new RouteHop(leader, DatacenterId.None, IsKnownLeader: true);
                return true;
            }

            if (TryFindRelay(leader, out var relay))
            {
                hop = new RouteHop(leader, relay, IsKnownLeader: true);
                return true;
            }

            hints.Drop(bucket, leader);
        }

        return TryProbe(out hop);
    }

    /// <summary>Returns the timeout of an attempt, which is at most the remaining time.</summary>
    /// <param name="hop">The route of the attempt.</param>
    /// <param name="remaining">The time that is left for attempts.</param>
    public TimeSpan TimeFor(RouteHop hop, TimeSpan remaining)
    {
        if (hop.IsNearby)
        {
            return NearbyTimeout < remaining / 2 ? NearbyTimeout : remaining / 2;
        }

        var (first, doublings) = hop.IsKnownLeader ? (options.AttemptTimeout, _leaderTimeouts) : (options.ProbeTimeout, _probeTimeouts);
        var time = first * (1 << Math.Min(doublings, MaxDoublings));

        // A replica that is cut off from the leader waits for an election that never comes. Do not let it use the whole timeout of a short request, or the
        // leader would never be found.
        var most = hop.IsKnownLeader ? remaining : remaining / map.ReplicasPerBucket;
        return time < most ? time : most;
    }

    /// <summary>Records the result of an attempt.</summary>
    /// <param name="hop">The route of the attempt.</param>
    /// <param name="verdict">How it ended.</param>
    /// <param name="leader">The leader according to the replica; <see cref="DatacenterId.None"/> if it named none.</param>
    /// <param name="usedItsTime">Whether it ended because <see cref="TimeFor"/> was over.</param>
    public void Note(RouteHop hop, AttemptVerdict verdict, DatacenterId leader, bool usedItsTime)
    {
        if (hop.IsNearby)
        {
            // A follower that could not serve the read may know less than the hint.
            if ((verdict == AttemptVerdict.Settled || hints.Find(bucket) == DatacenterId.None) && map.Topology.FindSilo(leader) is not null)
            {
                hints.Learn(bucket, leader);
            }

            return;
        }

        _attemptsSincePause++;
        _refused = verdict == AttemptVerdict.Throttled ? DatacenterId.None : hop.Target;
        if (usedItsTime)
        {
            (hop.IsKnownLeader ? ref _leaderTimeouts : ref _probeTimeouts)++;
        }

        if (anyReplica)
        {
            return;
        }

        if (verdict == AttemptVerdict.Settled)
        {
            hints.Learn(bucket, hop.Target);
        }
        else if (verdict != AttemptVerdict.Throttled)
        {
            if (leader != hop.Target && map.Topology.FindSilo(leader) is not null)
            {
                hints.Learn(bucket, leader);
            }
            else
            {
                hints.Drop(bucket, hop.Target);
            }
        }
    }

    /// <summary>Begins a pause and returns its length.</summary>
    /// <param name="random">Picks the pause from the upper half of the backoff interval, so that requests that failed together do not retry together.</param>
    public TimeSpan Pause(IRandomSource random)
    {
        _attemptsSincePause = 0;
        var longest = options.FirstRetryDelay * Math.Pow(2, Math.Min(_pauses++, MaxDoublings));
        longest = longest < options.MaxRetryDelay ? longest : options.MaxRetryDelay;
        const int steps = 1024;
        return longest * ((steps + random.Next(steps)) / (2.0 * steps));
    }

    /// <summary>Returns the silo of a usable replica in this datacenter, unless that is the given leader.</summary>
    public SiloId FindNearby(SiloId leader) =>
        map.SiloOf(bucket, client.Home) is var silo && silo != leader && silo != map.WitnessOf(bucket)
        && map.IsHeldBy(bucket, silo) && client.IsReachable(silo) && !client.Lags(silo) ? silo : SiloId.None;

    private bool TryProbe(out RouteHop hop)
    {
        // An unhealthy datacenter rarely leads and may lag, so it is tried last in the first round. One that has just refused or timed out is retried
        // immediately only if there is no other.
        return (_pauses == 0 && TryProbe(_refused, needsHealth: true, out hop))
            || TryProbe(_refused, needsHealth: false, out hop)
            || TryProbe(DatacenterId.None, needsHealth: false, out hop);
    }

    private bool TryProbe(DatacenterId except, bool needsHealth, out RouteHop hop)
    {
        var ring = map.SearchOrderOf(bucket);
        for (var i = 0; i < ring.Length; i++)
        {
            var place = (_next + i) % ring.Length;
            var candidate = ring[anyReplica ? LocalFirst(ring, place) : place];
            if (candidate != except && client.IsReachable(candidate)
                && (!needsHealth || (anyReplica ? !client.Lags(candidate) : client.IsFitToLead(candidate))))
            {
                _next = (place + 1) % ring.Length;
                hop = new RouteHop(candidate, DatacenterId.None, IsKnownLeader: anyReplica);
                return true;
            }
        }

        hop = default;
        return false;
    }

    /// <summary>Maps <paramref name="place"/> in the local-first order to an index in the ring.</summary>
    private int LocalFirst(ReadOnlySpan<DatacenterId> ring, int place)
    {
        var local = ring.IndexOf(map.SiloOf(bucket, map.Topology.HomeOf(client.Local)));
        return local < 0 || place > local ? place : place == 0 ? local : place - 1;
    }

    private bool TryFindRelay(DatacenterId leader, out DatacenterId relay)
    {
        var ring = map.SilosOf(bucket);
        var all = map.Topology.Silos;

        // Prefer the bucket's own datacenters, because they talk to its leader. Each attempt starts at the next candidate.
        var count = ring.Length + all.Length;
        for (var i = 0; i < count; i++)
        {
            var place = (_relays + i) % count;
            relay = place < ring.Length ? ring[place] : all[place - ring.Length].Id;
            if (relay != client.Local && relay != leader && client.IsReachable(relay))
            {
                _relays = place + 1;
                return true;
            }
        }

        relay = DatacenterId.None;
        return false;
    }
}
