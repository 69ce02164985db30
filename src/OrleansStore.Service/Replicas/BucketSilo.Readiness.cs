using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Tracks the availability of the buckets. Ticks update the counts after a change, so that readiness queries are cheap.</content>
public sealed partial class BucketSilo
{
    // During a membership change the counts can change while the cluster view stays the same, so recount periodically.
    private static readonly TimeSpan CountInterval = TimeSpan.FromMilliseconds(500);

    // Longer than an election plus the resolution of a transaction. Older locks need an operator's attention.
    private static readonly TimeSpan LockedKeyThreshold = TimeSpan.FromSeconds(5);

    private volatile BucketReach? _reach;
    private volatile LockedKeys? _lockedKeys;
    private MonotonicTime _nextLockCheck;
    private ClusterView? _countedIn;
    private MonotonicTime _countedAt;
    private int _failedReplicas;
    private bool _isLossLogged;

    /// <inheritdoc/>
    public string? NotReadyReason => Readiness.NotReadyReason;

    /// <inheritdoc/>
    public Readiness Readiness => ReadinessDecider.Decide(GatherFacts());

    /// <summary>Collects the readiness facts of this process's buckets without waking any.</summary>
    public ReadinessFacts GatherFacts()
    {
        var storage = _storage;
        return new ReadinessFacts
        {
            IsStopping = _isStopping,
            IsStorageOpen = storage is not null,
            StorageFailure = storage?.Failure?.Message,
            StorageImpediment = storage?.Impediment,
            Buckets = _reach,
            LockedKeys = _lockedKeys,
            CatchUp = _catchUp,
            OlderReleases =
            [
                .. Placement.Topology.Datacenters.Where(
                    datacenter => datacenter.Id != Local && IsReachable(datacenter.Id) && _environment.Links.FeatureLevelOf(datacenter.Id) < PositionsLevel)
                    .Select(static datacenter => datacenter.Name),
            ],
            FailedReplicas = Volatile.Read(ref _failedReplicas),
            Unreachable =
            [
                .. _environment.Links.Status().Where(static link => link.State != LinkState.Up)
                    .Select(link => new UnreachableDatacenter(NameOf(link.Peer), link.Reason))
            ],
            IsDiskFull = storage is { Space: not DiskSpaceState.Ample },
            IsMemoryShort = _clusterView.IsMemoryShort,
            ClockComplaint = _clockSkew,
        };
    }

    private string NameOf(DatacenterId datacenter) => Placement.Topology.Find(datacenter)?.Name ?? datacenter.ToString();

    private string NameOf(BucketId bucket) => Placement.KeyspaceOf(bucket) is { } keyspace ? $"{bucket.Number} of keyspace {keyspace.Name}" : $"{bucket}";

    /// <summary>Called with each tick.</summary>
    private void FindLockedKeys()
    {
        if (Now < _nextLockCheck)
        {
            return;
        }

        _nextLockCheck = Now + (2 * CountInterval);
        var stuck = new SortedList<BucketId, BucketHost.SeenPart>();
        foreach (var (bucket, host) in _active)
        {
            if (host.OldestPart is { } part && Now - part.Since >= LockedKeyThreshold)
            {
                stuck[bucket] = part;
            }
        }

        _lockedKeys = stuck.Count == 0 ? null : DescribeLocks(stuck);
    }

    private LockedKeys DescribeLocks(SortedList<BucketId, BucketHost.SeenPart> stuck)
    {
        var others = stuck.Values.SelectMany(static seen => seen.Part.Others).Select(static other => other.Bucket).Distinct().Order().ToList();

        // If all participants seem to have a majority, any of them may be the one that does not respond.
        var silent = others.FindAll(bucket => IsBucket(bucket) && !ReachOf(bucket, _clusterView).HasMajority);
        return new LockedKeys(
            [.. stuck.Keys.Select(NameOf)], [.. (silent.Count > 0 ? silent : others).Select(NameOf)], stuck.Values.Max(seen => Now - seen.Since));
    }

    private void CountReach()
    {
        var cluster = _clusterView;
        var isSteady = _reach is { WithoutMajority: 0, Lost: 0 } && !IsAnyJoining();
        if (ReferenceEquals(cluster, _countedIn) && (isSteady || Now - _countedAt < CountInterval))
        {
            return;
        }

        (_countedIn, _countedAt) = (cluster, Now);
        var (without, lost) = (0, 0);
        var pinned = (Total: 0, WithoutMajority: 0);
        foreach (var bucket in Placement.AllBuckets)
        {
            var (hasMajority, isLost) = ReachOf(bucket, cluster);
            without += hasMajority ? 0 : 1;
            lost += isLost ? 1 : 0;
            pinned = Placement.LayoutOf(bucket).IsRing ? pinned : (pinned.Total + 1, pinned.WithoutMajority + (hasMajority ? 0 : 1));
        }

        _reach = new BucketReach(Placement.AllBuckets.Length, without, lost) { Pinned = pinned };
        if (lost > 0 && !_isLossLogged)
        {
            LogBucketsLost(lost, Placement.AllBuckets.Length);
        }

        _isLossLogged = lost > 0;
    }

    private (bool HasMajority, bool IsLost) ReachOf(BucketId bucket, ClusterView cluster) =>
        StatusOf(bucket) is { Config: { } config } && config.IsMember(Members.Current(Local))
            ? GroupReach.Of(config, cluster, Members)
            : (GroupReach.HasMajority(Placement.DatacentersOf(bucket), cluster, Members), false);

    private bool IsAnyJoining()
    {
        foreach (var datacenter in Placement.Topology.Datacenters)
        {
            if (Members.IsJoining(datacenter.Id))
            {
                return true;
            }
        }

        return false;
    }
}
