using System.Collections.Concurrent;
using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>The topology that this process follows, and what it knows of the buckets that are still moving towards it. Safe for concurrent use.</summary>
internal sealed class SiloTopology(DatacenterId local, IMemberDirectory members, PlacementMap initial)
{
    // Held while a new topology is being adopted.
    private readonly Lock _gate = new();

    // Buckets whose group is known to no longer include this datacenter in the current topology.
    private readonly ConcurrentDictionary<BucketId, bool> _departed = new();

    // The last known voters of the buckets that are still moving.
    private readonly ConcurrentDictionary<BucketId, DatacenterId[]> _voters = new();

    // The latest estimates, which count only for buckets whose voters have not been confirmed since the start.
    private readonly ConcurrentDictionary<BucketId, SiloId[]> _likelyVoters = new();
    private volatile PlacementMap _placement = initial;
    private volatile ImmutableDictionary<KeyspaceId, DatacenterId> _claimants = [];

    /// <summary>The silo of this process.</summary>
    public SiloId Local => local;

    /// <summary>The datacenter of this process.</summary>
    public DatacenterId Home { get; } = initial.Topology.HomeOf(local);

    /// <summary>The current incarnation of this datacenter.</summary>
    public ReplicaId LocalReplica => members.Current(local);

    public IMemberDirectory Members => members;

    public NewChildren Children { get; } = new();

    /// <summary>The silos that reported no positions at the last check of the moves. One whose storage is closed still has its links.</summary>
    public SiloId[] Silent { get; set; } = [];

    /// <summary>The target placement of the buckets; their logs define the actual members. It can be replaced at any time, so two reads may differ.</summary>
    public PlacementMap Placement => _placement;

    /// <summary>Whether the voters of a bucket may differ from the assigned ones.</summary>
    public bool HasMoves => !_voters.IsEmpty || !_likelyVoters.IsEmpty;

    /// <summary>The buckets that have moved away from this datacenter.</summary>
    public IEnumerable<BucketId> Departed => _departed.Keys;

    /// <summary>The datacenters that have claimed the leaders of keyspaces for their callers. The object is replaced only if a claim changes.</summary>
    public ImmutableDictionary<KeyspaceId, DatacenterId> Claimants => _claimants;

    /// <summary>Changes <see cref="Claimants"/>. Calls must not overlap.</summary>
    public void SetClaimant(KeyspaceId keyspace, DatacenterId claimant) =>
        _claimants = claimant == DatacenterId.None ? _claimants.Remove(keyspace) : _claimants.SetItem(keyspace, claimant);

    /// <summary>Adopts a topology if it supersedes the current one (invariant "epochs only rise").</summary>
    /// <param name="next">The new topology.</param>
    /// <param name="complete">Runs once <see cref="Placement"/> returns the new topology, and before <see cref="ReadAdopted"/> does.</param>
    /// <returns>The previous topology; null if the new one was ignored.</returns>
    public PlacementMap? Adopt(PlacementMap next, Action complete)
    {
        lock (_gate)
        {
            var before = _placement;
            if (!next.Topology.Supersedes(before.Topology))
            {
                return null;
            }

            foreach (var bucket in next.AllBuckets.Where(before.Contains))
            {
                // Assume the old voters until a move check finds the current ones.
                if (!before.SilosOf(bucket).SequenceEqual(next.SilosOf(bucket)))
                {
                    _voters.TryAdd(bucket, before.SilosOf(bucket).ToArray());
                }
            }

            _placement = next;

            // No move is pending for deleted buckets.
            foreach (var bucket in _voters.Keys.Concat(_likelyVoters.Keys).Where(bucket => !next.Contains(bucket)))
            {
                _voters.TryRemove(bucket, out _);
                _likelyVoters.TryRemove(bucket, out _);
            }

            complete();

            // A bucket may have come back in an epoch that this process has missed.
            foreach (var bucket in _departed.Keys.Where(
                bucket => next.Topology.Epoch != before.Topology.Epoch.Next || !next.Contains(bucket) || next.IsHeldBy(bucket, local)))
            {
                _departed.TryRemove(bucket, out _);
            }

            return before;
        }
    }

