using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>How hostile one run is; drawn from its seed.</summary>
internal sealed class SimFaults
{
    private static readonly int[] AwakeLimits = [0, 0, 1, 1024];

    private int[] _weights = [];

    public required ulong Seed { get; init; }

    public SimFeatures Features { get; private set; }

    /// <summary>The number of silos that random datacenters get besides their founding ones.</summary>
    public int AddedSilos { get; init; }

    /// <summary>Whether every bucket has enough voters to lose one. Otherwise the run loses no data.</summary>
    public bool SurvivesLosses => !Uses(SimFeatures.Policies) || Seed % 32 >= 8;

    /// <summary>The time that bytes take from one datacenter to another.</summary>
    public required TimeSpan Latency { get; init; }

    /// <summary>Whether the round trip is so long that followers commit and read for the callers of their datacenter.</summary>
    public required bool IsDistant { get; init; }

    /// <summary>How many unused buckets a silo keeps awake.</summary>
    public int MaxAwakeBuckets { get; private set; }

    public required int Datacenters { get; init; }

    public required int ReplicationFactor { get; init; }

    /// <summary>Per mille of payloads that are lost, and that arrive twice.</summary>
    public int LossPerMille { get; private set; }

    public required int DuplicatePerMille { get; init; }

    /// <summary>Payloads take up to this long, each on its own, so they overtake each other.</summary>
    public int MaxDelayMs { get; private set; }

    /// <summary>A write or sync of the disk takes up to this long.</summary>
    public required int MaxDiskMs { get; init; }

    /// <summary>Mean time between two faults.</summary>
    public int FaultEveryMs { get; private set; }

    /// <summary>Monotonic clocks run up to this much too fast or slow; within the drift bound.</summary>
    public required int DriftPerMille { get; init; }

    /// <summary>Buckets sleep after this long without requests.</summary>
    public required int HibernateAfterMs { get; init; }

    /// <summary>How long a bucket that sleeps stays in memory.</summary>
    public required TimeSpan UnloadAfter { get; init; }

    /// <summary>Whether processes run out of memory for a few seconds now and then.</summary>
    public required bool MemoryIsShortAtTimes { get; init; }

    /// <summary>Log bytes after which a bucket is snapshotted.</summary>
    public required int SnapshotLogBytes { get; init; }

    /// <summary>Bytes of the entries in one message, where there is more than one.</summary>
    public required int MaxAppendBytes { get; init; }

    /// <summary>Whether a process that crashed is back before the leases of leaders have ended, and its links with it.</summary>
    public required bool ReturnsAtOnce { get; init; }

    /// <summary>Whether clients give up waiting for writes while these are under way.</summary>
    public required bool ClientsAreImpatient { get; init; }

    /// <summary>Whether clocks drift further than leases allow for: then reads under a lease may be stale, and nothing else may happen.</summary>
    public bool DriftIsBeyondBound => DriftPerMille > 100;

    /// <summary>Whether the topology changes every few seconds, so that buckets move: each is held by three datacenters of five.</summary>
    public required bool TopologyChanges { get; init; }

    /// <summary>Whether damage to files is that of writes to the wrong place, not flipped bits.</summary>
    public required bool MisdirectsWrites { get; init; }

    /// <summary>Whether the first release founds the store, and processes switch between it and the present one.</summary>
    public required bool ReleasesDiffer { get; init; }

    /// <summary>Whether a wall clock that jumps is days off until it is set right; one at a time, or nobody could tell which are right.</summary>
    public required bool ClocksAreDaysOff { get; init; }

    /// <summary>Whether all wall clocks are an hour fast until faults have come for a while, so that buckets are ahead of the time from then on.</summary>
    public required bool ClocksAreFastAtFirst { get; init; }

    /// <summary>Whether clocks, and the time of buckets, may differ by minutes or more.</summary>
    public bool ClocksAreWrong => ClocksAreDaysOff || ClocksAreFastAtFirst;

    /// <summary>Whether wall clocks differ by no more than the datacenters allow for, so that leases end in time by the clock of every leader.</summary>
    public required bool ClocksAgree { get; init; }

    /// <summary>
    /// What buckets remember of requests, and for how long: in some runs so short that they forget. It must be longer than a request lives, and clocks jump.
    /// </summary>
    public required TimeSpan KeyRetention { get; init; }

    /// <summary>
    /// How far a wall clock that jumps gets from the time. Jumps add up: buckets refuse sessions of clocks that are over a minute ahead of others, and forget
    /// too early what they are to remember for seconds.
    /// </summary>
    public TimeSpan MaxWallOffset => TimeSpan.FromSeconds(KeyRetention < BucketLimits.Default.KeyRetention ? 5 : 20);

    /// <summary>The limits of buckets. The history is short, unless watches are compared with it.</summary>
    public BucketLimits Limits =>
        Uses(SimFeatures.Http) ? BucketLimits.Default : BucketLimits.Default with { MaxHistoryEvents = 50, KeyRetention = KeyRetention };

    /// <summary>What routers go by: a client can ask for less time than its request is remembered.</summary>
    public RouterOptions Router { get; private set; } = new();

