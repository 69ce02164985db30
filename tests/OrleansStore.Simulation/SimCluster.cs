using System.Collections.Immutable;
using OrleansStore.Consensus.Membership;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Verification;

namespace OrleansStore.Simulation;

/// <summary>A whole store in virtual time: datacenters, network, clients and faults, all drawn from one seed.</summary>
internal sealed class SimCluster : IMemberDirectory, IDisposable
{
    private const int BucketCount = 8;
    private const int LockUserCount = 3;
    private const int LeaseOwnerCount = 3;
    private const int TransactorCount = 4;
    private const int ReaderCount = 3;

    // For how long clients go on when faults have ended: what they do then is to find everybody at work again, and tests little else.
    private static readonly TimeSpan BusyAfterwards = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan MaxTimeToReady = TimeSpan.FromSeconds(20);

    // A run with fewer shows little: faults go on until there are as many.
    private const int MinOperations = 500;

    private readonly List<SimDatacenter> _datacenters = [];
    private readonly PlacementMap _work;
    private readonly SimAbandonment? _abandonment;
    private readonly Dictionary<string, int> _reached = new(StringComparer.Ordinal);

    public SimCluster(ulong seed, SimEdition edition)
    {
        Edition = edition;
        Pace = SimPace.Draw(seed, edition);
        World = new SimWorld(seed);
        Faults = SimFaults.Draw(seed, edition, World.Random);
        Policies = edition >= SimEdition.Policies && seed % 8 is 2 or 5 ? new SimPolicies(this, isNarrow: seed % 32 < 8) : null;
        MustDoWithoutOthers = SurvivesLosses && edition >= SimEdition.Whole && seed % 3 == 0;
        MustDoWithoutRoom = SurvivesLosses && edition >= SimEdition.Past && seed % 3 == 1;
        Network = new SimNetwork(World, Faults, Reached);
        Gate = new SimGate(this, seed);
        var topology = Topology.Create(new TopologyDraft
        {
            Datacenters = [.. Enumerable.Range(1, Faults.Datacenters).Select(number => new Datacenter(new DatacenterId((ushort)number), $"dc{number}"))],
            ReplicationFactor = Faults.ReplicationFactor,
            BucketCount = BucketCount,
        });
        Placement = FirstPlacement = PlacementMap.Create(Policies?.AddTo(topology) ?? topology);
        _work = Placement.In(Placement.Topology.LastKeyspace)!;
        Buckets = [.. Placement.AllBuckets.Where(bucket => bucket.Keyspace == _work.Keyspace)];
        _abandonment = edition >= SimEdition.Current && seed % 8 == 0 ? new SimAbandonment(this) : null;
        Checks = new SimChecks(this);
        Nemesis = new SimNemesis(this);
        for (var number = 1; number <= Faults.Datacenters; number++)
        {
            _datacenters.Add(new SimDatacenter(this, number));
        }

        Clients = [.. Enumerable.Range(0, Pace.Clients).Select(number => new SimClient(this, number))];
        LockUsers = edition >= SimEdition.Past ? [.. Enumerable.Range(0, LockUserCount).Select(number => new SimLockUser(this, number))] : [];

        // What one bucket owes to another waits until the upgrade is over, and these seeds never finish theirs.
        LeaseOwners = edition >= SimEdition.Past && !Faults.ReleasesDiffer
            ? [.. Enumerable.Range(0, LeaseOwnerCount).Select(number => new SimLeaseOwner(this, number))]
            : [];
        Transactors = edition >= SimEdition.Transfers && !Faults.ReleasesDiffer
            ? [.. Enumerable.Range(0, TransactorCount).Select(number => new SimTransactor(this, number))]
            : [];
        SimReader[] readers = edition >= SimEdition.Keyspaces && !Faults.ReleasesDiffer
            ? [.. Enumerable.Range(0, ReaderCount).Select(number => new SimReader(this, number))]
            : [];
        var tenants = edition >= SimEdition.Keyspaces && !Faults.ReleasesDiffer && (Faults.TopologyChanges || seed % 8 == 4)
            ? new[] { new SimTenant(this) }
            : [];
        Users = [.. Clients, .. LockUsers, .. LeaseOwners, .. Transactors, .. readers, .. tenants];
    }

    public SimEdition Edition { get; }

    /// <summary>Null where the work is in the default keyspace.</summary>
    public SimPolicies? Policies { get; }

    /// <summary>Whether every bucket has enough voters to lose one.</summary>
    public bool SurvivesLosses => Policies is not { IsNarrow: true };

    /// <summary>The buckets that the work is in.</summary>
    public ImmutableArray<BucketId> Buckets { get; }

    /// <summary>Whether a quorum must answer while the others are still cut off, after everything else was healed.</summary>
    public bool MustDoWithoutOthers { get; }

    /// <summary>Whether a quorum must take writes while the others have no room on their disks, or in memory, after everything else was healed.</summary>
    public bool MustDoWithoutRoom { get; }

    public SimWorld World { get; }

