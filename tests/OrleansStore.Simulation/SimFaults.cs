using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation;

/// <summary>How hostile one run is; drawn from its seed.</summary>
internal sealed class SimFaults
{
    private int[] _weights = [];

    public required int Datacenters { get; init; }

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

    /// <summary>Whether processes are of two releases, and of another one after each start.</summary>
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

    /// <summary>What buckets are created with.</summary>
    public BucketLimits Limits => BucketLimits.Default with { MaxHistoryEvents = 50, KeyRetention = KeyRetention };

    /// <summary>What routers go by: a client can ask for less time than its request is remembered.</summary>
    public RouterOptions Router { get; private set; } = new();

    public static SimFaults Draw(ulong seed, SimEdition edition, IRandomSource random)
    {
        var isLarge = random.Next(4) == 0;
        var moves = edition >= SimEdition.Moving && seed % 4 == 1;
        var faults = new SimFaults
        {
            Datacenters = isLarge || moves ? 5 : 3,
            ReplicationFactor = isLarge && !moves ? 5 : 3,
            TopologyChanges = moves,
            LossPerMille = random.Next(4) * 20,
            DuplicatePerMille = random.Next(3) * 40,
            MaxDelayMs = 1 + (random.Next(4) * random.Next(4) * 15),
            MaxDiskMs = 1 + (random.Next(3) * 8),
            FaultEveryMs = 300 + random.Next(2_500),
            DriftPerMille = (random.Next(2) * 40) + (seed % 16 == 15 ? 300 : 0),
            HibernateAfterMs = 500 + (random.Next(3) * 2_000),
            SnapshotLogBytes = 1_000 << random.Next(6),

            // Not drawn, as is the drift beyond the bound, so that the other runs stay what they were. Every fifth run sends entries one by one, so that what
            // is behind an entry arrives later than it, and has impatient clients; in the next one processes are back before leases have ended.
            MaxAppendBytes = seed % 5 == 0 ? 1 : 256 * 1024,
            ClientsAreImpatient = seed % 5 == 0,
            ReturnsAtOnce = seed % 5 == 1,
            MisdirectsWrites = seed % 16 == 13,
            UnloadAfter = edition < SimEdition.Past || seed % 4 == 2 ? TimeSpan.Zero : seed % 4 == 3 ? TimeSpan.FromSeconds(2) : TimeSpan.FromHours(1),
            MemoryIsShortAtTimes = edition >= SimEdition.Past && seed % 8 == 4,
            ReleasesDiffer = seed % 16 == 6,
            ClocksAreDaysOff = edition >= SimEdition.Past && seed % 16 == 3,
            ClocksAreFastAtFirst = edition >= SimEdition.Past && seed % 16 == 11,
            ClocksAgree = edition >= SimEdition.Past && seed % 2 == 0,
            KeyRetention = seed % 16 == 9 ? TimeSpan.FromSeconds(20) : BucketLimits.Default.KeyRetention,
        };

        if (faults.KeyRetention < BucketLimits.Default.KeyRetention)
        {
            faults.Router = new RouterOptions { Limits = faults.Limits, MaxTimeout = faults.KeyRetention * 0.75 };
        }

        // Each kind has a rate of its own in each run, often none; but a run with fewer than three kinds shows little.
        do
        {
            faults._weights = [.. Enumerable.Range(0, (int)SimFaultKind.Congestion).Select(_ => DrawWeight(random))];
        }
        while (faults._weights.Count(weight => weight > 0) < 3);

        if (edition >= SimEdition.Whole)
        {
            // Their own source, for the same reason.
            var later = new SplitMix64(seed ^ 0xA076_1D64_78BD_642F);
            var last = edition >= SimEdition.Past ? SimFaultKind.MemoryFull : SimFaultKind.ClockOff;
            faults._weights =
            [
                .. faults._weights, .. Enum.GetValues<SimFaultKind>().Where(kind => kind <= last).Skip(faults._weights.Length).Select(_ => DrawWeight(later)),
            ];
        }

        return faults;
    }

    private static int DrawWeight(IRandomSource random) => Math.Max(0, random.Next(8) - 3);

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
