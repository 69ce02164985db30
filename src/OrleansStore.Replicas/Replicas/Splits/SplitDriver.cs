using System.Collections.Concurrent;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Replicas.Upkeep;
using OrleansStore.Service.Wire;
using OrleansStore.Storage.Space;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>Splits the buckets of the open doublings that this silo leads, a few at a time. It stores nothing, so any later leader continues.</summary>
/// <remarks>
/// A replica that has not prepared its halves does that work when it applies the split. It may then use the whole reserve and the ballast, because a bucket
/// cannot move until a majority has divided it. If the space is still too small, it keeps trying, and the status names its silo.
/// </remarks>
internal sealed class SplitDriver(SplitServices services, SiloCalls calls, ClusterMonitor cluster, BucketWaker waker, ContentFeed contents)
{
    private const int MaxRunning = 4;
    private const int MaxAttempts = 4;

    // Large buckets are divided one at a time, because each needs its size again on the disk.
    private const long LargeBytes = 64 << 20;

    private static readonly TimeSpan CallPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    // A preparation that has begun is kept for this long during a backup. Otherwise one that outlasts the pauses of a schedule would never end.
    private static readonly TimeSpan MaxBackupWait = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<BucketId, int> _slots = new();
    private readonly ConcurrentDictionary<BucketId, MonotonicTime> _retryAt = new();

    // The reason why the last attempt for a bucket has ended, and the voter that has refused it.
    private readonly ConcurrentDictionary<BucketId, (string Reason, SiloId Voter)> _obstacles = new();
    private (PlacementMap? Map, List<BucketId> Parents) _open = (null, []);
    private MonotonicTime _nextWake;

    /// <summary>Returns the reason why this silo has not divided its replica, or has not split a bucket that it leads; null if it knows none.</summary>
    public string? ObstacleOf(BucketId bucket) => services.Hosts.StatusOf(bucket) switch
    {
        { SplitLacksSpace: true } =>
            $"{services.Topology.Placement.Topology.NameOf(services.Topology.Local)} cannot finish the split of bucket {bucket.Number}, which needs disk space "
            + $"for a copy of {ByteText.Of(services.Storage.StoredBytesOf(bucket))}. Free some, or add a silo to its datacenter.",
        { Role: RaftRole.Leader } => _obstacles.GetValueOrDefault(bucket).Reason,
        _ => null,
    };

    public void Tick()
    {
        var (map, now) = (services.Topology.Placement, services.Clock.Now);
        if (_open.Map != map)
        {
            _open = (map, ListParents(map));
            _retryAt.Clear();
            _obstacles.Clear();
            HoldSpace();
        }

        var wakes = now >= _nextWake;
        if (wakes)
        {
            _nextWake = now + RetryDelay;
            HoldSpace();
        }

        foreach (var bucket in _open.Parents)
        {
            var (host, range) = (services.Hosts.Find(bucket), map.RangeOf(bucket));
            if (host?.LastStatus?.Splits > range.Splits)
            {
                _obstacles.TryRemove(bucket, out _);
                WakeChild(bucket with { Number = range.Child.Number }, wakes);
            }
            else if (host is { IsAwake: true, LastStatus: { Role: RaftRole.Leader } status })
            {
                TryStart(bucket, range, slots: status.RecordBytes > LargeBytes ? MaxRunning : 1);
            }
            else if (wakes && host?.IsAwake != true && services.Topology.LeadersOf(bucket).Contains(services.Topology.Local))
            {
                waker.Wake(bucket);
            }
        }
    }

    // The keyspaces that are furthest beyond their size come first.
    private List<BucketId> ListParents(PlacementMap map) =>
    [
        .. map.AllBuckets.Where(map.IsSplitting).GroupBy(static bucket => bucket.Keyspace)
            .OrderByDescending(keyspace => keyspace.Max(bucket => FillOf(map, bucket))).SelectMany(static keyspace => keyspace),
    ];

    private double FillOf(PlacementMap map, BucketId bucket) => (double)(services.Hosts.StatusOf(bucket)?.RecordBytes ?? 0)
        / (map.Topology.SplitPlanOf(bucket.Keyspace).SplitBytes is > 0 and var bytes ? bytes : SplitPlan.DefaultSplitBytes);

    // A replica may have to divide a committed split after it has lost its prepared halves.
    private void HoldSpace() =>
        services.Storage.Current?.Account?.Ballast?.WantSurplus(SpaceLevels.ToRewrite(_open.Parents.Select(services.CopyBytesOf).DefaultIfEmpty().Max()));

    // After a crash, a child may have only its snapshot, and nothing else would load it.
    private void WakeChild(BucketId child, bool isDue)
    {
        if (isDue && services.Hosts.StatusOf(child) is null or { Leader.Value: 0 })
        {
            waker.Wake(child);
        }
    }

