using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansStore.Embedded.Testing;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Simulation.Workloads;
using Xunit.Abstractions;

namespace OrleansStore.Simulation;

/// <summary>Production datacenters in virtual time, under faults.</summary>
[Trait("Category", "Quick")]
public sealed class SimulationTests(ITestOutputHelper output)
{
    private const SimFeatures AllFeatures = SimFeatures.Files | SimFeatures.Backup | SimFeatures.Encryption | SimFeatures.Access | SimFeatures.Http;

    [Fact, Trait("Category", "Simulation")]
    public Task Store_KeepsItsPromises_WhenEverythingFails() => RunSeedsAsync(SeedRange.Read(2, 1));

    // This seed fails a table read while a list of file contents takes its views. The views that it had taken before kept their pins.
    // It also deposes a leader whose snapshot transfer waits for a slot, so that the newest snapshot is from a later term than the offer.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task List_ReleasesItsPins_IfAViewFails() => RunSeedsAsync(SeedRange.Of([9_402_240]));

    // A witness is short of memory while one voter lags behind large values. Then the other voter is destroyed.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task Witness_KeepsTheLastCopy_WhenMemoryIsShort() => RunSeedsAsync(SeedRange.Of([9_402_455]));

    // Two datacenters are out of service for most of the run, which leaves 41 writes of unknown outcome on four keys.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task History_IsDecided_AfterALongOutage() => RunSeedsAsync(SeedRange.Of([9_403_936]));

    // The witness installs a snapshot, and the group falls asleep before its leader learns that the transfer has ended.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task Witness_DropsItsRecords_AfterASnapshot() => RunSeedsAsync(SeedRange.Of([9_410_086]));

    // A bit flips in one silo while another joins. Destroying that one too would take two of the three voters of a new keyspace.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task JoiningSilo_IsNotDestroyed_WhileAnotherLossIsUnrepaired() => RunSeedsAsync(SeedRange.Of([9_408_318]));

    // Two of three acceptors lose their disks. One of them has just stored the next topology, and has not sent it to the other silos yet.
    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public Task Topology_CanChange_AfterItsLatestHolderIsEmptied() => RunSeedsAsync(SeedRange.Of([9_410_659]));

    // No variable changes these seeds, so the check cannot be skipped.
    [Fact, Trait("Category", "Slow"), Trait("Category", "Seeds")]
    public async Task Seeds_ReachEveryRequiredState()
    {
        var missing = RareStates.Required.Except(await RunSeedsAsync(SeedRange.Of(FixedSeeds.WithAllPairs))).ToList();

        // Any change of the product changes the runs, so the number of seeds that it takes varies.
        for (var batch = 0; batch < 16 && missing.Count > 0; batch++)
        {
            output.WriteLine($"Still missing: {string.Join(", ", missing)}");
            missing = [.. missing.Except(await RunSeedsAsync(SeedRange.Of(FixedSeeds.Toward(missing, batch))))];
        }

        Assert.Empty(missing);
    }

    [Fact, Trait("Category", "Simulation")]
    public void Seeds_HaveEveryPermittedPairOfFeatures() =>
        Assert.Empty(FeatureDraw.ListPermittedPairs()
            .Except(FixedSeeds.WithAllPairs.SelectMany(static seed => FeatureDraw.PairsOf(SimFaults.Draw(seed).Features))));

    [Fact, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    public void Run_GivesTheSameEvents_WhenRepeated()
    {
        Repeat(SimFeatures.Files | SimFeatures.Backup | SimFeatures.Encryption, isLong: false);
        Repeat(SimFeatures.Access | SimFeatures.Http, isLong: false);
    }

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void Run_GivesTheSameEvents_WhenRepeatedWithAllFeatures() => Repeat(AllFeatures, isLong: true);

    [Fact, Trait("Category", "Simulation")]
    public void Keys_AreInEveryBucket()
    {
        using var cluster = new VirtualCluster(new() { Datacenters = 1, BucketCount = SimCluster.BucketCount });

        Assert.Equal(SimCluster.BucketCount, SimClient.Keys.DistinctBy(key => cluster[1].Buckets.Placement.BucketOf(key.Namespace, key.Bytes.Span)).Count());
    }

    private static void Repeat(SimFeatures features, bool isLong)
    {
        var seed = Enumerable.Range(1, 1_000_000).Select(static each => SimFaults.Draw((ulong)each))
            .First(each => each.IsLong == isLong && each.Features.HasFlag(features)).Seed;
        var first = SimRun.Check(seed).EventHash;

        Assert.Equal(first, SimRun.Check(seed).EventHash);
        Assert.NotEqual(first, SimRun.Check(seed + 1).EventHash);
    }

    /// <summary>Runs seeds, prints how many of them reached each state, and returns those states.</summary>
    private async Task<IEnumerable<string>> RunSeedsAsync(SeedRange seeds)
    {
        var (watch, runs) = (Stopwatch.StartNew(), new ConcurrentBag<SimOutcome>());
        var (covered, failures) = await seeds.RunAsync(seed => runs.Add(SimRun.Check(seed)));
        var reached = runs.SelectMany(static run => run.States.Keys).CountBy(static state => state).ToDictionary();
        output.WriteLine(
            $"{covered} seeds from {seeds.Seeds[0]}: {runs.Sum(static run => run.Duration.TotalSeconds):0} simulated seconds, "
            + $"{runs.Sum(static run => run.Operations)} operations, {runs.Sum(static run => run.Commands)} commands, "
            + $"{watch.Elapsed.TotalSeconds:0.0} s on {Environment.ProcessorCount} cores");
        output.WriteLine($"{Total(FollowerObserver.Commit)} follower commits, {Total(FollowerObserver.LocalRead)} local reads");
        foreach (var state in reached.Keys.Union(RareStates.Required).Union(RareStates.InLongRuns).Order(StringComparer.Ordinal))
        {
            output.WriteLine(reached.TryGetValue(state, out var count) ? $"  {state}: {count}" : $"  '{state}' was never reached");
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
        return reached.Keys;

        int Total(string state) => runs.Sum(run => run.States.GetValueOrDefault(state));
    }
}