    public SimFaults Faults { get; }

    public SimPace Pace { get; }

    public SimNetwork Network { get; }

    public SimGate Gate { get; }

    /// <summary>The latest topology. Datacenters hear of it from each other.</summary>
    public PlacementMap Placement { get; private set; }

    /// <summary>The one that the store was founded with.</summary>
    public PlacementMap FirstPlacement { get; }

    public SimChecks Checks { get; }

    public SimNemesis Nemesis { get; }

    public IReadOnlyList<SimClient> Clients { get; }

    public IReadOnlyList<SimLockUser> LockUsers { get; }

    public IReadOnlyList<SimLeaseOwner> LeaseOwners { get; }

    public IReadOnlyList<SimTransactor> Transactors { get; }

    /// <summary>All who use the store, in the order in which they begin.</summary>
    public IReadOnlyList<ISimUser> Users { get; }

    public IReadOnlyList<SimDatacenter> Datacenters => _datacenters;

    public IReadOnlyDictionary<string, int> RareStates => _reached;

    /// <summary>Whether a bucket is changing its members somewhere.</summary>
    public bool IsAnyGroupJoint => _datacenters.Exists(datacenter =>
        datacenter.Silo is { } silo && Buckets.Any(bucket => silo.StatusOf(bucket) is { Config.IsJoint: true }));

    public SimDatacenter this[int number] => _datacenters[number - 1];

    public ReplicaId Founding(DatacenterId datacenter) => ReplicaId.Create(datacenter.Value, 1);

    public ReplicaId Current(DatacenterId datacenter) => this[datacenter.Value].Replica;

    public bool IsJoining(DatacenterId datacenter) => this[datacenter.Value].IsJoining;

    /// <summary>Gives a datacenter an empty folder, under a new incarnation.</summary>
    public static void Replace(SimDatacenter datacenter) => datacenter.BecomeNew(ReplicaId.Create(datacenter.Id.Value, datacenter.Replica.Incarnation + 1));

    public BucketId BucketOf(StoreKey key) => _work.BucketOf(key.Namespace, key.Bytes.Span);

    /// <summary>Notes the states of a group that are worth reaching.</summary>
    public void Reached(GroupConfig config, long activation, bool isNewLeader)
    {
        if (config.IsJoint)
        {
            Reached("joint configuration");
        }

        if (!config.Learners.IsEmpty)
        {
            Reached("learner");
        }

        if (activation > 1)
        {
            Reached("activated again");
            if (Network.IsAnyCut)
            {
                Reached("awake again in a partition");
            }
        }

        if (isNewLeader)
        {
            Reached("leader change");
        }
    }

    public void Reached(string state) => _reached[state] = _reached.GetValueOrDefault(state) + 1;

    public StoreRouter CreateStore(PlacementMap placement, BucketSilo silo, TimeProvider time) => SimStores.Create(this, placement, silo, time);

    /// <summary>Whether every datacenter knows the latest topology, and every bucket is where that wants it.</summary>
    public bool HasSettled =>
        !Placement.HasChanged || _datacenters.TrueForAll(datacenter => datacenter.Placement == Placement && datacenter.Silo?.Moves is { IsComplete: true });

    /// <summary>Replaces the topology; a datacenter that runs is the first to know.</summary>
    /// <returns>False where none runs, and nothing changed.</returns>
    public bool ChangeTopology(Func<Topology, Topology> change)
    {
        if (_datacenters.Find(each => each.IsUp) is not { } first)
        {
            return false;
        }

        Placement = PlacementMap.Create(change(Placement.Topology));
        first.Learn(Placement);
        return true;
    }

    /// <summary>Drains a datacenter, takes that back, or gives it another weight.</summary>
    private void ChangeDatacenters()
    {
        var topology = Placement.Topology;
        var datacenter = topology.Datacenters[World.Random.Next(topology.Datacenters.Length)];
        var canDrain = topology.Datacenters.Count(each => !each.IsDraining) > Faults.ReplicationFactor
            && !Placement.LayoutOf(Buckets[0]).All.Contains(datacenter.Id);
        var next = datacenter.IsDraining || (canDrain && World.Random.Next(2) == 0)
            ? datacenter with { IsDraining = !datacenter.IsDraining }
            : datacenter with { Weight = 1 + World.Random.Next(4) };
        if (next != datacenter
            && ChangeTopology(_ => topology.Replace(topology.ToDraft() with { Datacenters = topology.Datacenters.Replace(datacenter, next) })))
        {
            Reached(next.IsDraining ? "datacenter drained" : "topology changed");
        }
    }

