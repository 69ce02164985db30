using OrleansStore.Consensus;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Splits;
using OrleansStore.Service.Silos;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Measures the size and the load of the local replicas, without waking any. Safe for concurrent use.</summary>
internal sealed class LoadMeter(
    HostTable hosts, SettledReplicas settled, SiloTopology topology, PeerReachability peers, SiloStorage storage, SiloClock clock, SplitDriver splits,
    SnapshotReceiver snapshots, long? capacityBytes)
{
    // Sixty samples cover five minutes.
    private const int MaxSamples = 60;
    private const int SamplesOfJoin = 3;

    // With fewer processors, the other work of a silo leaves none free for a second bucket.
    private const int ProcessorsToShare = 4;
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecentTime = TimeSpan.FromHours(1);

    private volatile Dictionary<BucketId, Sample> _samples = [];
    private MonotonicTime _sampledAt;
    private volatile int _samplesSinceStart;
    private volatile int _samplesSinceArrival;

    public void Tick()
    {
        var elapsed = clock.Now - _sampledAt;
        if (elapsed < SampleInterval)
        {
            return;
        }

        _sampledAt = clock.Now;
        Dictionary<BucketId, Sample> samples = [];
        foreach (var host in hosts.All)
        {
            if (host.LastStatus is { } status && status.Config.IsVoter(topology.LocalReplica) && !topology.HasDeparted(host.Bucket))
            {
                var total = host.Mailbox.ProcessedRequests + (long)status.Applied.Value;
                if (!_samples.TryGetValue(host.Bucket, out var last))
                {
                    // A replica that has not just arrived was idle until now, so its mean covers the same time as the others.
                    var hasArrived = HasArrivedSinceStart(host.Bucket);
                    _samplesSinceArrival = hasArrived ? 0 : _samplesSinceArrival;
                    last = hasArrived ? new(total, [], Rate: 0, clock.Now + RecentTime) : new(total, new(new float[_samplesSinceStart]), Rate: 0, default);
                }

                var turns = last.Turns.Add(clock.Now, host.Mailbox.TurnTime, status.Splits, host.Mailbox.Halves);
                samples[host.Bucket] = last.Add(total, elapsed) with { Turns = turns };
            }
        }

        _samples = samples;
        _samplesSinceStart = Math.Min(_samplesSinceStart + 1, MaxSamples);
        _samplesSinceArrival = Math.Min(_samplesSinceArrival + 1, MaxSamples);
    }

    /// <exception cref="StoreException">The storage is not open.</exception>
    public SiloLoad Measure()
    {
        var space = storage.Current?.Statistics.Space ?? throw new StoreException(ErrorCode.Unavailable, "Its storage is not open yet.", isTransient: true);
        var (placement, commits, volume) = (topology.Placement, storage.ListCommits(), Math.Max(space.VolumeBytes, 1));
        var buckets = placement.AllBuckets.Where(bucket => !placement.IsNewChild(bucket)).Where(
            bucket => placement.IsHeldBy(bucket, topology.Local) || (commits.ContainsKey(bucket) && !topology.HasDeparted(bucket)));
        return new SiloLoad(
            placement.Topology.Epoch, capacityBytes ?? volume, Math.Max(0, space.AvailableBytes - space.ReserveBytes),
            1 - ((double)space.AvailableBytes / volume), [.. buckets.Select(bucket => Measure(placement, bucket, commits))])
        {
            AvailableBytes = space.AvailableBytes,
            ReserveBytes = space.ReserveBytes,
            RewriteBytes = space.RewriteBytes,
            CatchUpBytes = snapshots.AwaitedBytes,
            IsSpaceUnknown = space.VolumeBytes == 0,
            HasJustStarted = _samplesSinceStart < MaxSamples,
            HasShortMeans = _samplesSinceArrival < MaxSamples,
            IsJoining = topology.Members.IsJoining(topology.Local),
            IsJoinOverdue = topology.Members.IsJoining(topology.Local) && _samplesSinceStart >= SamplesOfJoin,
            Unreachable = [.. placement.Topology.Silos.Select(static silo => silo.Id).Where(silo => !peers.IsReachable(silo))],
        };
    }

    /// <inheritdoc cref="ReplicaLoad.IsBusy"/>
    public bool IsBusy(BucketId bucket) =>
        _samples.GetValueOrDefault(bucket).Turns.IsBusy && hosts.StatusOf(bucket)?.Role == RaftRole.Leader
        && (Environment.ProcessorCount >= ProcessorsToShare || HasSibling(topology.Placement.Topology));

    private bool HasSibling(Topology store) => store.Silos.Count(silo => silo.Datacenter == store.HomeOf(topology.Local)) > 1;

    private bool HasArrivedSinceStart(BucketId bucket) => !storage.FoundAtStart.ContainsKey(bucket) && !topology.HasFoundingIncarnation(bucket);

    private ReplicaLoad Measure(PlacementMap placement, BucketId bucket, Dictionary<BucketId, LogIndex> commits)
    {
        var (status, sample) = (hosts.StatusOf(bucket), _samples.GetValueOrDefault(bucket));

        // A child moves with its parent until the doubling is closed.
        BucketId[] halves = placement.IsSplitting(bucket) ? [bucket, bucket with { Number = placement.RangeOf(bucket).Child.Number }] : [bucket];
        return new ReplicaLoad(bucket.Packed, halves.Sum(half => hosts.StatusOf(half)?.RecordBytes ?? storage.SnapshotBytesOf(half)), sample.Rate)
        {
            StoredBytes = halves.Sum(storage.StoredBytesOf),
            SplitWaitsFor = splits.ObstacleOf(bucket),
            SplitLacksSpace = status is { SplitLacksSpace: true },
            LacksSpace = Array.Exists(halves, snapshots.LacksSpaceFor),
            Leads = status?.Role == RaftRole.Leader,
            IsBusy = IsBusy(bucket) && sample.Turns.Splits == placement.RangeOf(bucket).Splits,
            IsRecent = sample == default ? HasArrivedSinceStart(bucket) : clock.Now < sample.RecentUntil,
            IsArriving = placement.LearnersOf(bucket).Contains(topology.Local)
                ? commits.GetValueOrDefault(bucket) == LogIndex.None
                : placement.HasChanged && placement.IsHeldBy(bucket, topology.Local)
                    && ((status is { IsHollow: true } && placement.WitnessOf(bucket) != topology.Local) || settled.VotersOf(bucket, commits) == 0),
        };
    }

    /// <summary>The successive samples of a replica share the queue of its latest rates, which only ticks use.</summary>
    private readonly record struct Sample(long Total, Queue<float> Rates, float Rate, MonotonicTime RecentUntil)
    {
        public TurnShare Turns { get; init; }

        public Sample Add(long total, TimeSpan elapsed)
        {
            if (Rates.Count == MaxSamples)
            {
                Rates.Dequeue();
            }

            Rates.Enqueue((float)(Math.Max(0, total - Total) / elapsed.TotalSeconds));
            return this with { Total = total, Rate = Rates.Average() };
        }
    }
}
