using System.Globalization;
using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>Callers on slow lines, however many and greedy, take neither the memory of the process nor the places of others.</summary>
/// <remarks>These tests run alone, because all facades of a process that serve "dc1" share their metrics.</remarks>
[Trait("Category", "Integration")]
[Collection(nameof(SlowCallerTests)), CollectionDefinition(nameof(SlowCallerTests), DisableParallelization = true)]
public sealed class SlowCallerTests
{
    private const int Mebibyte = 1024 * 1024;

    private static readonly HttpFacadeOptions LittleRoom =
        new() { MaxValueBytes = 30_000, MaxJsonBodyBytes = 65_536, MaxBufferedBodyBytes = 65_536, DrainTimeout = TimeSpan.FromMilliseconds(100) };

    [Fact]
    public async Task AnnouncedBodies_TakeNoRoomBeforeTheyCome()
    {
        await using var host = await TestHost.StartAsync(options: LittleRoom);
        var slow = new List<RawClient>();
        for (var i = 0; i < 50; i++)
        {
            slow.Add(await host.ConnectAsync());
            await slow[i].SendAsync(
                $"PUT /v1/kv/slow{i} HTTP/1.1\r\nHost: localhost\r\nOrleansStore-Timeout: 60000\r\nContent-Length: 30000\r\n\r\n{new string('x', 100)}");
        }

        // Each holds four times what has come, rounded down to a power of two.
        await host.AwaitMetricAsync("orleansstore_http_body_bytes{datacenter=\"dc1\"} 12800");
        Assert.Equal(201, (await host.PutAsync("a", new string('x', 30_000))).Status);
        slow.ForEach(each => each.Dispose());
    }

    [Fact]
    public async Task SlowestBody_MakesRoomForOthers()
    {
        var time = new DrainingFakeTime();
        var shared = new SharedLimits(LittleRoom, time);
        await using var host = await TestHost.StartAsync(options: LittleRoom with { Shared = shared }, time: time);
        using var slow = await host.ConnectAsync();
        using var slower = await host.ConnectAsync();

        // Only the last byte is missing, so each body reserves its whole length, in whatever pieces it arrives.
        var rest = $"HTTP/1.1\r\nHost: localhost\r\nContent-Length: 30000\r\n\r\n{new string('x', 29_999)}";
        await slower.SendAsync($"PUT /v1/kv/slower {rest}");
        await Until.TrueAsync("the first body is awaited", () => shared.Bodies is { Arriving: 1, Used: 30_000 });
        time.Advance(BodyBudget.Grace);
        await slow.SendAsync($"PUT /v1/kv/slow {rest}");
        await Until.TrueAsync("both bodies are awaited", () => shared.Bodies is { Arriving: 2, Used: 60_000 });

        Assert.Equal(201, (await host.PutAsync("a", new string('x', 30_000))).Status);
        await slow.SendAsync("x");
        Assert.Equal(201, (await slow.ReadAsync()).Status);
        var refused = slower.ReadAsync();
        await Until.TrueAsync("the server gives up the rest of the body", () =>
        {
            time.Advance(LittleRoom.DrainTimeout);
            return refused.IsCompleted;
        });
        Assert.Equal("close", (await refused).AssertProblem(503, "throttled").Header("Connection"));
        Assert.Equal(404, (await host.GetAsync("/v1/kv/slower")).Status);
        await host.AwaitMetricAsync("orleansstore_http_body_given_up_total{datacenter=\"dc1\"} 1");
        await host.AwaitMetricAsync("orleansstore_http_body_bytes{datacenter=\"dc1\"} 0");
    }

    [Fact]
    public async Task SlowBodies_HoldNoPlacesOfRequests()
    {
        await using var host = await TestHost.StartAsync(options: new HttpFacadeOptions { MaxConcurrentRequests = 1 });
        using var slow = await host.ConnectAsync();
        await slow.SendAsync("PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nx");
        await host.AwaitMetricAsync("orleansstore_http_in_flight{datacenter=\"dc1\"} 2");
        Assert.Equal(201, (await host.PutAsync("a", "1")).Status);
        await slow.SendAsync("y");
        Assert.Equal(201, (await slow.ReadAsync()).Status);
    }

