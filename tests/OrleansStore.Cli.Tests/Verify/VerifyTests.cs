using System.Text.Json;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Cli.Tests.Verify;

/// <summary><c>ostore verify</c> against stores that are right and stores that lie: it must tell one from the other.</summary>
[Trait("Category", "Integration")]
public sealed class VerifyTests
{
    private static readonly string[] Arguments =
        ["verify", "--duration", WorkloadClock.Duration, "--clients", "12", "--keys", "24", "--rate", "500", "--seed", "7"];

    private static readonly string[] Short = [.. Arguments, "--timeout", "30s"];

    [Fact]
    public async Task RightStore_Passes_AndEverythingLeftOutIsSaid()
    {
        var (result, _) = await VerifyAsync(Lie.None, 1, Short);

        result.Ends(ExitCode.Ok);
        Assert.Contains("Linearizable, and no acknowledged write lost.", result.Output);
        Assert.Contains("Files were not checked: ", result.Output);
        Assert.Contains("--seed 7", result.Output);
        Assert.Contains("--endpoints", result.Output);
        Assert.Contains(
            "Left out kill, stop, partition, one-way, pair, blackhole, stall, disk-full, all-killed, replace, slow-clients, memory-full, relocate, flip, "
                + "kill-silo, wipe-silo, add-silo, remove-silo, split, hung-disk, flap: "
                + "this tool did not start the cluster", result.Output);
        foreach (var kind in new[] { "kill", "stop", "partition", "one-way", "pair", "blackhole", "stall", "disk-full", "all-killed", "replace", "slow-clients",
            "memory-full", "relocate", "flip" })
        {
            Assert.Contains($"Left out {kind}: this tool did not start the cluster", result.Errors);
        }
    }

    [Fact, Trait("Category", "Slow")]
    public async Task StoreThatStallsWhileItIsMeasured_DoesNotSlowDownTheRun_WhichLogsItsProgress()
    {
        // The stall begins in the warm-up and outlasts the measurement.
        var firstWrite = new Lazy<long>(TimeProvider.System.GetTimestamp);
        var store = new LyingStore(Lie.None, 1)
        {
            BeforeWrite = () => TimeProvider.System.GetElapsedTime(firstWrite.Value).TotalSeconds is > 2 and < 9.5 and var age
                ? Task.Delay(TimeSpan.FromSeconds(9.5 - age))
                : Task.CompletedTask,
        };
        await using var web = await LyingStore.ServeAsync(store);

        var result = await new Ostore().RunAsync(["verify", "--duration", "2s", "--clients", "48", "--keys", "24", "--endpoints", web.Urls.First()]);

        Assert.Contains("up to 24 operations/s, with a measured maximum of", result.Ends(ExitCode.Ok).Output);
        Assert.Matches(@"ostore: 1\d s: \w+", result.Errors);
    }

    [Theory, Trait("Category", "Slow")]
    [InlineData(Lie.LostWrite)]
    [InlineData(Lie.StaleRead)]
    [InlineData(Lie.FlippedByte)]
    public async Task LyingStore_IsFoundOut_WithACounterexample(Lie lie)
    {
        using var folder = new TestFolder();
        var page = Path.Combine(folder.Path, "verify.html");

        var (result, told) = await VerifyAsync(lie, 20, [.. Short, "--report", page]);

        Assert.True(told > 0, "The store has not lied.");
        result.Ends(ExitCode.Failed);
        Assert.Contains("Violated: the history is not linearizable.", result.Output);
        Assert.Contains("one of these must come next, but none can", result.Output);
        Assert.Contains("aria-label=\"timeline\"", await File.ReadAllTextAsync(page));
    }

    [Fact]
    public async Task OneLie_IsFoundOut_AmongAllAnswers()
    {
        var (result, told) = await VerifyAsync(Lie.FlippedByte, 30, [.. Short, "--output", "json"], most: 1);

        Assert.True(told > 0, "The store has not lied.");
        var json = result.Ends(ExitCode.Failed).Json;
        Assert.False(json.GetProperty("passed").GetBoolean());
        Assert.Equal("not-linearizable", json.GetProperty("linearizability").GetString());
        Assert.Contains("not linearizable", json.GetProperty("counterexample").GetString());
    }

    [Fact, Trait("Category", "Slow")]
    public async Task StoreThatForgetsIds_IsFoundOut_ByTwoAnswersToOne()
    {
        var (result, _) = await VerifyAsync(Lie.SecondEffect, 1, [.. Short, "--output", "json"]);

        Assert.NotEqual(0, result.Ends(ExitCode.Failed).Json.GetProperty("contradictions").GetArrayLength());
    }

