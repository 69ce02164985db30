namespace OrleansStore.Verification.Nemesis.Faults;

/// <summary>Generates the fault schedule from a seed before the run. Faults never overlap, and each is followed by a pause for recovery.</summary>
public static class FaultSchedule
{
    /// <summary>The shortest time from one fault to the next. It is enough for an election followed by a process restart.</summary>
    public static readonly TimeSpan ShortestSlot = TimeSpan.FromSeconds(3.5);

    /// <summary>The longest time from one fault to the next, except for kinds that always take longer.</summary>
    public static readonly TimeSpan LongestSlot = TimeSpan.FromSeconds(12);

    /// <summary>The most splits in one run. Buckets cannot be merged, so later turns of this kind stay empty.</summary>
    internal const int MaxSplits = 4;

    // The target number of injections of each kind, if the run is long enough.
    private const int TargetInjections = 4;

    // The lead-in before the first fault is the duration divided by this number, at most LongestLeadIn.
    private const int LeadInShare = 10;
    private static readonly TimeSpan LongestLeadIn = TimeSpan.FromSeconds(3);

    // The priority order for short runs: first the faults most common in production, then those that stores most often mishandle.
    private static readonly FaultKind[] ByPriority =
    [
        FaultKind.Kill, FaultKind.Blackhole, FaultKind.DiskFull, FaultKind.Replace, FaultKind.AllKilled, FaultKind.MemoryFull, FaultKind.OneWay,
        FaultKind.Flip, FaultKind.SlowClients, FaultKind.Partition, FaultKind.Stop, FaultKind.Pair, FaultKind.Stall, FaultKind.Relocate,
        FaultKind.KillSilo, FaultKind.AddSilo, FaultKind.WipeSilo, FaultKind.RemoveSilo, FaultKind.Split, FaultKind.HungDisk, FaultKind.Flap,
    ];