    public static SimFaults Draw(ulong seed)
    {
        var random = new SplitMix64(~seed);
        var isLarge = random.Next(4) == 0;
        var moves = seed % 4 == 1;
        var grows = seed % 7 == 0 && seed % 8 != 6;
        var isDistant = seed % 11 < 6;
        var faults = new SimFaults
        {
            Seed = seed,
            Latency = TimeSpan.FromMilliseconds((isDistant ? 8 : 0.5) * (1 + (random.Next(3) * random.Next(3)))),
            IsDistant = isDistant,
            AddedSilos = grows ? 2 : 0,
            Datacenters = grows ? (moves ? 4 : 3) : isLarge || moves ? 5 : 3,
            ReplicationFactor = isLarge && !moves && !grows ? 5 : 3,
            TopologyChanges = moves,
            LossPerMille = random.Next(4) * 20,
            DuplicatePerMille = random.Next(3) * 40,
            MaxDelayMs = 1 + (random.Next(4) * random.Next(4) * 15),
            MaxDiskMs = 1 + (random.Next(3) * 8),
            FaultEveryMs = 300 + random.Next(2_500),
            DriftPerMille = (random.Next(2) * 40) + (seed % 16 == 15 ? 300 : 0),
            HibernateAfterMs = 500 + (random.Next(3) * 2_000),
            SnapshotLogBytes = 1_000 << random.Next(6),

            // These follow from the remainders of the seed, so that every short range of seeds has them all.
            MaxAppendBytes = seed % 5 == 0 ? 1 : 256 * 1024,
            ClientsAreImpatient = seed % 5 == 0,
            ReturnsAtOnce = seed % 5 == 1,
            MisdirectsWrites = seed % 4 == 3,
            UnloadAfter = seed % 4 == 2 ? TimeSpan.Zero : seed % 4 == 3 ? TimeSpan.FromSeconds(2) : TimeSpan.FromHours(1),
            MemoryIsShortAtTimes = seed % 8 == 4,
            ReleasesDiffer = seed % 8 == 6,
            ClocksAreDaysOff = seed % 16 == 3,
            ClocksAreFastAtFirst = seed % 16 == 11,
            ClocksAgree = seed % 2 == 0,
            KeyRetention = seed % 16 == 9 ? TimeSpan.FromSeconds(20) : BucketLimits.Default.KeyRetention,
        };

        if (faults.KeyRetention < BucketLimits.Default.KeyRetention)
        {
            faults.Router = new RouterOptions { Limits = faults.Limits, MaxTimeout = faults.KeyRetention * 0.75 };
        }

        // Each kind has a rate of its own in each run, often none; but a run with fewer than three kinds shows little.
        do
        {
            faults._weights = [.. Enum.GetValues<SimFaultKind>().Select(_ => DrawWeight(random))];
        }
        while (faults._weights.Count(weight => weight > 0) < 3);

        // Some faults matter most together with a variation, so those runs always have them.
        faults._weights[(int)SimFaultKind.Replacement] += moves ? 6 : 0;
        faults._weights[(int)SimFaultKind.ClockJump] += seed % 4 == 3 ? 8 : 0;

        faults.Features = faults.DrawFeatures(random);
        faults.MaxAwakeBuckets = isDistant ? AwakeLimits[random.Next(AwakeLimits.Length)] : 0;
        if (faults.Uses(SimFeatures.Backup))
        {
            // A backup needs all buckets at once. In a harsher run, hardly any would succeed and be checked.
            (faults.LossPerMille, faults.MaxDelayMs) = (faults.LossPerMille / 20, Math.Min(faults.MaxDelayMs, 16));
            faults.FaultEveryMs += 1_500;
        }

        return faults;
    }

    /// <summary>Returns whether the run uses any of these features.</summary>
    public bool Uses(SimFeatures features) => (Features & features) != 0;

    private SimFeatures DrawFeatures(SplitMix64 random)
    {
        // The first release has none of the features. Most checks of features rely on leases, and on clocks that are less than a minute apart.
        var areClocksUsable = !DriftIsBeyondBound && !ClocksAreWrong;
        var tables = If(Seed % 3 != 0, SimFeatures.Tables);
        return ReleasesDiffer ? tables
            : If(random.Next(4) == 0 && areClocksUsable, SimFeatures.Files)
            | If(random.Next(3) == 0 && areClocksUsable, SimFeatures.Backup)
            | If(random.Next(3) == 0, SimFeatures.Encryption)
            | If(random.Next(4) == 0 && areClocksUsable, SimFeatures.Access)
            | If(random.Next(3) == 0 && areClocksUsable && KeyRetention == BucketLimits.Default.KeyRetention, SimFeatures.Http)
            | If(Seed % 8 is 2 or 5, SimFeatures.Policies)
            | If(TopologyChanges || Seed % 8 == 4, SimFeatures.Tenants)
            | If(Seed % 8 == 0, SimFeatures.Abandonment)
            | If(Seed % 5 == 1, SimFeatures.Splits)
            | If(Seed % 11 < 3 && !DriftIsBeyondBound, SimFeatures.LocalReads)
            | tables;

        static SimFeatures If(bool condition, SimFeatures feature) => condition ? feature : SimFeatures.None;
    }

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
