using System.Collections.Immutable;
using OrleansStore.Consensus;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage;
using OrleansStore.Storage.Testing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Cluster;

/// <summary>A <see cref="VirtualCluster"/> with the settings of one seed, under the observation of the checkers.</summary>
internal sealed class SimCluster : IDisposable
{
    public const int BucketCount = 8;

    private const int Spares = 3;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(25);

    private readonly SortedDictionary<string, int> _reached = new(StringComparer.Ordinal);
    private readonly AimedFaults _aimed;
    private PlacementMap? _placement;
    private PlacementMap? _work;

    public SimCluster(SimFaults faults)
    {
        Faults = faults;

        // Files and access control keep buckets of the default keyspace awake, and that keyspace cannot name its datacenters.
        var isApart = faults.Uses(SimFeatures.Policies | SimFeatures.LocalReads | SimFeatures.Abandonment | SimFeatures.Files | SimFeatures.Access);
        WorkKeyspace = isApart ? "work" : Keyspace.DefaultName;
        Machines = new VirtualCluster(CreateSettings(isApart ? 2 : FoundingBuckets), starts: false);
        Checks = new SimChecks(this);
        Nemesis = new SimNemesis(this);
        _aimed = new AimedFaults(this);
        Losses = new SimLosses(this);
        Console = new OperatorConsole(this);
        All = [.. Machines.Numbers.Select(number => new SimDatacenter(this, number))];
        Datacenters = [.. All.Take(faults.Datacenters)];
    }

    public SimFaults Faults { get; }

    public VirtualCluster Machines { get; }

    public VirtualWorld World => Machines.World;

    public SimChecks Checks { get; }

    public SimNemesis Nemesis { get; }

    public SimLosses Losses { get; }

    /// <summary>All machines, including the spare and the retired ones.</summary>
    public IReadOnlyList<SimDatacenter> All { get; }

    /// <summary>The machines of the store's silos. A change replaces the list.</summary>
    public IReadOnlyList<SimDatacenter> Datacenters { get; private set; }

    /// <summary>The machine whose number the store gives to its next silo or datacenter; null if none is left.</summary>
    public SimDatacenter? NextSpare => All.ElementAtOrDefault(Placement.Topology.LastDatacenter.Value);

    public OperatorConsole Console { get; }

    /// <summary>Whether faults are being injected.</summary>
    public bool IsHostile { get; set; }

    /// <summary>The keyspace whose records the checkers follow. Every value in it has a mark (<see cref="SimMarks"/>).</summary>
    public string WorkKeyspace { get; }

    /// <summary>Whether the work keyspace is a growing one, as in half of the runs with splits. It still ends with <see cref="BucketCount"/> buckets.</summary>
    public bool Grows => Faults.Uses(SimFeatures.Splits) && Faults.Seed % 2 == 1;

    public int FoundingBuckets => Grows ? 1 : Faults.Uses(SimFeatures.Splits) ? 2 : BucketCount;

    /// <summary>The count with which the work keyspace is created.</summary>
    public int? NamedBuckets => Grows ? null : FoundingBuckets;

    /// <summary>The buckets of <see cref="WorkKeyspace"/> after all its splits. The checkers assign a key to its final bucket from the start.</summary>
    public ImmutableArray<BucketId> Buckets { get; private set; } = [];

    /// <summary>The latest topology that any datacenter has adopted.</summary>
    public PlacementMap Placement => _placement!;

    /// <summary>How often each state of interest was reached.</summary>
    public IReadOnlyDictionary<string, int> States => _reached;

    /// <summary>Whether a bucket is changing its members somewhere.</summary>
    public bool IsAnyGroupJoint => Datacenters.Any(each => each.Silo is { } silo && Buckets.Any(bucket => silo.StatusOf(bucket) is { Config.IsJoint: true }));

    /// <summary>Whether every datacenter knows the latest topology, and every bucket is where that wants it.</summary>
    public bool HasSettled => !Placement.AllBuckets.Any(Placement.IsSplitting) && Datacenters.All(each =>
        each.Silo is { } silo && silo.Epoch == Placement.Topology.Epoch && (!Placement.HasChanged || silo.Moves is { IsComplete: true }));

    public SimDatacenter this[int number] => All[number - 1];

    /// <summary>Returns the machine that answers at the address of a number. That of a silo that is gone leads to another one.</summary>
    public SimDatacenter AtAddress(int number) =>
        Datacenters.FirstOrDefault(each => each.Number == number && !each.IsDestroyed) ?? Datacenters[number % Datacenters.Count];