    /// <summary>Returns the minimum duration in which each of the given kinds can be injected once.</summary>
    /// <param name="kinds">The kinds, without duplicates. An empty collection takes zero time.</param>
    public static TimeSpan TimeFor(IReadOnlyCollection<FaultKind> kinds)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        var slots = kinds.Aggregate(TimeSpan.Zero, (sum, kind) => sum + LengthOf(kind, ShortestSlot));
        var withShare = slots * LeadInShare / (LeadInShare - 1);
        return withShare < slots + LongestLeadIn ? withShare : slots + LongestLeadIn;
    }

    /// <summary>Selects the highest-priority kinds that fit in the duration.</summary>
    /// <param name="kinds">The candidate kinds, without duplicates.</param>
    /// <param name="duration">The length of the fault phase.</param>
    /// <returns>The selected kinds, in the order of their first injection.</returns>
    public static IReadOnlyList<FaultKind> Choose(IReadOnlyCollection<FaultKind> kinds, TimeSpan duration)
    {
        ArgumentNullException.ThrowIfNull(kinds);
        var chosen = new List<FaultKind>();
        foreach (var kind in ByPriority.Where(kinds.Contains))
        {
            if (TimeFor([.. chosen, kind]) <= duration)
            {
                chosen.Add(kind);
            }
        }

        return chosen;
    }

    /// <summary>Generates a random schedule.</summary>
    /// <param name="kinds">The candidate kinds, without duplicates. May be empty.</param>
    /// <param name="from">The start of the fault phase.</param>
    /// <param name="duration">The length of the fault phase. The last fault is over before it ends.</param>
    /// <param name="datacenters">How many datacenters there are; at least 2.</param>
    /// <param name="random">The source of randomness.</param>
    /// <returns>
    /// The faults in time order. The first round follows the order of <see cref="Choose"/>, and later rounds are shuffled, so the counts of any two kinds
    /// other than splits differ by at most one. Each kind rotates through the datacenters, except that a full or hung disk always affects the last one.
    /// </returns>
    public static IReadOnlyList<FaultEvent> Create(
        IReadOnlyCollection<FaultKind> kinds, TimeSpan from, TimeSpan duration, int datacenters, IRandomSource random)
    {
        ArgumentNullException.ThrowIfNull(random);
        ArgumentOutOfRangeException.ThrowIfLessThan(datacenters, 2);
        var chosen = Choose(kinds, duration);
        if (chosen.Count == 0)
        {
            return [];
        }

        var leadIn = duration / LeadInShare < LongestLeadIn ? duration / LeadInShare : LongestLeadIn;
        var slot = SlotFor(chosen, duration - leadIn);
        var victims = chosen.Order().ToDictionary(kind => kind, _ => random.Next(datacenters));
        var schedule = new List<FaultEvent>();
        var start = leadIn;
        for (var round = chosen; ; round = Shuffle(chosen, random))
        {
            foreach (var kind in round)
            {
                var length = LengthOf(kind, slot);
                if (start + length > duration)
                {
                    return schedule;
                }

                victims[kind] = kind is FaultKind.DiskFull or FaultKind.HungDisk ? datacenters - 1 : (victims[kind] + 1) % datacenters;
                if (kind != FaultKind.Split || schedule.Count(static fault => fault.Kind == FaultKind.Split) < MaxSplits)
                {
                    schedule.Add(Draw(kind, from + start, length, victims[kind], datacenters, random));
                }

                start += length;
            }
        }
    }

    /// <summary>Returns the time between faults that lets each kind occur the target number of times, clamped to the allowed range.</summary>
    private static TimeSpan SlotFor(IReadOnlyList<FaultKind> kinds, TimeSpan time)
    {
        // Kinds that always take longer leave less for the others.
        var fixedTime = kinds.Where(kind => LengthOf(kind, LongestSlot) > LongestSlot)
            .Aggregate(TimeSpan.Zero, (sum, kind) => sum + LengthOf(kind, LongestSlot));
        var others = kinds.Count(kind => LengthOf(kind, LongestSlot) <= LongestSlot);
        var even = others == 0 ? LongestSlot : ((time / TargetInjections) - fixedTime) / others;

        // Choose has ensured that the first round fits with the shortest slot.
        return even > LongestSlot ? LongestSlot : even < ShortestSlot ? ShortestSlot : even;
    }

    /// <summary>Returns the time that a kind takes, including recovery.</summary>
    private static TimeSpan LengthOf(FaultKind kind, TimeSpan slot) => kind switch
    {
        // The disk fills within a second. The cluster must then serve without it for longer than a client keeps retrying.
        FaultKind.DiskFull => Longer(slot, TimeSpan.FromSeconds(10)),
        FaultKind.SlowClients => Longer(slot, TimeSpan.FromSeconds(8)),

        // Long enough for the silo to report its disk, and for the line to fail twice.
        FaultKind.HungDisk or FaultKind.Flap => TimeSpan.FromSeconds(16),

        // Three graceful shutdowns, three starts, and three transfers of all data.
        FaultKind.Replace => TimeSpan.FromSeconds(18),

        // Six starts, and a hundred megabytes through every disk.
        FaultKind.MemoryFull => TimeSpan.FromSeconds(40),

        // Three starts, and all buckets copied three times.
        FaultKind.Relocate => TimeSpan.FromSeconds(45),

        // At most one start, and a part of the buckets copied once.
        FaultKind.WipeSilo or FaultKind.AddSilo or FaultKind.RemoveSilo or FaultKind.Split => TimeSpan.FromSeconds(14),
        _ => slot,
    };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static FaultEvent Draw(FaultKind kind, TimeSpan start, TimeSpan length, int victim, int datacenters, IRandomSource random)
    {
        // These kinds have no set duration: they last until the work is done.
        var share = kind is FaultKind.Replace or FaultKind.Relocate or FaultKind.WipeSilo or FaultKind.AddSilo or FaultKind.RemoveSilo or FaultKind.Split
            ? 0
            : (kind is FaultKind.AllKilled or FaultKind.MemoryFull ? 0.05 : 0.45) + (0.2 * random.Next(1000) / 1000);
        var peer = kind == FaultKind.Pair ? (victim + 1 + random.Next(datacenters - 1)) % datacenters : victim;
        return new FaultEvent(kind, start, length * share, victim, peer, kind == FaultKind.OneWay && random.Next(2) == 0);
    }

    private static FaultKind[] Shuffle(IEnumerable<FaultKind> kinds, IRandomSource random)
    {
        // Sort first, so that the schedule for a seed does not depend on the order in which the caller listed the kinds.
        FaultKind[] shuffled = [.. kinds.Order()];
        for (var i = shuffled.Length - 1; i > 0; i--)
        {
            var other = random.Next(i + 1);
            (shuffled[i], shuffled[other]) = (shuffled[other], shuffled[i]);
        }

        return shuffled;
    }
}