    [Fact]
    public async Task PageThatIsTakenSlowly_EndsEarly_WhereOthersNeedTheRoom_AndItsCursorGoesOn()
    {
        var options = new HttpFacadeOptions { MaxBufferedAnswerBytes = 32 * Mebibyte };
        var time = new SkippingClock();
        await using var host = await TestHost.StartAsync(options: options, time: time);
        var value = new string('v', Mebibyte - 1000);
        for (var i = 0; i < 9; i++)
        {
            Assert.Equal(201, (await host.PutAsync($"big{i}", value)).Status);
        }

        var (slowOutput, otherOutput) = (new PausedOutput(), new PausedOutput());
        using var slow = await host.ConnectAsync(slowOutput);
        await slow.SendAsync("GET /v1/kv?prefix=big&values=true HTTP/1.1\r\nHost: localhost\r\n\r\n");
        await slow.AwaitAnswerAsync();

        // Building a page takes 24 MiB. The first page holds 8 MiB and the second 6 MiB, so the third fits only after the first has ended early.
        using var other = await host.ConnectAsync(otherOutput);
        await other.SendAsync("GET /v1/kv?prefix=big&values=true&limit=6 HTTP/1.1\r\nHost: localhost\r\n\r\n");
        await other.AwaitAnswerAsync();
        time.Advance(AnswerBudget.Grace);
        Assert.Equal(8, (await host.GetAsync("/v1/kv?prefix=big&values=true")).Json["items"]!.AsArray().Count);
        await host.AwaitMetricAsync("orleansstore_http_answer_shortened_total{datacenter=\"dc1\"} 1");

        slowOutput.Resume();
        otherOutput.Resume();
        var page = (await slow.ReadAsync()).Json;
        Assert.Single(page["items"]!.AsArray());
        Assert.Equal(6, (await other.ReadAsync()).Json["items"]!.AsArray().Count);
        var keys = KeysOf(page, value);
        while (page["next"] is { } cursor)
        {
            page = (await host.GetAsync($"/v1/kv?prefix=big&values=true&cursor={cursor}")).Json;
            keys.AddRange(KeysOf(page, value));
        }

        Assert.Equal(Enumerable.Range(0, 9).Select(i => string.Create(CultureInfo.InvariantCulture, $"big{i}")), keys);
        await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"dc1\"} 0");
    }

    [Fact]
    public async Task ValuesThatAreTakenSlowly_AreBounded_AndSmallOnesAreNotRefused()
    {
        var options = new HttpFacadeOptions { MaxBufferedAnswerBytes = 12 * Mebibyte };
        await using var host = await TestHost.StartAsync(StoreOf(8 * Mebibyte), options);
        using (var slow = await host.ConnectAsync(new PausedOutput()))
        {
            await slow.SendAsync("GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n");
            await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"dc1\"} 8388608");
            (await host.GetAsync("/v1/kv/a")).AssertProblem(503, "throttled");
            Assert.Equal(200, (await host.GetAsync("/v1/status")).Status);
            Assert.Equal(201, (await host.PutAsync("b", "1")).Status);
        }

        await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"dc1\"} 0");
        Assert.Equal(8 * Mebibyte, (await host.GetAsync("/v1/kv/a")).Body.Length);
    }

    [Fact]
    public async Task CallerThatTakesNothing_IsCutOff()
    {
        await using var host = await TestHost.StartAsync(StoreOf(8 * Mebibyte), new HttpFacadeOptions { StalledAnswerTimeout = TimeSpan.FromSeconds(1) });
        using var stalled = await host.ConnectAsync(new PausedOutput());
        await stalled.SendAsync("GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n");
        await host.AwaitMetricAsync("orleansstore_http_answer_stalled_total{datacenter=\"dc1\"} 1");
        Assert.True(await stalled.EndsAsync());
        await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"dc1\"} 0");
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void StalledReader_IsCutOffEarly_OnlyWhenMemoryIsScarce(bool yields, int expected)
    {
        var (time, http, isScarce) = (new DrainingFakeTime(), new DefaultHttpContext(), false);
        var budget = new AnswerBudget(Mebibyte, time) { IsMemoryScarce = () => isScarce };
        http.Response.Body = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1)).Writer.AsStream();
        Assert.False(new PacedOutput(http, budget) { YieldsMemory = yields }.WriteAsync(new byte[8]).AsTask().IsCompleted);

        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(0, budget.Stalled);
        isScarce = true;
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(expected, budget.Stalled);
    }

    [Fact]
    public async Task RequestsThatWaitForTheirCaller_AreLimited()
    {
        await using var host = await TestHost.StartAsync(options: new HttpFacadeOptions { MaxOpenRequests = 1 });
        using var slow = await host.ConnectAsync();
        await slow.SendAsync("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nOrleansStore-Timeout: 60000\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
        Assert.Equal(100, (await slow.ReadAsync()).Status);

        (await host.GetAsync("/v1/kv/a")).AssertProblem(503, "unavailable");
        await slow.SendAsync("x");
        Assert.Equal(201, (await slow.ReadAsync()).Status);
    }

    [Fact]
    public async Task SteadyReader_GetsAllBytes_LongAfterTheStallTimeout()
    {
        var (time, http) = (new DrainingFakeTime(), new DefaultHttpContext());
        var line = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        var budget = new AnswerBudget(Mebibyte, time) { StallTimeout = new HttpFacadeOptions().StalledAnswerTimeout };
        http.Response.Body = line.Writer.AsStream();

        var sending = new PacedOutput(http, budget).WriteAsync(new byte[Mebibyte]).AsTask();
        for (var received = 0L; received < Mebibyte;)
        {
            // The documented minimum is 256 KiB in a minute.
            var bytes = (await line.Reader.ReadAsync()).Buffer;
            received += bytes.Length;
            time.Advance(TimeSpan.FromMinutes(bytes.Length / (256.0 * 1024)));
            line.Reader.AdvanceTo(bytes.End);
        }

        await sending;
        Assert.Equal(0, budget.Stalled);
    }

    // Kestrel's clock cannot be replaced, so this checks the limit of a running server.
    [Fact]
    public async Task Server_CutsOffNoDownload_BeforeTheFacadeWould()
    {
        await using var host = await TestHost.StartAsync();

        var rate = host.App.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.MinResponseDataRate!;

        Assert.InRange(rate.GracePeriod, 2 * new HttpFacadeOptions().StalledAnswerTimeout, TimeSpan.MaxValue);
        Assert.InRange(rate.BytesPerSecond, 1, 256 * 1024 / 60);
    }

    [Fact]
    public async Task StoreFailure_AfterTheCallerHasLeft_IsNoFault_AndFreesTheSlot()
    {
        var (entered, ended) = (new TaskCompletionSource(), new TaskCompletionSource<Exception?>());
        var store = new ScriptedStore
        {
            Read = async (_, left) =>
            {
                entered.SetResult();
                await Task.WhenAny(Task.Delay(Timeout.Infinite, left));
                throw new StoreException(ErrorCode.Unavailable, "No majority.", isTransient: true);
            },
        };
        await using var host = await TestHost.StartAsync(
            store,
            new() { MaxConcurrentRequests = 1 },
            use: app => app.Use(async (http, next) => ended.TrySetResult(await Record.ExceptionAsync(() => next(http)))));
        using (var caller = await host.ConnectAsync())
        {
            await caller.SendAsync("GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\n\r\n");
            await entered.Task.WaitAsync(host.Client.Timeout);
        }

        Assert.Null(await ended.Task.WaitAsync(host.Client.Timeout));
        Assert.Equal(201, (await host.PutAsync("a", "1")).Status);
        Assert.Empty(host.Complaints);
    }

    [Fact]
    public void LittleMemory_MeansLessRoomForCallers()
    {
        var little = HttpFacadeOptions.ForMemory(512L * Mebibyte, facades: 3);
        Assert.Empty(little.FindErrors());
        Assert.InRange(3 * (little.MaxBufferedAnswerBytes + little.MaxBufferedBodyBytes), 1, 512L * Mebibyte / 3);
        Assert.Equal(new HttpFacadeOptions(), HttpFacadeOptions.ForMemory(64L * 1024 * Mebibyte, facades: 3));
        Assert.Empty(HttpFacadeOptions.ForMemory(1, facades: 3).FindErrors());
    }

    private static ScriptedStore StoreOf(int valueBytes)
    {
        var record = new StoreRecord
        {
            Key = new StoreKey(NamespaceId.Default, "a"u8.ToArray()),
            Value = new byte[valueBytes],
            ValueBytes = valueBytes,
            CreateRevision = new Revision(1),
            ModifyRevision = new Revision(1),
            Version = 1,
        };
        return new ScriptedStore { Read = (_, _) => Task.FromResult(new ReadResult(ReadStatus.Found, record, new Revision(1), new LogIndex(1))) };
    }

    private static List<string> KeysOf(JsonNode page, string value) => [.. page["items"]!.AsArray().Select(item =>
    {
        Assert.Equal(value, System.Text.Encoding.ASCII.GetString(Convert.FromBase64String(item!["value"]!.ToString())));
        return item["key"]!.ToString();
    })];
}
