using OrleansStore.Embedded.Testing;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads;
using OrleansStore.Simulation.Workloads.Backups;
using OrleansStore.Simulation.Workloads.Files;
using OrleansStore.Simulation.Workloads.Http;
using OrleansStore.Simulation.Workloads.Indexes;
using OrleansStore.Simulation.Workloads.Jobs;
using OrleansStore.Simulation.Workloads.Operator;
using OrleansStore.Verification;
using OrleansStore.Verification.Reports;

namespace OrleansStore.Simulation;

/// <summary>The run of one seed: bootstrap, workloads under faults, healing, and the final checks.</summary>
internal sealed class SimRun : IDisposable
{
    private readonly SimCluster _cluster;
    private readonly List<SimUser> _users;
    private readonly SimLiveness _liveness;

    private SimRun(ulong seed)
    {
        _cluster = new SimCluster(SimFaults.Draw(seed));
        _users = ChooseWorkloads(_cluster);
        _liveness = new SimLiveness(_cluster, _users);
    }

    private VirtualWorld World => _cluster.World;

    private TimeSpan FaultDuration => TimeSpan.FromSeconds(_cluster.Faults.IsLong ? 30 : 12);

    // A run with fewer operations shows little, so the faults go on until there are as many.
    private int MinOperations => _cluster.Faults.IsDense ? 2_000 : _cluster.Faults.IsLong ? 500 : 20;

    /// <summary>Runs a seed to its end. A violation becomes a test failure that says how to replay it.</summary>
    public static SimOutcome Check(ulong seed)
    {
        using var alone = new NoContext();
        using var run = new SimRun(seed);
        var cluster = run._cluster;
        if (Record.Exception(run.Run) is { } failure)
        {
            SaveTimeline(cluster, seed);
            var checker = (failure as SimulationViolationException)?.Property is { } property ? $"{property}" : "no checker";
            Assert.Fail(
                $"seed {seed} at {cluster.World.Time}, found by {checker}: {failure}\n{cluster.Describe()}\nreplay: SIM_SEED={seed} "
                + $"dotnet test tests/OrleansStore.Simulation --filter {nameof(SimulationTests.Store_KeepsItsPromises_WhenEverythingFails)}");
        }

        return new SimOutcome(cluster.World.EventHash, cluster.World.Time, cluster.Checks.History.Operations.Count, cluster.Console.Commands, cluster.States);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _users.ForEach(static user => (user as IDisposable)?.Dispose());
    }

    private static List<SimUser> ChooseWorkloads(SimCluster cluster)
    {
        var (faults, pace) = (cluster.Faults, SimPace.Draw(cluster.Faults));
        var clients = Many(pace.Clients, number => new SimClient(cluster, pace, number));
        return faults.ReleasesDiffer ? [.. clients, new SimUpgrades(cluster)] :
        [
            .. clients,
            .. Several(SimFeatures.Locks, number => new SimLockUser(cluster, number)),
            .. Several(SimFeatures.Leases, number => new SimLeaseOwner(cluster, number)),
            .. Several(SimFeatures.Transactions, number => new SimTransactor(cluster, number)),
            .. Several(SimFeatures.Sessions, number => new SimReader(cluster, number)),
            .. Many(faults is { IsDistant: true, IsLong: true, DriftIsBeyondBound: false } ? 1 : 0, _ => new SimExpiry(cluster)),
            .. For(SimFeatures.Maintenance, () => new SimMaintenance(cluster)),
            .. For(SimFeatures.Silos, () => new SimInspector(cluster)),
            .. For(SimFeatures.Bulk, () => new SimBulk(cluster)),
            .. Many(faults.Uses(SimFeatures.Bulk) && faults.Seed % 2 == 0 ? 1 : 0, _ => new SimFlood(cluster)),
            .. For(SimFeatures.Indexes, () => new SimIndexes(cluster)),
            .. For(SimFeatures.Jobs, () => new SimJobs(cluster)),
            .. Many(faults.Uses(SimFeatures.Jobs) && faults.Seed % 2 == 1 ? 1 : 0, _ => new SimSteps(cluster)),
            .. For(SimFeatures.Splits, () => new SimSplits(cluster)),
            .. For(SimFeatures.Policies, () => new SimPolicies(cluster)),
            .. For(SimFeatures.LocalReads, () => new SimReadPolicy(cluster)),
            .. For(SimFeatures.Tenants, () => new SimTenant(cluster)),
            .. For(SimFeatures.Abandonment, () => new SimAbandonment(cluster)),
            .. For(SimFeatures.Http, () => new SimHttpClients(cluster)),
            .. For(SimFeatures.Backup, () => new SimBackups(cluster)),
            .. For(SimFeatures.Files, () => new SimVersions(cluster)),
            .. For(SimFeatures.Files, () => new SimFiles(cluster)),
            .. For(SimFeatures.Access, () => new SimAccess(cluster)),
            new SimEncryption(cluster),

            // Its final check needs the blocks at rest, which the file workload waits for.
            new SimOperator(cluster),
        ];

        static IEnumerable<SimUser> Many(int count, Func<int, SimUser> create) => Enumerable.Range(0, count).Select(create);

        IEnumerable<SimUser> Several(SimFeatures feature, Func<int, SimUser> create) => Many(!faults.Uses(feature) ? 0 : faults.IsLong ? 3 : 2, create);

        IEnumerable<SimUser> For(SimFeatures feature, Func<SimUser> create) => faults.Uses(feature) ? [create()] : [];
    }