    /// <summary>Runs under faults, then heals everything and expects the store to answer again, and to agree.</summary>
    /// <param name="hostile">For how long.</param>
    /// <param name="faultsEnded">Called when the last fault has come.</param>
    public void Run(TimeSpan hostile, Action? faultsEnded = null)
    {
        Start();
        Nemesis.Start();
        if (Faults.TopologyChanges)
        {
            RecurWhileHostile(TimeSpan.FromSeconds(4), ChangeDatacenters);
        }

        if (Policies is not null)
        {
            RecurWhileHostile(TimeSpan.FromSeconds(1) + World.Milliseconds(12_000), Policies.Change);
        }

        if (Faults.ClocksAreFastAtFirst)
        {
            World.After(hostile / 3, () => _datacenters.ForEach(datacenter => datacenter.SetWallError(TimeSpan.Zero)));
        }

        World.RunUntil(hostile);
        while (Edition >= SimEdition.Whole && Checks.History.Operations.Count < MinOperations)
        {
            World.RunUntil(World.Time + TimeSpan.FromSeconds(1));
        }

        faultsEnded?.Invoke();
        if (MustDoWithoutOthers)
        {
            var absent = Nemesis.DrawMinority();
            Nemesis.Heal(absent);
            Checks.CheckQuorum([.. _datacenters.Except(absent)]);
            Reached("quorum without the others");
        }

        if (MustDoWithoutRoom)
        {
            Nemesis.Heal([]);
            var full = Nemesis.DrawMinority();
            Checks.CheckQuorumWithoutRoom([.. _datacenters.Except(full)], full);
            Reached("quorum with room");
        }

        Nemesis.Heal([]);
        World.RunUntil(World.Time + BusyAfterwards);
        StopClients();
        if (Edition >= SimEdition.Past)
        {
            AwaitReadiness();
        }

        _abandonment?.Run();
        Checks.CheckEnd();
        if (Placement.HasChanged && HasSettled)
        {
            Reached("all buckets moved");
        }
    }

    private void RecurWhileHostile(TimeSpan period, Action act) => World.Recur(period, () =>
    {
        if (Network.IsHostile)
        {
            act();
        }
    });

    /// <summary>Where nothing is wrong any more everybody must say so, without being asked for anything.</summary>
    private void AwaitReadiness()
    {
        for (var end = World.Time + MaxTimeToReady; !_datacenters.TrueForAll(datacenter => datacenter.IsReady);)
        {
            if (World.Time >= end)
            {
                var reasons = _datacenters.Select(
                    datacenter => $"dc{datacenter.Number}: joins {datacenter.IsJoining}, "
                        + $"{string.Join(' ', datacenter.Silo?.Readiness.Reasons.Select(reason => reason.Text) ?? ["down"])}");
                throw new SimulationViolationException(
                    new Violation(VerifiedProperty.Liveness, $"not ready {MaxTimeToReady} after the last fault: {string.Join("; ", reasons)}"));
            }

            World.RunUntil(World.Time + TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Runs without faults; the clients have stopped at the end.</summary>
    public void RunQuietly(TimeSpan duration)
    {
        Network.IsHostile = false;
        Start();
        World.RunUntil(duration);
        StopClients();
        World.RunUntil(duration + TimeSpan.FromMilliseconds(100));
    }

    /// <summary>Ends all processes. The checks and counts stay.</summary>
    public void Dispose()
    {
        foreach (var datacenter in _datacenters)
        {
            datacenter.Halt();
        }
    }

    /// <summary>How things stand, for a person who looks for a fault.</summary>
    public string Describe()
    {
        var lines = new List<string>
        {
            string.Join(", ", _reached.OrderBy(state => state.Key, StringComparer.Ordinal).Select(state => $"{state.Key}: {state.Value}")),
        };
        foreach (var datacenter in _datacenters)
        {
            var links = datacenter.Links?.Status().Select(link => $"{link.Peer} {link.State}") ?? [];
            lines.Add($"dc{datacenter.Number}: up {datacenter.IsUp}, links {string.Join(", ", links)}");
            if (datacenter.Silo is { } silo)
            {
                lines.AddRange(
                    Placement.AllBuckets.Select(
                        bucket => $"  bucket {bucket}: active {silo.IsActive(bucket)}, {silo.StatusOf(bucket)}, "
                            + $"writes refused with {silo.ClusterView.RefusesWritesWith}"));
            }
        }

        return string.Join('\n', lines);
    }

    private void Start()
    {
        foreach (var datacenter in _datacenters)
        {
            datacenter.Start();
        }

        foreach (var user in Users)
        {
            user.Start();
        }

        World.Recur(TimeSpan.FromMilliseconds(25), Watch);
    }

    private void StopClients()
    {
        foreach (var user in Users)
        {
            user.Stop();
        }
    }

    private void Watch()
    {
        foreach (var datacenter in _datacenters)
        {
            if (datacenter.MayBeDamaged && datacenter is { Scheduler.IsDead: false } && HasFoundDamage(datacenter))
            {
                Nemesis.ReplaceDamaged(datacenter);
            }
        }

        Checks.Watch();
    }

    private bool HasFoundDamage(SimDatacenter datacenter) =>
        datacenter.StartFailure is not null
        || (datacenter.Silo is { } silo && (Edition >= SimEdition.Policies ? Placement.AllBuckets : Buckets).Any(bucket => silo.FailureOf(bucket) is not null));
}
