using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas;
using Xunit.Abstractions;

namespace OrleansStore.Simulation;

/// <summary>The real router, buckets, consensus and storage in virtual time, under faults.</summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    // Fewer seeds need not reach every rare state. The CI script runs more.
    private const int SeedsForRareStates = 40;

    // States that the runs must reach, or they test less than they seem to.
    private static readonly string[] RareStates =
    [
        .. Enum.GetValues<SimFaultKind>().Select(kind => $"fault {kind}"),
        "get Found", "get NotFound", "put Applied", "put OutcomeUnknown", "put Unavailable", "put DiskFull", "put MemoryFull", "compare-and-set Applied",
        "compare-and-set PreconditionFailed", "delete Applied",
        "delete NotFound", "transaction Applied", "transaction PreconditionFailed", "outcome Applied", "outcome NeverApplied", "expiring put Applied",
        "branching transaction Applied", "no answer at all", "leader change", "learner", "joint configuration",
        "activated again", "activation refused", "damage found", "poisoned log", "flipped bit", "awake again in a partition", "awake again in memory",
        "quorum without the others", "disks full everywhere", "leader parked beyond a lease", "follower parked beyond a lease",
        "replaced in turn", "quorum with room", "lock held", "lock of a dead holder", "protected put Applied", "protected put LockLost", "past Found",
        "past compared", "deletion by prefix Applied",
        "lease over", "lease of a dead client", "leased put Applied", "leased put LeaseEnded", "lease described", "local lease kept", "record released",
        "abandoned under leader changes", "waiter cancelled before its turn",
        "topology changed", "datacenter drained", "all buckets moved",
        "read of all accounts Applied", "transfer Applied", "wide count Applied", "wide transaction Applied", "wide transaction PreconditionFailed",
        "wide transaction sent again", "wide outcome Applied", "wide outcome NeverApplied",
        "ordered transaction Applied", "ordered transaction PreconditionFailed",
        "keyspace created", "keyspace deleted", "put in a keyspace Applied", "read in a keyspace", "watch ended with its keyspace",
        "policy changed", "asynchronous datacenter", "replica without records", "transaction over keyspaces Applied",
    ];

    // States that hundreds of runs must reach, and one that needs two thousand: in 17,000 it came 92 times.
    private static readonly string[] RarerStates =
    [
        .. RareStates, "witness leads", "transaction over keyspaces KeyspaceDeleting", "all replaced in turn", "payload of a later release",
        "misdirected write", "outcome Expired", "joint configuration during a crash",
    ];
    private static readonly string[] RarestStates = [.. RarerStates, "snapshot resumed"];

    [Fact, Trait("Category", "Simulation")]
    public Task Store_KeepsItsPromises_WhenEverythingFails() => RunSeedsAsync(SeedRange.Read(1, 8));

    [Fact, Trait("Category", "Slow"), Trait("Category", "Seeds")]
    public Task Store_KeepsItsPromises_WhenManySeedsAreTried() => RunSeedsAsync(SeedRange.Read(100_000, 3_000));

    [Fact, Trait("Category", "Simulation")]
    public void Run_GivesTheSameEvents_WhenRepeatedWithItsSeed()
    {
        var first = Run(7).World.EventHash;

        Assert.Equal(first, Run(7).World.EventHash);
        Assert.NotEqual(first, Run(8).World.EventHash);
    }

    [Fact, Trait("Category", "Simulation")]
    public void Keys_AreInEveryBucket()
    {
        var cluster = new SimCluster(1, SimEdition.Current);
        Assert.Equal(cluster.Placement.Topology.BucketCount.Value, SimClient.KeysOf(cluster.Edition).DistinctBy(cluster.BucketOf).Count());
    }

    [Fact, Trait("Category", "Simulation")]
    public void Stop_EndsWhenLeadershipIsHandedOver()
    {
        using var alone = new NoContext();
        using var cluster = new SimCluster(1, SimEdition.Steady);
        cluster.RunQuietly(TimeSpan.FromSeconds(5));
        var datacenter = cluster.Datacenters.MaxBy(datacenter => LedBy(datacenter.Silo!).Count())!;
        var silo = datacenter.Silo!;
        Assert.NotEmpty(LedBy(silo));

        Assert.True(cluster.World.Await(datacenter.StopInGoodOrder(TimeSpan.FromSeconds(5)), TimeSpan.FromSeconds(6)));

        Assert.Empty(LedBy(silo));

        IEnumerable<uint> LedBy(BucketSilo silo)
        {
            for (uint number = 0; number < (uint)cluster.Placement.Topology.BucketCount.Value; number++)
            {
                if (silo.IsActive(new BucketId(number)) && silo.StatusOf(new BucketId(number)) is { Role: RaftRole.Leader })
                {
                    yield return number;
                }
            }
        }
    }

    private async Task RunSeedsAsync(SeedRange seeds)
    {
        var watch = Stopwatch.StartNew();
        var (operations, seconds) = (0L, 0L);
        var (hostileOperations, hostileTicks) = (0L, 0L);
        var reached = new ConcurrentDictionary<string, int>(StringComparer.Ordinal);
        var (covered, failures) = await seeds.RunAsync(seed =>
        {
            var own = Stopwatch.StartNew();
            var cluster = Run(seed, underFaults =>
            {
                Interlocked.Add(ref hostileOperations, underFaults.Checks.History.Operations.Count);
                Interlocked.Add(ref hostileTicks, own.ElapsedTicks);
            });
            Interlocked.Add(ref operations, cluster.Checks.History.Operations.Count);
            Interlocked.Add(ref seconds, (long)cluster.World.Time.TotalSeconds);
            foreach (var (state, times) in cluster.RareStates)
            {
                reached.AddOrUpdate(state, times, (_, sum) => sum + times);
            }
        });

        output.WriteLine(
            $"{covered} seeds from {seeds.First}: {seconds} simulated seconds, {operations} operations, "
            + $"{operations / (double)seconds:0.0} per simulated second, {watch.Elapsed.TotalSeconds:0.0} s on {Environment.ProcessorCount} cores");
        output.WriteLine(
            $"  of these while faults come: {covered * SimRun.FaultDuration.TotalSeconds} simulated seconds, {hostileOperations} operations, "
            + $"{hostileOperations / (covered * SimRun.FaultDuration.TotalSeconds):0.0} per simulated second, "
            + $"{hostileTicks / (double)Stopwatch.Frequency:0.0} s of a core");
        foreach (var (state, times) in reached.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            output.WriteLine($"  {state}: {times}");
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
        if (covered >= SeedsForRareStates && seeds.Step == 1)
        {
            Assert.All(
                covered < 500 ? RareStates : covered < 2_000 ? RarerStates : RarestStates,
                state => Assert.True(reached.ContainsKey(state), $"'{state}' was never reached in {covered} runs"));
        }
    }

    private static SimCluster Run(ulong seed, Action<SimCluster>? faultsEnded = null) =>
        SimRun.Check(seed, SimEdition.Current, nameof(Store_KeepsItsPromises_WhenEverythingFails), faultsEnded);
}
