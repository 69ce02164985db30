using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansStore.Consensus;
using OrleansStore.Service.Replicas;
using OrleansStore.Verification.Reports;
using Xunit.Abstractions;

namespace OrleansStore.Simulation;

/// <summary>The real router, buckets, consensus and storage in virtual time, under faults.</summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Hostile = TimeSpan.FromSeconds(30);

    // States that the runs must reach, or they test less than they seem to.
    private static readonly string[] RareStates =
    [
        .. Enum.GetValues<SimFaultKind>().Select(kind => $"fault {kind}"),
        "get Found", "get NotFound", "put Applied", "put OutcomeUnknown", "put Unavailable", "put DiskFull", "put MemoryFull", "compare-and-set Applied", "compare-and-set PreconditionFailed", "delete Applied",
        "delete NotFound", "transaction Applied", "transaction PreconditionFailed", "outcome Applied", "outcome NeverApplied", "expiring put Applied", "branching transaction Applied", "no answer at all", "leader change", "learner", "joint configuration",
        "activated again", "activation refused", "damage found", "poisoned log", "flipped bit", "awake again in a partition", "awake again in memory", "quorum without the others", "disks full everywhere",
        "replaced in turn", "quorum with room", "lock held", "lock of a dead holder", "protected put Applied", "protected put LockLost", "past Found", "past compared", "deletion by prefix Applied",
        "lease over", "lease of a dead client", "leased put Applied", "leased put LeaseEnded", "lease described",
        "abandoned under leader changes", "waiter cancelled before its turn",
        "topology changed", "datacenter drained", "all buckets moved",
        "read of all accounts Applied", "transfer Applied", "wide count Applied", "wide transaction Applied", "wide transaction PreconditionFailed", "wide transaction sent again", "wide outcome Applied", "wide outcome NeverApplied",
        "keyspace created", "keyspace deleted", "put in a keyspace Applied", "read in a keyspace", "watch ended with its keyspace",
        "policy changed", "asynchronous datacenter", "replica without records", "transaction over keyspaces Applied",
    ];

    // States that hundreds of runs must reach, and one that needs two thousand: in 17,000 it came 92 times.
    private static readonly string[] RarerStates = [.. RareStates, "witness leads", "transaction over keyspaces KeyspaceDeleting", "all replaced in turn", "payload of a later release", "misdirected write", "outcome Expired", "joint configuration during a crash"];
    private static readonly string[] RarestStates = [.. RarerStates, "snapshot resumed"];

    [Fact, Trait("Category", "Simulation")]
    public Task Store_KeepsItsPromises_WhenEverythingFails() => RunSeedsAsync(SeedRange.Read(1, 40));

    [Fact, Trait("Category", "Slow"), Trait("Category", "Seeds")]
    public Task Store_KeepsItsPromises_WhenManySeedsAreTried() => RunSeedsAsync(SeedRange.Read(100_000, 3_000));

    // 100379: a snapshot received from the leader became durable while an own, older one was being written, and was taken for it.
    // The others: see TRACK-RECORD.md. They run at the steady pace at which they were found.
    [Theory, Trait("Category", "Simulation")]
    [InlineData(100_379)]
    [InlineData(100_003)]
    [InlineData(100_008)]
    [InlineData(100_058)]
    [InlineData(100_083)]
    [InlineData(100_194)]
    [InlineData(100_197)]
    [InlineData(100_638)]
    [InlineData(100_904)]
    [InlineData(100_966)]
    [InlineData(102_261)]
    [InlineData(102_310)]
    [InlineData(300_278)]
    [InlineData(301_716)]
    [InlineData(56)]
    [InlineData(328)]
    public void Store_KeepsItsPromises_WhenASeedOnceFailed(ulong seed) => Run(seed, SimEdition.Steady, nameof(Store_KeepsItsPromises_WhenASeedOnceFailed));

    // Those that failed in a later edition.
    [Theory, Trait("Category", "Simulation")]
    [InlineData(3_014_715, 2)]
    [InlineData(7_011_039, 3)]
    [InlineData(7_015_094, 3)]
    [InlineData(7_026_677, 3)]
    [InlineData(9_004_502, 3)]
    [InlineData(17_001_193, 5)]
    [InlineData(17_001_555, 5)]
    [InlineData(17_010_300, 5)]
    [InlineData(100_048, 13)]
    [InlineData(100_864, 13)]
    [InlineData(1, 14)]
    [InlineData(200_093, 14)]
    [InlineData(200_281, 14)]
    [InlineData(200_297, 14)]
    [InlineData(100_281, 15)]
    [InlineData(100_401, 15)]
    [InlineData(100_645, 15)]
    [InlineData(4_000_421, 18)]
    [InlineData(500_335, 15)]
    [InlineData(500_494, 15)]
    [InlineData(30_000_575, 18)]
    [InlineData(2, 19)]
    [InlineData(149, 19)]
    [InlineData(941, 19)]
    [InlineData(42_000_669, 19)]
    [InlineData(42_001_097, 19)]
    [InlineData(52_002_332, 19)]
    [InlineData(53_005_141, 19)]
    [InlineData(53_009_269, 19)]
    public void Store_KeepsItsPromises_WhenASeedOnceFailedInItsEdition(ulong seed, int edition) => Run(seed, (SimEdition)edition, nameof(Store_KeepsItsPromises_WhenASeedOnceFailedInItsEdition));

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
        var cluster = new SimCluster(1, SimEdition.FullMemory);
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

        output.WriteLine($"{covered} seeds from {seeds.First}: {seconds} simulated seconds, {operations} operations, {operations / (double)seconds:0.0} per simulated second, {watch.Elapsed.TotalSeconds:0.0} s on {Environment.ProcessorCount} cores");
        output.WriteLine(
            $"  of these while faults come: {covered * Hostile.TotalSeconds} simulated seconds, {hostileOperations} operations, {hostileOperations / (covered * Hostile.TotalSeconds):0.0} per simulated second, {hostileTicks / (double)Stopwatch.Frequency:0.0} s of a core");
        foreach (var (state, times) in reached.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            output.WriteLine($"  {state}: {times}");
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
        if (covered > 1 && seeds.Step == 1)
        {
            Assert.All(covered < 500 ? RareStates : covered < 2_000 ? RarerStates : RarestStates, state => Assert.True(reached.ContainsKey(state), $"'{state}' was never reached in {covered} runs"));
        }
    }

    private static SimCluster Run(ulong seed, Action<SimCluster>? faultsEnded = null) =>
        Run(seed, SimEdition.Abandoning, nameof(Store_KeepsItsPromises_WhenEverythingFails), faultsEnded);

    private static SimCluster Run(ulong seed, SimEdition edition, string replay, Action<SimCluster>? faultsEnded = null)
    {
        using var alone = new NoContext();
        using var cluster = new SimCluster(seed, edition);
        try
        {
            cluster.Run(Hostile, () => faultsEnded?.Invoke(cluster));
        }
        catch (Exception e)
        {
            SaveTimeline(cluster, seed);
            var checker = (e as SimulationViolationException)?.Property is { } property ? $"{property}" : "no checker";
            Assert.Fail($"seed {seed} at {cluster.World.Time}, found by {checker}: {e}\n{cluster.Describe()}\nreplay: SIM_SEED={seed} dotnet test tests/OrleansStore.Simulation --filter {replay}");
        }

        return cluster;
    }

    /// <summary>Draws what contradicts itself, if somebody said where to.</summary>
    private static void SaveTimeline(SimCluster cluster, ulong seed)
    {
        if (cluster.Checks.Counterexample is { } counterexample && Environment.GetEnvironmentVariable("SIM_TIMELINES") is { Length: > 0 } folder)
        {
            using var writer = new StreamWriter(Path.Combine(folder, $"seed-{seed}.html"));
            TimelinePage.Write(counterexample, $"seed {seed}", writer);
        }
    }
}