    /// <summary>Starts a spare machine that the store has accepted.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="home">The datacenter in which it is a further silo; null if it founds one.</param>
    /// <param name="join">The text that the store has returned.</param>
    public void Enlist(SimDatacenter machine, string? home, string join)
    {
        machine.Machine.Settings = machine.Machine.Settings with { Home = home, Join = join };
        Datacenters = [.. Datacenters, machine];
        machine.Start();
    }

    /// <summary>Destroys the machine of a silo that the store has removed.</summary>
    public void Retire(SimDatacenter machine)
    {
        machine.Destroy();
        Datacenters = [.. Datacenters.Where(each => each != machine)];
    }

    public SimDatacenter Any() => Datacenters[World.Random.Next(Datacenters.Count)];

    public ReplicaId Current(DatacenterId datacenter) => this[datacenter.Value].Replica;

    public BucketId BucketOf(StoreKey key) => _work!.BucketOf(key.Namespace, key.Bytes.Span);

    public PlacementMap PlacementOf(string keyspace) => Placement.In(Placement.Topology.FindKeyspace(keyspace)?.Id ?? default)!;

    /// <summary>Counts a state of interest, if the condition holds.</summary>
    public void Reached(string state, bool condition = true)
    {
        if (condition)
        {
            _reached[state] = _reached.GetValueOrDefault(state) + 1;
        }
    }

    /// <summary>Starts the datacenters on empty disks, and runs until they have formed the store. In some runs they crash meanwhile.</summary>
    public void Bootstrap()
    {
        foreach (var datacenter in Datacenters)
        {
            datacenter.Start();
        }

        for (var crashes = World.Random.Next(8) - 4; crashes > 0; crashes--)
        {
            World.RunFor(World.Milliseconds(300));
            var victim = Datacenters[World.Random.Next(Faults.Datacenters)];
            Reached("crash during bootstrap", victim.Silo is null);
            victim.Crash(CrashLoss.Random);
            victim.Start();
        }

        // Most operators let their datacenters grow evenly.
        var isEven = World.Random.Next(3) > 0;
        foreach (var added in All.Skip(Faults.Datacenters).Take(Faults.Uses(SimFeatures.Silos) ? World.Random.Next(Spares) : 0))
        {
            AwaitReadiness();
            Machines.Register(added.Number, seed: isEven ? 1 + (added.Number % Faults.Datacenters) : Any().Number);
            Enlist(added, added.Machine.Settings.Home, added.Machine.Settings.Join!);
        }

        AwaitReadiness();
    }

    /// <summary>Creates the work keyspace unless it exists, and begins to check all replicas periodically.</summary>
    public void BeginChecks()
    {
        if (WorkKeyspace != Keyspace.DefaultName)
        {
            Machines.PutKeyspace(new KeyspaceWish(WorkKeyspace) { Buckets = NamedBuckets });
        }

        _work = PlacementOf(WorkKeyspace);
        if (Faults.Uses(SimFeatures.Splits))
        {
            var doublings = (byte)int.Log2(BucketCount / FoundingBuckets);
            var topology = Placement.Topology.AmendWithPlan(_work.Keyspace, new(doublings, doublings, 0, 0) { Grows = Grows });
            _work = PlacementMap.Create(topology).In(_work.Keyspace)!;
        }

        Buckets = [.. _work.Buckets];
        World.Recur(WatchInterval, () =>
        {
            Nemesis.RestartFailed();
            Checks.Watch();
        });
        World.Recur(10 * WatchInterval, () =>
        {
            Datacenters.ToList().ForEach(static each => each.ReviewTables());
            Losses.Review();
        });
    }

    /// <summary>Returns the latest topology that a running silo could hand out. A later one may have been lost with the only disk that had it.</summary>
    public Topology AskForTopology() =>
        All.Where(static each => each.HoldsStore).Select(static each => each.Machine.Datacenter?.Uplink.Topology).OfType<Topology>()
            .MaxBy(static each => each.Epoch) ?? Placement.Topology;