    private void TryStart(BucketId bucket, HashRange range, int slots)
    {
        if (services.Clock.Now >= _retryAt.GetValueOrDefault(bucket) && _slots.Sum(static each => each.Value) + slots <= MaxRunning
            && _slots.TryAdd(bucket, slots))
        {
            services.Work.Run("split-proposal", async () =>
            {
                try
                {
                    await SplitAsync(bucket, range);
                }
                finally
                {
                    // The delays differ, or two leaders could take the space of each other's voters again and again.
                    _retryAt[bucket] = services.Clock.Now + (RetryDelay * (1 + (bucket.Number % 7 / 7.0)));
                    _slots.TryRemove(bucket, out _);
                }
            });
        }
    }

    private async Task SplitAsync(BucketId bucket, HashRange range)
    {
        var keptUntil = services.Clock.Now;
        for (var attempts = 0; attempts < MaxAttempts;)
        {
            keptUntil = contents.BackupPausesSplits ? keptUntil : services.Clock.Now + MaxBackupWait;
            if (services.Hosts.Find(bucket) is not { LastStatus: { } status } host
                || !CanSplit(bucket, range, status, ignoresBackups: services.Clock.Now < keptUntil)
                || await PrepareAsync(bucket, range, status.Config) is not { } areReady)
            {
                return;
            }

            if (areReady && !contents.BackupPausesSplits)
            {
                attempts++;
                host.Post(new HostInput.IfLoaded(replica =>
                {
                    if (replica.CanChangeMembers && CanSplit(bucket, range, replica.Status))
                    {
                        replica.SplitGate.Begin(range, services.Clock.Now);
                    }
                }));
            }

            var pause = areReady ? RetryDelay : CallPause;
            await services.StageChanged.TryWaitUntilAsync(() => host.LastStatus?.Splits > range.Splits, pause, services.Work.Stopping);
        }

        if (services.Hosts.StatusOf(bucket) is { } last && last.Splits == range.Splits)
        {
            // Prepared replicas do not flush, so they must not wait for long for a bucket that does not come to rest.
            _obstacles[bucket] = (last.ApplyWaitsFor is null
                ? $"Bucket {bucket.Number} has transactions or leases that wait for other buckets."
                : $"The leader of bucket {bucket.Number} has not stored its halves yet. Check its disk.", SiloId.None);
            await services.DelayAsync(3 * RetryDelay);
        }
    }

    /// <summary>Asks the voters to prepare. Returns whether all are ready, or null if one refuses.</summary>
    private async Task<bool?> PrepareAsync(BucketId bucket, HashRange range, GroupConfig config)
    {
        // The others would copy their tables in vain while one voter refuses.
        var request = Divisions.EncodeRequest(bucket, range);
        var (voters, refuser) = (config.Voters.Select(static voter => new SiloId(voter.Datacenter)).ToList(), _obstacles.GetValueOrDefault(bucket).Voter);
        if (voters.Contains(refuser) && await AskAsync(refuser) is null)
        {
            return null;
        }

        _obstacles.TryRemove(bucket, out _);
        var answers = await Task.WhenAll(voters.ConvertAll(AskAsync));
        return answers.Contains(null) ? null : !answers.Contains(false);

        async Task<bool?> AskAsync(SiloId voter)
        {
            var (body, failure) = await calls.CallAsync(voter, SiloTopic.PrepareSplit, request, CallTimeout);
            if (failure is not null)
            {
                _obstacles[bucket] = ($"{services.Topology.Placement.Topology.NameOf(voter)} cannot divide bucket {bucket.Number}. {failure}", voter);
            }

            return failure is null ? body.Span is [1] : null;
        }
    }

    /// <summary>Whether a replica can lead its voters through the split now.</summary>
    private bool CanSplit(BucketId bucket, HashRange range, ReplicaStatus status, bool ignoresBackups = false)
    {
        if (status is not { Role: RaftRole.Leader, IsHollow: false } || status.Splits != range.Splits)
        {
            return false;
        }

        // A voter checks its own disk. A check here would end a preparation because of the space that it uses itself.
        var (config, view) = (status.Config, cluster.View);
        var reason = !ignoresBackups && contents.BackupPausesSplits ? "A backup is running."
            : Describe(view.FindUnreachable(config).Find(member => config.IsVoter(member) || status.IsChangingMembers), "cannot be reached")
            ?? Describe(
                config.Voters.FirstOrDefault(voter => view.ConditionOf(new SiloId(voter.Datacenter)).HasFlag(DatacenterCondition.MemoryFull)),
                "is short of memory")
            ?? (config.IsJoint || status.IsChangingMembers ? $"Bucket {bucket.Number} is moving." : null);
        if (reason is not null)
        {
            _obstacles[bucket] = (reason, SiloId.None);
        }

        return reason is null;

        string? Describe(ReplicaId member, string problem) =>
            member == ReplicaId.None ? null : $"{services.Topology.Placement.Topology.NameOf(new SiloId(member.Datacenter))} {problem}.";
    }
}