    private void Run()
    {
        _users.ForEach(user => _cluster.Machines.Configure(user.Configure));
        _cluster.Bootstrap();
        _users.ForEach(static user => user.Prepare());
        _cluster.BeginChecks();
        _users.ForEach(static user => user.Start());
        InjectFaults();
        try
        {
            CheckMajority();
            Heal();
            _users.ForEach(static user => user.Finish());
            CheckHalfBroken();
            DisturbRest();
            _liveness.CheckRest();
        }
        catch (SimulationViolationException violation) when (violation.Property == VerifiedProperty.Liveness)
        {
            // A wrong reply says more than a missing one.
            _cluster.Checks.CheckHistory();
            throw;
        }

        _cluster.Checks.CheckEnd();
    }

    private void InjectFaults()
    {
        _cluster.IsHostile = true;
        _cluster.Nemesis.Start();
        if (_cluster.Faults.ClocksAreFastAtFirst)
        {
            World.After(FaultDuration / 3, () => _cluster.Datacenters.ToList().ForEach(static each => each.SetWallError(TimeSpan.Zero)));
        }

        World.RunFor(FaultDuration);
        World.Poll(() => _cluster.Checks.History.Operations.Count >= MinOperations, (_cluster.Faults.IsDense ? 10 : 2) * FaultDuration);
        _cluster.Reached("thousands of overlapping operations", _cluster.Faults.IsDense && _cluster.Checks.History.Operations.Count >= MinOperations);
    }

    /// <summary>In some runs, a majority must serve while the other datacenters are cut off or have no free space.</summary>
    private void CheckMajority()
    {
        var (faults, nemesis, losses) = (_cluster.Faults, _cluster.Nemesis, _cluster.Losses);
        var variant = World.Random.Next(faults.IsLong ? 3 : 8);
        if (!faults.SurvivesLosses || !losses.IsIdle || losses.Unrepaired.Distinct().Count() > 1 || _cluster.Datacenters.Any(static each => each.IsCrowded))
        {
            // The store may need all machines that it has left.
            return;
        }

        if (variant == 0)
        {
            var absent = nemesis.DrawMinority();
            nemesis.Heal(absent);
            _liveness.CheckQuorum([.. _cluster.Datacenters.Except(absent)]);
            _cluster.Reached("quorum without the others");
        }
        else if (variant == 1 && !faults.ReleasesDiffer && !_cluster.Datacenters.Any(static each => each.IsDestroyed))
        {
            nemesis.Heal([]);
            var full = nemesis.DrawMinority();
            _liveness.CheckQuorumWithoutRoom([.. _cluster.Datacenters.Except(full)], full);
            _cluster.Reached("quorum with room");
        }
    }

    private void Heal()
    {
        _cluster.Nemesis.Heal([]);
        World.RunFor(TimeSpan.FromSeconds(_cluster.Faults.IsLong ? 3 : 1));
        _users.ForEach(static user => user.Stop());
        _liveness.AwaitWorkloads();
        AwaitRecovery();
    }

    private void AwaitRecovery()
    {
        _cluster.Nemesis.AwaitRepair();
        _cluster.AwaitReadiness();
        _liveness.AwaitHealth();
        _liveness.AwaitSettled();
    }

    private void CheckHalfBroken()
    {
        if (_cluster.Faults is { SurvivesLosses: true, ReleasesDiffer: false } && !_cluster.Datacenters.Any(static each => each.IsCrowded)
            && World.Random.Next(4) == 0)
        {
            AwaitRecovery();
            new HalfBrokenCheck(_cluster, _liveness).Run();
            AwaitRecovery();
        }
    }

    /// <summary>Most buckets of a real store sleep when a fault comes, so no request makes them notice it.</summary>
    private void DisturbRest()
    {
        var kind = World.Random.Next(4) == 0 ? SimFaultKind.BitFlip : SimFaultKind.TableDamage;
        if (_cluster.Faults.Uses(SimFeatures.Files))
        {
            // The buckets of files never sleep here.
            return;
        }

        _liveness.RunUntilQuiet();
        if (World.Random.Next(2) == 0 && _cluster.Nemesis.TryInject(kind, _cluster.Any()))
        {
            _cluster.Reached("damage at rest");
            AwaitRecovery();
        }
    }

    /// <summary>Draws the counterexample into the folder that <c>SIM_TIMELINES</c> names, if it is set.</summary>
    private static void SaveTimeline(SimCluster cluster, ulong seed)
    {
        if (cluster.Checks.Counterexample is { } counterexample && Environment.GetEnvironmentVariable("SIM_TIMELINES") is { Length: > 0 } folder)
        {
            using var writer = new StreamWriter(Path.Combine(folder, $"seed-{seed}.html"));
            TimelinePage.Write(counterexample, $"seed {seed}", writer);
        }
    }
}