    /// <summary>Notes a topology that a datacenter has adopted.</summary>
    public void Observe(Topology topology)
    {
        if (_placement is null || topology.Epoch > _placement.Topology.Epoch)
        {
            (var before, _placement) = (_placement, PlacementMap.Create(topology));
            _aimed.Observe(before ?? _placement, _placement);
        }
        else if (topology.Epoch == _placement.Topology.Epoch && !topology.Equals(_placement.Topology))
        {
            Checks.Report(new Violation(VerifiedProperty.Topology, $"two topologies have the epoch {topology.Epoch}"));
        }
    }

    /// <summary>Without faults, every datacenter must become ready, even if it gets no requests.</summary>
    public void AwaitReadiness()
    {
        // A datacenter that joins also copies its blocks.
        var limit = TimeSpan.FromSeconds(Faults.Uses(SimFeatures.Files) ? 120 : 30);
        if (!World.Poll(() => Datacenters.All(static each => each.IsReady), limit))
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.Liveness, $"not all datacenters are ready after {limit} without faults"));
        }
    }

    /// <summary>Describes all datacenters and their replicas, for a failure report.</summary>
    public string Describe() => string.Join('\n', [
        $"features: {Faults.Features}; latency {Faults.Latency.TotalMilliseconds} ms; {Faults.MaxAwakeBuckets} buckets stay awake",
        "silos: " + string.Join(
            "; ", _placement?.Topology.Silos.Select(static each => $"{each.Name} in {each.Datacenter}, {each.State}, {each.IsAbsent}") ?? []),
        $"last refusal: {Console.LastRefusal}",
        $"faults: {string.Join("; ", Nemesis.Log)}",
        .. Datacenters.SelectMany(static each => each.Describe()),
    ]);

    public void Dispose() => Machines.Dispose();

    private ClusterSettings CreateSettings(int buckets) => new()
    {
        Seed = Faults.Seed,
        Datacenters = Faults.Datacenters,
        Spares = Faults.Uses(SimFeatures.Silos | SimFeatures.Datacenters) ? Spares + (Faults.Uses(SimFeatures.SmallDisks) ? 1 : 0) : 0,
        ReplicationFactor = Faults.ReplicationFactor,
        BucketCount = Grows && WorkKeyspace == Keyspace.DefaultName ? null : buckets,
        Latency = Faults.Latency,
        Router = Faults.Router,
        Gate = new SimGate(this, Faults.Seed),

        // Clocks that jump by seconds stay unnoticed, so that they reach the logs. The links must notice a clock that is days off.
        Links = new LinkOptions { MaxClockSkew = TimeSpan.FromSeconds(Faults.ClocksAgree ? 1 : Faults.ClocksAreDaysOff ? 3 : 60) },
        Buckets = new SiloOptions
        {
            MaxProbation = TimeSpan.FromSeconds(4),
            Raft = new RaftOptions
            {
                Id = new ReplicaId(1),
                MaxAppendBytes = Faults.Uses(SimFeatures.SingleEntries) ? 1 : 256 * 1024,
                MaxUncommittedBytes = Faults.MinReserveBytes > 0 ? Faults.MinReserveBytes / 10 : 16 << 20,
            },
            Limits = Faults.Limits,
            HibernateAfter = TimeSpan.FromMilliseconds(Faults.HibernateAfterMs),
            MaxAwakeBuckets = Faults.MaxAwakeBuckets,
            UnloadAfter = Faults.UnloadAfter,
            MinSnapshotLogBytes = Faults.SnapshotLogBytes,
            TrailingLogBytes = Faults.SnapshotLogBytes / 4,
            SiloAbsence = TimeSpan.FromSeconds(Faults.Seed % 4 >= 2 ? 600 : 1 + (Faults.Seed % 3)),
            MaxConcurrentActivations = 2,
            ScrubInterval = SimNemesis.ScrubInterval,
            Tables = Faults.Uses(SimFeatures.Tables)
                ? new() { ChangeBytes = 2_048L << (int)(Faults.Seed % 5), CacheBytes = 8_192 * (long)(Faults.Seed % 7), IsSlow = Faults.Seed % 3 == 1 }
                : new() { IsSlow = false },
        },
        Storage = new StorageOptions
        {
            SegmentBytes = 16_384, MinRetainedBytes = 65_536, CopyBudgetBytes = 16_384, ZeroAheadBytes = 4_096,
            MinReserveBytes = Faults.MinReserveBytes,
            Tables = Faults.Seed % 11 < 3 ? new() : new(MinSeparatedBytes: 4 << (int)(Faults.Seed % 11 % 4), MinSourceBytes: 64 << (int)(Faults.Seed % 13 % 6)),
        },
    };
}
