using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Bench;

/// <summary>bench as it is typed: against a real store, and against servers that fail.</summary>
[Trait("Category", "Slow")]
public sealed class BenchTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private static readonly string[] Percentiles = ["p50", "p90", "p99", "p999", "max"];
    private static readonly string[] Cold = ["--duration", "3s", "--keys", "50", "--callers", "8", "--seed", "7", "--keep", "--warm-up", "0"];

    private static readonly string[] Short = [.. Cold[..^1], "50ms", "--timeout", "60s"];

    private readonly Ostore _ostore = new(real.Addresses) { Time = new CountingClock() };

    [Theory]
    [InlineData("put", "wire")]
    [InlineData("get", "wire")]
    [InlineData("mixed", "wire")]
    [InlineData("cas", "wire")]
    [InlineData("put", "client")]
    [InlineData("cas", "client")]
    public async Task Bench_MeasuresEveryMix(string mix, string driver)
    {
        var result = (await _ostore.RunAsync(["bench", mix, "--driver", driver, "--distribution", "zipf", "--output", "json", "--prefix", $"b/{mix}{driver}/",
            .. Short])).Ends(ExitCode.Ok).Json;

        var latency = result.GetProperty("latencyMs").GetProperty("all");
        var percentiles = Percentiles.Select(name => latency.GetProperty(name).GetDouble()).ToArray();
        Assert.True(result.GetProperty("operations").GetInt64() > 0);
        Assert.InRange(result.GetProperty("seconds").GetDouble(), 0.3, 30);
        Assert.Equal(percentiles.Order(), percentiles);
        Assert.True(percentiles[0] > 0);
        Assert.Empty(result.GetProperty("errors").EnumerateObject());
        Assert.Equal(mix == "mixed", result.GetProperty("latencyMs").TryGetProperty("get", out _));
    }

    [Fact]
    public async Task Bench_WritesWhatItSaysItWrites()
    {
        (await _ostore.RunAsync(["bench", "put", "--preload", "--value-size", "33", "--prefix", "b/what%2F", "--namespace", "bench", .. Short]))
            .Ends(ExitCode.Ok);

        using var store = real.Connect();
        List<StoreItem> items = [];
        await foreach (var item in store.Namespace("bench").ScanAsync(ScanOptions.OfPrefix("b/what/")))
        {
            items.Add(item);
        }

        Assert.Equal(50, items.Count);
        Assert.All(items, item => Assert.Equal(33, item.ValueBytes));
        Assert.Equal(50, items.Select(item => Convert.ToHexString(item.Value.Span)).Distinct().Count());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, "--keep")]
    [InlineData(true, "--prefix", "bench/")]
    [InlineData(true, "--preload", "false")]
    public async Task Bench_RemovesItsKeys_UnlessAnotherRunMayWantThem(bool areLeft, params string[] options)
    {
        var space = "clean" + string.Concat(options.Select(option => option.Trim('-', '/')));
        string[] run = ["bench", "put", "--namespace", space, "--duration", "1s", "--keys", "50", "--callers", "8", "--warm-up", "0", "--timeout", "60s"];

        (await _ostore.RunAsync([.. run, .. options])).Ends(ExitCode.Ok);

        Assert.Equal(areLeft, (await _ostore.RunAsync("scan", "--namespace", space, "--keys-only")).Ends(ExitCode.Ok).Lines.Length > 0);
    }

    [Fact]
    public async Task Bench_LeavesTheKeysOfOtherRuns()
    {
        string[] run = ["bench", "put", "--namespace", "beside", "--duration", "1s", "--keys", "50", "--callers", "8", "--warm-up", "0", "--timeout", "60s"];
        (await _ostore.RunAsync([.. run, "--keep", "--preload"])).Ends(ExitCode.Ok);

        (await _ostore.RunAsync(run)).Ends(ExitCode.Ok);

        Assert.Equal(50, (await _ostore.RunAsync("scan", "--namespace", "beside", "--keys-only")).Ends(ExitCode.Ok).Lines.Length);
    }

    [Fact]
    public async Task Bench_ReadsWell_ForPeople()
    {
        var ostore = new Ostore(real.Addresses) { IsTerminal = true, Time = new CountingClock() };

        var result = (await ostore.RunAsync(["bench", "mixed", "--prefix", "b/people/", .. Short])).Ends(ExitCode.Ok);

        Assert.Contains("operations/s", result.Output);
        Assert.All(["all ", "get ", "put "], row => Assert.Contains(result.Lines, line => line.StartsWith(row, StringComparison.Ordinal)));
        Assert.Contains("errors: none", result.Output);
        Assert.Contains("mixed, 8 callers", result.Errors);
    }

    [Fact]
    public async Task Bench_GetsThroughAnswersOfAnySize()
    {
        (await _ostore.RunAsync(["bench", "get", "--value-size", "300000", "--connections", "2", "--prefix", "b/large/", .. Short])).Ends(ExitCode.Ok);
    }

    [Fact]
    public async Task Bench_Pipelines_WhenThereAreFewerConnectionsThanCallers()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));

        var result = await RunUntilAsync(() => server.ConnectionCount >= 2, [server], "--connections", "2");

        Assert.Equal(2, server.ConnectionCount);
        Assert.Equal(8, result.GetProperty("callers").GetInt32());
    }

    [Fact]
    public async Task Bench_CallsEveryEndpoint_OrOnlyTheFirst()
    {
        await using var first = ScriptedServer.Answering(ScriptedReply.Put(1));
        await using var second = ScriptedServer.Answering(ScriptedReply.Put(1));

        await RunUntilAsync(() => first.ConnectionCount >= 8, [first, second], "--spread", "first");
        Assert.Equal((8, 0), (first.ConnectionCount, second.ConnectionCount));

        await RunUntilAsync(() => first.ConnectionCount + second.ConnectionCount >= 16, [first, second]);
        Assert.Equal((12, 4), (first.ConnectionCount, second.ConnectionCount));
    }

    [Fact]
    public async Task Bench_EndsWith1_WhenAnyRequestFails()
    {
        var time = new SteppedTime();
        await using var server = Timed(time, request => request.Number == 20 ? ScriptedReply.Problem(503, "throttled") : ScriptedReply.Put(1));

        var failed = (await new Ostore(server.Address) { Time = time }.RunAsync(["bench", "put", "--output", "json", .. Cold])).Ends(ExitCode.Failed).Json;
        Assert.Equal(1, failed.GetProperty("errors").GetProperty("throttled").GetInt64());
    }

    [Fact]
    public async Task Bench_AllowsErrors_WhenAsked()
    {
        var time = new SteppedTime();
        await using var server = Timed(time, request => request.Number % 7 == 3 ? ScriptedReply.Reset() : ScriptedReply.Put(1));

        var result = (await new Ostore(server.Address) { Time = time }.RunAsync(["bench", "put", "--output", "json", "--allow-errors", .. Short]))
            .Ends(ExitCode.Ok).Json;

        Assert.True(result.GetProperty("errors").GetProperty("connection-lost").GetInt64() > 0);
        Assert.True(result.GetProperty("operations").GetInt64() > 0);
    }

    [Fact]
    public async Task Bench_CountsAnswersThatNeverCome()
    {
        await using var server = new ScriptedServer(request => request.Number == 3 ? ScriptedReply.Silence() : ScriptedReply.Put(1));

        var time = new FakeTimeProvider();
        var running = new Ostore(server.Address) { Time = time }.RunAsync("bench", "put", "--output", "json", "--callers", "1", "--keep", "--warm-up", "0");

        await Until.TrueAsync("the unanswered request has arrived", () => server.Requests.Count == 4);
        await Until.TrueAsync("the run has ended", () =>
        {
            time.Advance(TimeSpan.FromMinutes(1));
            return running.IsCompleted;
        });
        var result = (await running).Ends(ExitCode.Failed).Json;

        Assert.Equal(1, result.GetProperty("errors").GetProperty("no-answer").GetInt64());
    }

    [Fact]
    public async Task Bench_EndsWith6_WhenNobodyListens()
    {
        var nobody = new Ostore(new Uri($"http://127.0.0.1:{FreePorts.Take()}")) { Time = new SteppedTime() };

        var failed = (await nobody.RunAsync(["bench", "put", .. Cold])).Ends(ExitCode.Unavailable);
        Assert.Contains("not-connected", failed.Output);
        Assert.Contains("refuses connections", failed.Errors);

        Assert.Contains("refuses connections", (await nobody.RunAsync(["bench", "get", .. Short])).Ends(ExitCode.Unavailable).Errors);
    }

    [Fact]
    public async Task Bench_TellsWhatItMeasured_WhenItIsStopped()
    {
        using var stop = new CancellationTokenSource();
        await using var server = new ScriptedServer(request =>
        {
            if (request.Number >= 100)
            {
                stop.Cancel();
            }

            return ScriptedReply.Put(1);
        });

        var result = (await new Ostore(server.Address).RunAsync([], stop.Token, "bench", "put", "--duration", "10m", "--warm-up", "0", "--output", "json"))
            .Ends(ExitCode.Failed);

        Assert.True(result.Json.GetProperty("stoppedEarly").GetBoolean());
        Assert.InRange(result.Json.GetProperty("operations").GetInt64(), 30, server.Requests.Count);
        Assert.Equal(JsonValueKind.Object, result.Json.GetProperty("latencyMs").ValueKind);
    }

    // The clock does not advance until the condition holds and a request has been counted.
    private static async Task<JsonElement> RunUntilAsync(Func<bool> condition, ScriptedServer[] servers, params string[] options)
    {
        var (time, before) = (new FakeTimeProvider(), servers[0].Requests.Count);
        var running = new Ostore(servers.Select(server => server.Address)) { Time = time }.RunAsync(["bench", "put", "--output", "json", .. options, .. Cold]);
        await Until.TrueAsync("the callers are connected", () => condition() && servers[0].Requests.Count > before + 8);
        time.Advance(TimeSpan.FromSeconds(3));
        return (await running).Ends(ExitCode.Ok).Json;
    }

    // Each request takes 10 ms, so that there are enough of them however slow the machine is.
    private static ScriptedServer Timed(SteppedTime time, Func<ScriptedRequest, ScriptedReply> script) => new(request =>
    {
        time.Advance(TimeSpan.FromMilliseconds(10));
        return script(request);
    });
}