    // Each of them leaves a history that is linearizable.
    [Theory, Trait("Category", "Slow")]
    [InlineData(Lie.ForeignId, "requests were refused", "IdempotencyMismatch")]
    [InlineData(Lie.NoRoom, "did not fully recover", "writes had no answer")]
    [InlineData(Lie.StoppedReplica, "did not fully recover", "stopped unexpectedly: 5")]
    public async Task StoreThatServesNoMore_IsFoundOut_ThoughNothingItSaidWasWrong(Lie lie, string verdict, string reason)
    {
        var (result, _) = await VerifyAsync(lie, 200, [.. Arguments, "--recovery", "2s", "--timeout", "1s"]);

        result.Ends(ExitCode.Failed);
        Assert.True(result.Output.Contains(verdict, StringComparison.Ordinal), result.Output);
        Assert.Contains(reason, result.Output);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Result_IsOneObject_InJson()
    {
        var json = (await VerifyAsync(Lie.None, 1, [.. Short, "--faults", "none", "--output", "json"])).Result.Ends(ExitCode.Ok).Json;

        Assert.True(json.GetProperty("passed").GetBoolean());
        Assert.Equal("linearizable", json.GetProperty("linearizability").GetString());
        Assert.True(json.GetProperty("operations").GetInt32() > 3 * 24);
        Assert.Equal(7, json.GetProperty("seed").GetInt32());
        Assert.Empty(json.GetProperty("omitted").EnumerateObject());
        Assert.Equal(JsonValueKind.Null, json.GetProperty("measuredMaximum").ValueKind);
        Assert.True(json.GetProperty("latencyMs").GetProperty("get").GetProperty("p99").GetDouble() > 0);
        Assert.True(json.GetProperty("faults")[0].GetProperty("worstGapMs").GetDouble() > 0);
    }

    [Fact]
    public async Task Verify_EndsWith6_WhenNobodyIsThere()
    {
        var ostore = new Ostore { Time = new SteppedTime() };

        var failed = (await ostore.RunAsync("verify", "--endpoints", $"http://127.0.0.1:{FreePorts.Take()}", "--recovery", "200ms"))
            .Ends(ExitCode.Unavailable);

        Assert.Empty(failed.Bytes);
        Assert.Contains("refuses connections", failed.Errors);
    }

    [Fact]
    public async Task Verify_ShowsItsProgress_OnATerminal()
    {
        await using var web = await LyingStore.ServeAsync(new LyingStore(Lie.None, 1));
        using var stop = new CancellationTokenSource();

        // The display is redrawn by a timer, so the run must last until that has happened.
        var ostore = new Ostore
        {
            IsTerminal = true,
            OnErrors = shown =>
            {
                if (shown.Contains("operations", StringComparison.Ordinal))
                {
                    stop.CancelAfter(TimeSpan.Zero);
                }
            },
        };

        var result = await ostore.RunAsync([], stop.Token, [.. Short, "--endpoints", web.Urls.First()]);

        Assert.Contains("Stopped early", result.Ends(ExitCode.Failed).Output);
        Assert.Contains("operations", result.Errors);
    }

    [Fact]
    public async Task Verify_TellsWhatItHas_WhenItIsStopped()
    {
        using var stop = new CancellationTokenSource();
        var writes = 0;
        var store = new LyingStore(Lie.None, 1)
        {
            OnWrite = () =>
            {
                if (Interlocked.Increment(ref writes) == 50)
                {
                    stop.Cancel();
                }
            },
        };
        await using var web = await LyingStore.ServeAsync(store);

        var stopped = (await new Ostore()
            .RunAsync([], stop.Token, "verify", "--endpoints", web.Urls.First(), "--duration", "10m", "--clients", "4", "--rate", "200")).Ends(ExitCode.Failed);

        Assert.Contains("Stopped early: linearizable and nothing lost up to then.", stopped.Output);
    }

    [Fact]
    public async Task Verify_EndsBeforeItBegins_WhenTheReportHasNoPlace()
    {
        using var folder = new TestFolder();
        var wrote = false;
        var store = new LyingStore(Lie.None, 1) { OnWrite = () => wrote = true };
        await using var web = await LyingStore.ServeAsync(store);

        var refused = (await new Ostore()
            .RunAsync([.. Short, "--endpoints", web.Urls.First(), "--report", Path.Combine(folder.Path, "nowhere", "verify.html")])).Ends(ExitCode.Failed);

        Assert.False(wrote);
        Assert.Contains("nowhere", refused.Errors);
    }

    [Fact]
    public async Task Verify_TellsItsVerdict_WhenTheReportHasLostItsPlace()
    {
        using var folder = new TestFolder();
        var place = Directory.CreateDirectory(Path.Combine(folder.Path, "place")).FullName;
        var writes = 0;
        var store = new LyingStore(Lie.None, 1)
        {
            OnWrite = () =>
            {
                if (Interlocked.Increment(ref writes) == 1)
                {
                    Directory.Delete(place);
                }
            },
        };
        await using var web = await LyingStore.ServeAsync(store);

        var failed = (await Of(store).RunAsync([.. Short, "--endpoints", web.Urls.First(), "--report", Path.Combine(place, "verify.html")]))
            .Ends(ExitCode.Failed);

        Assert.Contains("Linearizable, and no acknowledged write lost.", failed.Output);
        Assert.Contains("place", failed.Errors);
    }

    [Fact]
    public async Task Keys_AreRemovedAtTheEnd()
    {
        var store = new LyingStore(Lie.None, 1);
        await using var web = await LyingStore.ServeAsync(store);

        (await Of(store).RunAsync([.. Short, "--endpoints", web.Urls.First()])).Ends(ExitCode.Ok);

        Assert.Empty((await new Ostore().RunAsync("scan", "--endpoints", web.Urls.First())).Ends(ExitCode.Ok).Output);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task KeysThatCannotBeRemoved_AreCounted()
    {
        var (result, _) = await VerifyAsync(Lie.NoRoom, 200, [.. Arguments, "--recovery", "1s", "--timeout", "300ms", "--output", "json"]);

        Assert.True(result.Ends(ExitCode.Failed).Json.GetProperty("keysLeft").GetInt32() >= 4);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task EveryFaultThatWasAskedFor_Happens_InTheLeastTimeForIt()
    {
        await using var web = await LyingStore.ServeAsync(new LyingStore(Lie.None, 1));
        FaultKind[] kinds = [FaultKind.Kill, FaultKind.Pair];
        var options = new NemesisOptions { KeyPrefix = "p/", Duration = FaultSchedule.TimeFor(kinds), Clients = 4, Rate = 100, Faults = kinds };

        var report = await new NemesisRun(options, new PatientTarget(new Uri(web.Urls.First())), TimeProvider.System).RunAsync(CancellationToken.None);

        Assert.True(report.IsPassed, report.Verdict);
        Assert.Empty(report.Omitted);
        Assert.Equal(kinds, report.Faults.Select(fault => fault.Event.Kind).Distinct().Order());
        Assert.All(report.Faults, fault => Assert.NotNull(fault.WorstGap));
    }

    [Fact]
    public void FaultsWithoutTime_AreRefused_OrNamedWhereTheyNeedNotHappen()
    {
        var target = new PatientTarget(new Uri("http://127.0.0.1:1"));
        var options = new NemesisOptions { KeyPrefix = "p/", Duration = TimeSpan.FromSeconds(5), Faults = [FaultKind.Kill, FaultKind.Pair] };

        Assert.Contains("pair cannot happen: the requested faults take at least 8 s",
            Assert.Throws<ArgumentException>(() => new NemesisRun(options, target, TimeProvider.System)).Message);
        Assert.Equal([FaultKind.Pair], new NemesisRun(options with { RequiresAllFaults = false }, target, TimeProvider.System).LeftOut.Keys);
        Assert.Throws<ArgumentException>(
            () => new NemesisRun(options with { RequiresAllFaults = false, Duration = TimeSpan.FromSeconds(1) }, target, TimeProvider.System));
    }

    [Theory]
    [InlineData("--faults is 'flood'", "--faults", "flood")]
    [InlineData("--faults is 'kill,'", "--faults", "kill,")]
    [InlineData("--duration is 3s; kill needs at least 4s", "--faults", "kill", "--duration", "3s")]
    [InlineData("--duration is 8s; kill,replace needs at least 24s", "--faults", "kill,replace", "--duration", "8s")]
    [InlineData("--duration is 1s; kill needs at least 4s", "--duration", "1s")]
    [InlineData("--faults names kill: this tool did not start the cluster", "--endpoints", "http://127.0.0.1:1", "--faults", "kill")]
    [InlineData("--silo is 'nowhere.dll'", "--silo", "nowhere.dll")]
    [InlineData("only one of them", "--rate", "5", "--load", "half")]
    [InlineData("Rate is 0", "--rate", "0")]
    [InlineData("--clients is '0'", "--clients", "0")]
    [InlineData("power of two", "--buckets", "3")]
    [InlineData("--bandwidth is 0", "--bandwidth", "0")]
    [InlineData("--delay has no effect with --endpoints", "--endpoints", "http://127.0.0.1:1", "--delay", "1ms")]
    public async Task Verify_EndsWith2AndSaysWhy_WhenArgumentsMakeNoSense(string part, params string[] arguments)
    {
        var refused = (await new Ostore().RunAsync(["verify", .. arguments])).Ends(ExitCode.Usage);

        Assert.Empty(refused.Bytes);
        Assert.Contains(part, refused.Errors, StringComparison.Ordinal);
    }

    private static Ostore Of(LyingStore store) => new() { Time = new WorkloadClock(store) };

    private static async Task<(CliResult Result, int Told)> VerifyAsync(Lie lie, int oneOutOf, string[] arguments, int most = int.MaxValue)
    {
        var store = new LyingStore(lie, oneOutOf, most);
        await using var web = await LyingStore.ServeAsync(store);
        return (await Of(store).RunAsync([.. arguments, "--endpoints", web.Urls.First()]), store.Told);
    }
}
