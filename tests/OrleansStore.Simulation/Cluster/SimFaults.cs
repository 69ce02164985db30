using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>How hostile one run is; drawn from its seed.</summary>
internal sealed class SimFaults
{
    /// <summary>The seeds that are multiples of this give long runs.</summary>
    public const int LongOneIn = 32;

    private static readonly int[] AwakeLimits = [0, 0, 1, 1024];

    private int[] _weights = [];

    public required ulong Seed { get; init; }

    /// <summary>Whether the run has many clients and features, and faults for 30 s. Most runs are short, because small ones find most bugs sooner.</summary>
    public required bool IsLong { get; init; }

    /// <summary>
    /// Whether many clients use four keys without a rest, as in one run of twenty. Batches, queues and conflicts are then full when a fault strikes.
    /// </summary>
    public bool IsDense => Seed % 40 is 10 or 31;

    public required SimFeatures Features { get; init; }

    /// <summary>Whether every bucket has enough voters to lose one. Otherwise only losses that the store has approved occur.</summary>
    public bool SurvivesLosses => Datacenters >= 3 && !Uses(SimFeatures.FewVoters);

    /// <summary>The time that bytes take from one datacenter to another.</summary>
    public required TimeSpan Latency { get; init; }

    /// <summary>How many unused buckets a silo keeps awake.</summary>
    public required int MaxAwakeBuckets { get; init; }

    /// <summary>The number of datacenters that found the store.</summary>
    public int Datacenters => Uses(SimFeatures.OneDatacenter) ? 1
        : Uses(SimFeatures.TwoDatacenters) ? 2
        : Uses(SimFeatures.FourDatacenters) ? 4
        : Uses(SimFeatures.FiveDatacenters) ? 5 : 3;

    public required int ReplicationFactor { get; init; }

    /// <summary>Per mille of payloads that are lost, and that arrive twice.</summary>
    public required int LossPerMille { get; init; }

    public required int DuplicatePerMille { get; init; }

    /// <summary>Payloads take up to this long, each on its own, so they overtake each other.</summary>
    public required int MaxDelayMs { get; init; }

    /// <summary>A write or sync of the disk takes up to this long.</summary>
    public required int MaxDiskMs { get; init; }

    /// <summary>Mean time between two faults.</summary>
    public required int FaultEveryMs { get; init; }

    /// <summary>The percentage of topology changes that <see cref="AimedFaults"/> disturbs.</summary>
    public required int AimedPercent { get; init; }

    /// <summary>Monotonic clocks run up to this much too fast or slow; within the drift bound.</summary>
    public required int DriftPerMille { get; init; }

    /// <summary>Buckets sleep after this long without requests.</summary>
    public required int HibernateAfterMs { get; init; }

    /// <summary>How long a bucket that sleeps stays in memory.</summary>
    public required TimeSpan UnloadAfter { get; init; }

    /// <summary>Log bytes after which a bucket is snapshotted.</summary>
    public required int SnapshotLogBytes { get; init; }

    public bool IsDistant => Uses(SimFeatures.Distant);

    public bool ReleasesDiffer => Uses(SimFeatures.Upgrades);

    public bool DriftIsBeyondBound => Uses(SimFeatures.DriftBeyondBound);

    public bool ClocksAreDaysOff => Uses(SimFeatures.ClockDaysOff);

    public bool ClocksAreFastAtFirst => Uses(SimFeatures.ClocksFastAtFirst);

    /// <summary>Whether clocks, and the time of buckets, may differ by minutes or more.</summary>
    public bool ClocksAreWrong => ClocksAreDaysOff || ClocksAreFastAtFirst;

    /// <summary>Whether wall clocks differ by no more than the datacenters allow for, so that leases end in time by the clock of every leader.</summary>
    public bool ClocksAgree => !Uses(SimFeatures.ClocksDiffer);

    /// <summary>
    /// What buckets remember of requests, and for how long: in some runs so short that they forget. It must be longer than a request lives, and clocks jump.
    /// </summary>
    public TimeSpan KeyRetention => Uses(SimFeatures.ShortRetention) ? TimeSpan.FromSeconds(20) : BucketLimits.Default.KeyRetention;

    /// <summary>
    /// How far a wall clock that jumps gets from the time. Jumps add up: buckets refuse sessions of clocks that are over a minute ahead of others, and forget
    /// too early what they are to remember for seconds.
    /// </summary>
    public TimeSpan MaxWallOffset => TimeSpan.FromSeconds(KeyRetention < BucketLimits.Default.KeyRetention ? 5 : 20);

