using System.Diagnostics;
using System.Globalization;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Links;
using OrleansStore.Verification.Nemesis.Processes;
using OrleansStore.Verification.Nemesis.Reports;
using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>
/// Injects faults into real processes and their links while clients record all responses. The history must be linearizable, and no acknowledged write may
/// be lost.
/// </summary>
public sealed class NemesisTests(ITestOutputHelper output)
{
    private const ulong Seed = 20_261_120;
    private const string FollowerCommits = "orleansstore_router_follower_commits_total";

    private readonly Stopwatch _elapsed = Stopwatch.StartNew();

    [LinuxFact, Trait("Category", "Slow")]
    public async Task History_IsLinearizable_WithSilosDelayTablesAndASplit()
    {
        FaultKind[] faults = [FaultKind.Partition, FaultKind.KillSilo, FaultKind.Split];
        using var folder = new TestFolder();
        var options = new OwnClusterOptions
        {
            Program = SiloBinary.Path, Folder = folder.Child("data"), Engine = ServerEngine.Orleans, Silos = 2, Buckets = 8, UsesTables = true,
            Links = new LinkConditions { Delay = TimeSpan.FromMilliseconds(25) },
        };
        await using var cluster = await OwnCluster.StartAsync(options, new SplitMix64(Seed), TimeProvider.System);
        await cluster.GrowAsync(CancellationToken.None);

        var running = RunAsync(cluster, FaultSchedule.TimeFor(faults), faults, clients: 12, rate: 60);
        var followerCommits = Task.WhenAll(cluster.Endpoints.Select(endpoint => RisesAsync(endpoint, FollowerCommits, running)));
        var report = await running;

        Assert.Equal(faults.Order(), report.Faults.Select(fault => fault.Event.Kind).Distinct().Order());
        Assert.All(report.Operations, row => Assert.True(row.Answered > 0, $"No {row.Name} was answered."));
        Assert.InRange(report.Operations.Single(row => row.Name == "put").P50, 2 * options.Links.Delay, TimeSpan.MaxValue);
        Assert.Contains(true, await followerCommits);

        // The split has created the buckets from 8 on.
        var tables = Directory.GetFiles(options.Folder, "*.table", SearchOption.AllDirectories);
        Assert.Contains(tables, path => int.TryParse(Directory.GetParent(path)!.Name, out var bucket) && bucket is >= 8 and < 16);
    }

    [LinuxTheory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(ServerEngine.Orleans)]
    [InlineData(ServerEngine.Embedded)]
    public async Task History_IsLinearizable_UnderKillsPartitionsAndDamage(ServerEngine engine)
    {
        FaultKind[] faults = [FaultKind.Kill, FaultKind.Partition, FaultKind.AllKilled, FaultKind.Flip];

        var report = await RunAsync(TimeSpan.FromSeconds(25), faults, new LinkConditions(), engine);

        Assert.Equal(faults.Order(), report.Faults.Select(fault => fault.Event.Kind).Distinct().Order());
        Assert.All(report.Operations, row => Assert.True(row.Answered > 0, $"No {row.Name} was answered."));
    }