    /// <summary>As <see cref="Placement"/>, but waits until a concurrent adoption is complete. A peer that sees the epoch relies on that.</summary>
    public PlacementMap ReadAdopted()
    {
        lock (_gate)
        {
            return _placement;
        }
    }

    /// <summary>Whether the group of a bucket is known to no longer include this datacenter.</summary>
    public bool HasDeparted(BucketId bucket) => _departed.ContainsKey(bucket);

    /// <summary>The last known voters of a bucket that is moving; null for other buckets.</summary>
    public DatacenterId[]? VotersWhileMoving(BucketId bucket) => _voters.GetValueOrDefault(bucket);

    /// <summary>The voters of any bucket, as of the last check of the moves.</summary>
    public ReadOnlySpan<SiloId> LastKnownVoters(BucketId bucket) => LastKnownVoters(Placement, bucket);

    /// <summary>The same for a bucket of a given placement, which the present one may have deleted.</summary>
    public ReadOnlySpan<SiloId> LastKnownVoters(PlacementMap map, BucketId bucket) =>
        (VotersWhileMoving(bucket) ?? _likelyVoters.GetValueOrDefault(bucket)) is { } voters ? voters : map.SilosOf(bucket);

    public void AssumeVoters(BucketId bucket, SiloId[] voters) => _likelyVoters[bucket] = voters;

    public void RecordVoters(BucketId bucket, DatacenterId[] voters) => _voters[bucket] = voters;

    /// <summary>Records that a bucket has reached its target in the given placement.</summary>
    /// <returns>Whether this call is the first to find that the group no longer includes this datacenter.</returns>
    public bool RecordArrival(PlacementMap placement, BucketId bucket)
    {
        lock (_gate)
        {
            // The topology may have changed since the query, and the bucket may be moving back.
            if (_placement != placement)
            {
                return false;
            }

            _voters.TryRemove(bucket, out _);
            _likelyVoters.TryRemove(bucket, out _);
            return !placement.IsHeldBy(bucket, local) && _departed.TryAdd(bucket, true);
        }
    }

    /// <summary>Whether the keyspace of a bucket was deleted. An unknown keyspace does not count, because it may just have been created.</summary>
    public bool IsDeleted(BucketId bucket) => bucket.Keyspace.Value <= Placement.Topology.LastKeyspace.Value && !Placement.Contains(bucket with { Number = 0 });

    /// <summary>The buckets that should have a voter in this datacenter.</summary>
    public IEnumerable<BucketId> ListOwnBuckets() => Placement.AllBuckets.Where(bucket => Placement.SilosOf(bucket).Contains(local));

    /// <summary>The datacenters that may lead a bucket, in order of preference: its voters without the witness.</summary>
    public ReadOnlySpan<DatacenterId> LeadersOf(BucketId bucket)
    {
        var placement = Placement;
        return placement.SilosOf(bucket)[..^(placement.WitnessOf(bucket) == DatacenterId.None ? 0 : 1)];
    }

    /// <summary>The founding replica of a bucket in a datacenter, if that datacenter is a founder.</summary>
    public ReplicaId FounderOf(BucketId bucket, DatacenterId datacenter) =>
        Placement.KeyspaceOf(bucket) is { } keyspace ? keyspace.FounderOf(datacenter) : members.Founding(datacenter);

    /// <summary>Whether this datacenter still has the incarnation that it had when a bucket was founded.</summary>
    public bool HasFoundingIncarnation(BucketId bucket) => !Placement.IsChild(bucket) && LocalReplica == FounderOf(bucket, local);

    /// <summary>Whether the incarnation of any datacenter differs from one that may have founded a bucket.</summary>
    public bool WasAnyReplaced() => Placement.Topology.Silos.Any(datacenter => WasReplaced(datacenter.Id));

    /// <summary>Whether one of the incarnations that founded a keyspace has been replaced, or is joining and so waits for its buckets.</summary>
    public bool HasUnsettledFounder(Keyspace keyspace) => keyspace.Founders.Any(
        founder => new DatacenterId(founder.Datacenter) is var silo && (members.Current(silo) != founder || members.IsJoining(silo)));

    private bool WasReplaced(DatacenterId datacenter) =>
        members.Current(datacenter) is var current
        && (current != members.Founding(datacenter) || Placement.Topology.Keyspaces.Any(keyspace => keyspace.FounderOf(datacenter) != current));
}