    /// <summary>The limits of buckets. The history is short, unless watches are compared with it.</summary>
    public BucketLimits Limits =>
        Uses(SimFeatures.Http) ? BucketLimits.Default : BucketLimits.Default with { MaxHistoryEvents = 50, KeyRetention = KeyRetention };

    /// <summary>What routers go by: a client can ask for less time than its request is remembered.</summary>
    public RouterOptions Router => Uses(SimFeatures.ShortRetention) ? new() { Limits = Limits, MaxTimeout = KeyRetention * 0.75 } : new();

    /// <summary>The store assumes that a tenth of its disk reserve holds the uncommitted entries of a bucket. With large values, 5 % would not.</summary>
    public long MinReserveBytes => Uses(SimFeatures.LargeValues) && Uses(SimFeatures.SmallDisks) ? 4 << 20 : 0;

    public static SimFaults Draw(ulong seed)
    {
        var random = new SplitMix64(~seed);
        var isLong = seed % LongOneIn == 0;
        var features = FeatureDraw.Draw(random, seed, isLong);
        var isDistant = features.HasFlag(SimFeatures.Distant);
        var faults = new SimFaults
        {
            Seed = seed,
            IsLong = isLong,
            Features = features,
            Latency = TimeSpan.FromMilliseconds((isDistant ? 8 : 0.5) * (1 + (random.Next(3) * random.Next(3)))),
            ReplicationFactor = features.HasFlag(SimFeatures.FiveDatacenters) && random.Next(2) == 0 ? 5 : 3,
            LossPerMille = Math.Max(0, random.Next(5) - 1) * 20,
            DuplicatePerMille = random.Next(3) * 40,
            MaxDelayMs = 1 + (random.Next(4) * random.Next(4) * 15),
            MaxDiskMs = 1 + (random.Next(3) * 8),
            FaultEveryMs = 300 + random.Next(isLong ? 2_500 : 4_000),
            AimedPercent = 30 * random.Next(4),
            DriftPerMille = (random.Next(2) * 40) + (features.HasFlag(SimFeatures.DriftBeyondBound) ? 300 : 0),
            HibernateAfterMs = 500 + (random.Next(3) * 2_000),
            SnapshotLogBytes = (isLong ? 1_000 : 125) << random.Next(6),
            UnloadAfter = features.HasFlag(SimFeatures.EarlyUnload) ? TimeSpan.FromSeconds(2 * random.Next(2)) : TimeSpan.FromHours(1),
            MaxAwakeBuckets = isDistant ? AwakeLimits[random.Next(AwakeLimits.Length)] : 0,
        };

        // Each kind has a rate of its own in each run, often none; but a run with fewer than three kinds shows little.
        do
        {
            faults._weights = [.. Enum.GetValues<SimFaultKind>().Select(_ => DrawWeight(random))];
        }
        while (faults._weights.Count(weight => weight > 0) < 3);

        // Some faults matter most together with a feature, so those runs always have them.
        faults.Favor(SimFaultKind.Replacement, SimFeatures.Datacenters);
        faults.Favor(SimFaultKind.ClockJump, SimFeatures.ClockDaysOff | SimFeatures.ClocksFastAtFirst | SimFeatures.DriftBeyondBound);
        faults.Favor(SimFaultKind.Outage, SimFeatures.Silos);
        faults.Favor(SimFaultKind.Destruction, SimFeatures.Silos);
        faults.Favor(SimFaultKind.Crowding, SimFeatures.SmallDisks);
        faults.Favor(SimFaultKind.TableDamage, SimFeatures.Tables);
        return faults;
    }

    /// <summary>Returns whether the run uses any of these features.</summary>
    public bool Uses(SimFeatures features) => (Features & features) != 0;

    private void Favor(SimFaultKind kind, SimFeatures features) => _weights[(int)kind] += Uses(features) ? 6 : 0;

    private static int DrawWeight(SplitMix64 random) => Math.Max(0, random.Next(8) - 3);

    /// <summary>Draws what goes wrong next.</summary>
    public SimFaultKind DrawKind(IRandomSource random)
    {
        var place = random.Next(_weights.Sum());
        var kind = 0;
        while (place >= _weights[kind])
        {
            place -= _weights[kind++];
        }

        return (SimFaultKind)kind;
    }
}