    [LinuxFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task History_IsLinearizable_UnderEveryFault()
    {
        var report = await RunAsync(TimeSpan.FromSeconds(60), Enum.GetValues<FaultKind>(), new LinkConditions());

        Assert.Contains(FaultKind.Kill, report.Faults.Select(fault => fault.Event.Kind));
        Assert.Contains(FaultKind.Replace, report.Faults.Select(fault => fault.Event.Kind));
        Assert.All(report.Operations, row => Assert.True(row.Answered > 0, $"No {row.Name} was answered."));
    }

    [LinuxFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task History_IsLinearizable_WhereDatacentersAreFarApart()
    {
        var links = new LinkConditions { Delay = TimeSpan.FromMilliseconds(40), Jitter = TimeSpan.FromMilliseconds(10), BytesPerSecond = 20_000_000 };

        var report = await RunAsync(TimeSpan.FromSeconds(20), [FaultKind.Kill, FaultKind.Blackhole], links);

        // A write needs an answer of another datacenter: there and back.
        var put = report.Operations.Single(row => row.Name == "put");
        Assert.True(put.P50 >= TimeSpan.FromMilliseconds(80), $"Half of the puts took less than {put.P50}: the proxies are not between the datacenters.");
    }

    [LinuxFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task History_IsLinearizable_WhenAllDatacentersAreReplacedByOthers()
    {
        using var folder = new TestFolder();
        await using var cluster = await MovingCluster.StartAsync(
            new OwnClusterOptions { Program = SiloBinary.Path, Folder = folder.Child("data") }, new SplitMix64(Seed), TimeProvider.System);

        var report = await RunAsync(cluster, TimeSpan.FromSeconds(50), [FaultKind.Relocate]);

        Assert.Equal([FaultKind.Relocate], report.Faults.Select(fault => fault.Event.Kind));
    }

    private async Task<NemesisReport> RunAsync(TimeSpan duration, FaultKind[] faults, LinkConditions links, ServerEngine? engine = null)
    {
        using var folder = new TestFolder();
        var options = new OwnClusterOptions
        {
            Program = SiloBinary.Path, Folder = folder.Child("data"), Links = links, WantsSmallDisk = faults.Contains(FaultKind.DiskFull), Engine = engine,
            WantsHungDisk = faults.Contains(FaultKind.HungDisk),
        };
        await using var cluster = await OwnCluster.StartAsync(options, new SplitMix64(Seed), TimeProvider.System);
        return await RunAsync(cluster, duration, faults);
    }

    private async Task<NemesisReport> RunAsync(IStartedCluster cluster, TimeSpan duration, FaultKind[] faults, int clients = 64, int rate = 400)
    {
        // Of everything comes what is possible here, and has time.
        var isEverything = faults.Length == Enum.GetValues<FaultKind>().Length;
        var run = new NemesisRun(
            new NemesisOptions
            {
                Duration = duration, Faults = faults, Rate = rate, KeyPrefix = "nemesis/", Seed = Seed, RecoveryBound = TimeSpan.FromMinutes(3),
                Clients = clients, Keys = 4 * clients, RequiresAllFaults = !isEverything,
            },
            cluster,
            TimeProvider.System);
        var running = run.RunAsync(CancellationToken.None);
        await LogPhasesAsync(run, running);
        var report = await running;
        foreach (var impact in report.Impacts)
        {
            output.WriteLine(
                $"{impact.Kind?.ToString() ?? "before any"}: {impact.Count} times, worst gap {impact.WorstGap.TotalSeconds:0.00} s, "
                + $"worst latency {impact.WorstLatency.TotalSeconds:0.00} s, {impact.Answered} answered");
        }

        foreach (var (kind, reason) in report.Omitted)
        {
            output.WriteLine($"left out {kind}: {reason}");
        }

        Assert.True(report.IsPassed, await SaveAsync(report));
        return report;
    }

    /// <summary>Shows in the test's output where the time of a run went.</summary>
    private async Task LogPhasesAsync(NemesisRun run, Task running)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var logged = ""; !running.IsCompleted && await timer.WaitForNextTickAsync();)
        {
            if ($"{run.Status.Phase} {run.Status.Awaited}" is var phase && phase != logged)
            {
                logged = phase;
                output.WriteLine($"{_elapsed.Elapsed.TotalSeconds:0} s: {phase}");
            }
        }
    }

    /// <summary>Returns whether a counter rises above zero during a run. It must be sampled meanwhile, because every kill resets it.</summary>
    private async Task<bool> RisesAsync(Uri endpoint, string counter, Task run)
    {
        using var client = new StoreClient(endpoint);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var samples = 1; !run.IsCompleted && await timer.WaitForNextTickAsync(); samples++)
        {
            var lines = (await client.TrySendAsync("GET", "/metrics"))?.Body.Split('\n') ?? [];
            if (lines.Any(line => line.StartsWith(counter, StringComparison.Ordinal) && double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) > 0))
            {
                output.WriteLine($"{counter} of {endpoint} rose at sample {samples}");
                return true;
            }
        }

        return false;
    }

    /// <summary>What went wrong, and a page about it beside the tests.</summary>
    private static async Task<string> SaveAsync(NemesisReport report)
    {
        var page = Path.Combine(AppContext.BaseDirectory, $"nemesis-{report.Options.Seed}.html");
        await using (var writer = new StreamWriter(page))
        {
            NemesisPage.Write(report, $"ostore verify --seed {report.Options.Seed} --rate {report.Options.Rate}", writer);
        }

        List<string> lines = [report.Verdict, .. report.Complaints, $"{report.History.Counterexample}", $"See {page}."];
        return string.Join('\n', lines);
    }
}
