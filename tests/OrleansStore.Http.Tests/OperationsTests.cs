using Microsoft.AspNetCore.Builder;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Tests;

// REST interface v1, "Routes": status and health; and how the process stops and protects itself.
[Trait("Category", "Integration")]
public sealed class OperationsTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    [Fact]
    public async Task Status_TellsDatacentersLinksAndBuckets()
    {
        await using var host = await TestHost.StartAsync(new MemoryStore());
        var status = (await host.GetAsync("/v1/status")).Json.AsObject();
        Assert.Equal(["datacenter", "storeId", "epoch", "ready", "reasons", "datacenters", "links", "engine", "buckets"], status.Select(m => m.Key));
        Assert.Equal(("dc1", "00000000000000000000000000000007", 3), (status["datacenter"]!.ToString(), status["storeId"]!.ToString(), (int)status["epoch"]!));
        Assert.Equal("""{"id":2,"name":"dc2","weight":2}""", status["datacenters"]![1]!.ToJsonString());
        Assert.Equal(
            """{"peer":"dc2","state":"refused","reason":"store id","roundTripMs":1.5,"skewMs":-2,"queuedBytes":0,"refused":0,"sentBytes":10"""
            + ""","receivedBytes":20}""",
            status["links"]![0]!.ToJsonString());
        Assert.Equal(4, status["buckets"]!.AsArray().Count);
        Assert.Equal(
            """{"id":1,"primary":"dc1","leader":"dc1","term":2,"commit":9,"applied":8,"state":"leader","replicas":["dc1","dc2"]}""",
            status["buckets"]![1]!.ToJsonString());
        Assert.Null(status["buckets"]![0]!["leader"]);
    }

    [Fact]
    public async Task Status_OfManyBuckets_IsStreamed()
    {
        var few = await new MemoryStore().GetStatusAsync();
        var store = new ScriptedStore { Status = () => few with { StoreId = StoreId.None, Buckets = [.. Enumerable.Repeat(few.Buckets[0], 20_000)] } };
        await using var host = await TestHost.StartAsync(store);
        var status = (await host.GetAsync("/v1/status")).Json;
        Assert.Null(status["storeId"]);
        Assert.Equal(20_000, status["buckets"]!.AsArray().Count);
        (await host.GetAsync("/v1/status?a=b")).AssertProblem(400, "bad-request");
    }

    [Fact]
    public async Task Health_TellsWhyItIsNotReady()
    {
        var store = new MemoryStore { NotReadyReason = "Waiting for dc3." };
        await using var host = await TestHost.StartAsync(store);
        Assert.Equal((200, "live"), ((await host.GetAsync("/health/live")).Status, (await host.GetAsync("/health/live")).Member("status")));
        Assert.Equal("Waiting for dc3.", (await host.GetAsync("/health/ready")).AssertProblem(503, "unavailable").Member("detail"));
        store.NotReadyReason = null;
        Assert.Equal((200, "ready"), ((await host.GetAsync("/health/ready?probe=1")).Status, (await host.GetAsync("/health/ready")).Member("status")));
    }

    [Fact]
    public async Task Ready_ListsAllReasons_AndStaysReadyWithWarnings()
    {
        var warning = new ReadinessReason(ReadinessCodes.DiskFull, "The disk is full.", IsBlocking: false);
        var store = new MemoryStore { Readiness = new Readiness([warning]) };
        await using var host = await TestHost.StartAsync(store);
        const string shown = """{"code":"disk-full","detail":"The disk is full.","blocking":false}""";
        var ready = await host.GetAsync("/health/ready");
        Assert.Equal((200, shown), (ready.Status, ready.Json["reasons"]![0]!.ToJsonString()));

        store.Readiness = new Readiness([new ReadinessReason(ReadinessCodes.Joining, "It joins.", IsBlocking: true), warning]);
        var joining = (await host.GetAsync("/health/ready")).AssertProblem(503, "unavailable");
        Assert.Equal(("It joins.", "joining", shown),
            (joining.Member("detail"), joining.Json["reasons"]![0]!["code"]!.ToString(), joining.Json["reasons"]![1]!.ToJsonString()));
        Assert.False((bool)(await host.GetAsync("/v1/status")).Json["ready"]!);
    }

    [Fact]
    public async Task OkToStop_NamesBucketsAndObstacles()
    {
        var store = new MemoryStore();
        await using var host = await TestHost.StartAsync(store);
        Assert.Equal(
            """{"status":"ok-to-stop","detail":"dc1 may be stopped now. Stop it before you check another datacenter"""
            + """, because two checks at the same time may both succeed.","datacenter":"dc1","bucketCount":0,"buckets":[],"obstacles":[]}""",
            (await host.GetAsync("/health/ok-to-stop")).Text.TrimEnd());

        store.StopAdvice = new StopAdvice(2, [new BucketId(1), new BucketId(3)], [new StopObstacle(StopObstacle.Joining, "dc2", 2, "dc2 joins.")]);
        var refused = (await host.GetAsync("/health/ok-to-stop")).AssertProblem(503, "unavailable");
        Assert.Equal("Without this datacenter 2 buckets would lose their majority. dc2 joins.", refused.Member("detail"));
        Assert.Equal(("dc1", "2", "[1,3]"), (refused.Member("datacenter"), refused.Json["bucketCount"]!.ToString(), refused.Json["buckets"]!.ToJsonString()));
        Assert.Equal("""{"code":"joining","datacenter":"dc2","buckets":2,"detail":"dc2 joins."}""", refused.Json["obstacles"]![0]!.ToJsonString());
    }

    [Fact]
    public async Task Version_TellsHowFarAnUpgradeIs_AndFinalizeEndsIt()
    {
        var store = new MemoryStore
        {
            Version = new StoreVersion("dc1", 1, 2, [new DatacenterVersion("dc1", "1.0", 2, 1), new DatacenterVersion("dc2", null, 1, 1)])
            {
                RisesAt = new DateTimeOffset(2026, 3, 2, 12, 0, 0, TimeSpan.Zero),
            },
        };
        await using var host = await TestHost.StartAsync(store);
        Assert.Equal(
            """{"datacenter":"dc1","formatLevel":1,"newestLevel":2,"canGoBack":true"""
            + ""","risesAt":"2026-03-02T12:00:00.000Z","waitsFor":"dc2 runs an older release"""
            + """, which supports feature level 1.","datacenters":[{"name":"dc1","release":"1.0","knownLevel":2,"dataLevel":1}"""
            + """,{"name":"dc2","release":null,"knownLevel":1,"dataLevel":1}]}""",
            (await host.GetAsync("/v1/version")).Text.TrimEnd());
        (await host.SendAsync("POST", "/v1/version/finalize")).AssertProblem(503, "not-upgraded");

        store.Version = store.Version with { Datacenters = [new DatacenterVersion("dc1", "1.0", 2, 1), new DatacenterVersion("dc2", "1.0", 2, 1)] };
        var risen = await host.SendAsync("POST", "/v1/version/finalize");
        Assert.Equal((200, "2", "false"), (risen.Status, risen.Json["formatLevel"]!.ToJsonString(), risen.Json["canGoBack"]!.ToJsonString()));
    }

    [Fact]
    public async Task Datacenters_AreAddedAndDrained_AndTheAnswerTellsHowFarTheBucketsAre()
    {
        var store = new MemoryStore();
        await using var host = await TestHost.StartAsync(store);
        var added = await host.SendAsync("POST", "/v1/datacenters/dc4/add?address=%5B::1%5D:5201&weight=2");
        Assert.Equal((202, "/v1/operations/4"), (added.Status, added.Header("Location")));
        Assert.Equal(
            """{"epoch":4,"done":false,"settledBuckets":5,"buckets":8,"copies":16,"join":"T1NUUA","datacenters":[{"id":1,"name":"dc1","weight":1"""
            + ""","state":"draining","buckets":0,"epoch":4},{"id":4,"name":"dc4","weight":2,"state":"active","buckets":8,"epoch":null}]}""",
            added.Text.TrimEnd());
        Assert.Equal(200, (await host.SendAsync("POST", "/v1/datacenters/dc1/drain?dry-run=true")).Status);
        Assert.Equal(
            [new DatacenterChange(DatacenterChangeKind.Add, "dc4") { Address = "[::1]:5201", Weight = 2 },
                new DatacenterChange(DatacenterChangeKind.Drain, "dc1") { IsDryRun = true }], store.Changes);

        var refused = (await host.SendAsync("POST", "/v1/datacenters/dc1/remove")).AssertProblem(409, "unsafe");
        Assert.Equal("3 of 8 buckets have not moved yet.", refused.Member("detail"));
    }

    [Fact]
    public async Task Change_IsRefused_WhenItsBodyOrConditionWouldBeIgnored()
    {
        var store = new MemoryStore();
        await using var host = await TestHost.StartAsync(store);

        (await host.SendAsync("POST", "/v1/datacenters/dc4/add", """{"weight":2}""")).AssertProblem(400, "bad-request");
        (await host.SendAsync("POST", "/v1/datacenters/dc1/drain", null, ("If-Match", "\"3\""))).AssertProblem(400, "bad-request");
        (await host.SendAsync("DELETE", "/v1/keyspaces/orders", null, ("If-Match", "\"3\""))).AssertProblem(400, "bad-request");

        Assert.Empty(store.Changes);
        Assert.Equal(202, (await host.SendAsync("POST", "/v1/datacenters/dc4/add", "{}")).Status);
    }

    [Fact]
    public async Task Root_LinksToEverythingElse()
    {
        var host = fixture.Host;
        var reply = await host.GetAsync("/");
        Assert.Equal((200, "dc1"), (reply.Status, reply.Member("datacenter")));
        foreach (var (_, link) in reply.Json["links"]!.AsObject())
        {
            Assert.Equal(200, (await host.GetAsync(link!.ToString())).Status);
        }

        await using var console = await TestHost.StartAsync(use: app => app.MapGet("/", () => "console"));
        Assert.Equal("console", (await console.GetAsync("/")).Text);
    }

    // Without a word caches keep answers: Varnish for two minutes, CloudFront for a day.
    [Fact]
    public async Task EveryAnswer_SaysHowItMayBeCached()
    {
        var host = fixture.Host;
        var tag = (await host.PutAsync("a", "1")).Header("ETag")!;
        foreach (var path in
            (string[])["/v1/kv/none", "/v1/kv", "/v1/kv/%zz", "/v1/status", "/health/live", "/health/ready", "/metrics", "/openapi/v1.json", "/", "/none"])
        {
            Assert.Equal("no-store", (await host.GetAsync(path)).Header("Cache-Control"));
        }

        Assert.Equal("no-store", (await host.PutAsync("a", "1", ("If-Match", "\"7\""))).Header("Cache-Control"));
        Assert.Equal("no-cache", (await host.GetAsync("/v1/kv/a")).Header("Cache-Control"));
        var unchanged = await host.GetAsync("/v1/kv/a", ("If-None-Match", tag));
        Assert.Equal((304, "no-cache"), (unchanged.Status, unchanged.Header("Cache-Control")));
    }

    [Fact]
    public async Task JsonAnswers_EndWithALineFeed_AndValuesAreAsTheyWerePut()
    {
        var host = fixture.Host;
        Assert.EndsWith("}\n", (await host.PutAsync("a", "{}", ("Content-Type", "application/json"))).Text, StringComparison.Ordinal);
        foreach (var path in (string[])["/", "/v1/kv", "/v1/kv/none", "/v1/status", "/health/live", "/health/ready", "/openapi/v1.json"])
        {
            Assert.EndsWith("}\n", (await host.GetAsync(path)).Text, StringComparison.Ordinal);
        }

        Assert.Equal("{}", (await host.GetAsync("/v1/kv/a")).Text);
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/v1/status")]
    [InlineData("/health/live")]
    [InlineData("/health/ready")]
    [InlineData("/health/ok-to-stop")]
    [InlineData("/metrics")]
    [InlineData("/openapi/v1.json")]
    public async Task Head_AnswersAsGetDoes_WithoutBody(string path)
    {
        var host = fixture.Host;
        var get = await host.GetAsync(path);
        using var raw = await host.ConnectAsync();
        var head = await raw.ExchangeAsync($"HEAD {path} HTTP/1.1");
        Assert.Equal((get.Status, get.Header("Content-Type")), (head.Status, head.Header("Content-Type")));
        Assert.Equal(200, (await raw.ExchangeAsync("GET /health/live HTTP/1.1")).Status);
    }

    [Fact]
    public async Task Requests_AreThrottled_PastTheBound_ButHealthIsNot()
    {
        var gate = new TaskCompletionSource();
        var entered = new SemaphoreSlim(0);
        var store = new ScriptedStore
        {
            Datacenter = "throttled",
            Read = async (_, _) =>
            {
                entered.Release();
                await gate.Task;
                return new ReadResult(ReadStatus.NotFound, null, default, default);
            },
        };
        await using var host = await TestHost.StartAsync(store, new HttpFacadeOptions { MaxConcurrentRequests = 2 });
        var blocked = (Task<TestReply>[])[host.GetAsync("/v1/kv/a"), host.GetAsync("/v1/kv/b")];
        await entered.WaitAsync();
        await entered.WaitAsync();
        (await host.PutAsync("a", "1")).AssertProblem(503, "throttled");
        (await host.GetAsync("/v1/kv")).AssertProblem(503, "throttled");
        Assert.Equal(200, (await host.GetAsync("/health/live")).Status);
        Assert.Equal(200, (await host.GetAsync("/v1/status")).Status);
        await host.AwaitMetricAsync("orleansstore_http_throttled_total{datacenter=\"throttled\"} 2");
        gate.SetResult();
        Assert.All(await Task.WhenAll(blocked), r => Assert.Equal(404, r.Status));
        await host.AwaitMetricAsync("orleansstore_http_in_flight{datacenter=\"throttled\"} 1");
        Assert.Equal(201, (await host.PutAsync("a", "1")).Status);
    }

    [Fact]
    public async Task Locks_AreServed_WhileRecordsHaveTakenAllSlots()
    {
        var (release, entered) = (new TaskCompletionSource(), 0);
        var store = new ScriptedStore
        {
            Read = async (_, _) =>
            {
                await (Interlocked.Increment(ref entered) <= 17 ? release.Task : Task.CompletedTask);
                return new ReadResult(ReadStatus.NotFound, null, default, default);
            },
        };
        await using var host = await TestHost.StartAsync(store, new HttpFacadeOptions { MaxConcurrentRequests = 16 });
        var flood = Task.WhenAll(Enumerable.Range(0, 17).Select(_ => host.GetAsync("/v1/kv/a")));
        await Until.TrueAsync("the flood has its slots and its overflow", () => Volatile.Read(ref entered) == 17);

        var (record, held) = (await host.GetAsync("/v1/kv/a"), await host.GetAsync("/v1/locks/a"));
        release.SetResult();
        await flood;

        Assert.Equal((503, 404), (record.Status, held.Status));
    }

    [Fact]
    public async Task Bodies_AreThrottled_PastTheirMemory_AndItIsGivenBack()
    {
        var gate = new TaskCompletionSource();
        var entered = new SemaphoreSlim(0);
        var store = new ScriptedStore
        {
            Datacenter = "buffering",
            Write = async (_, _, _, _) =>
            {
                entered.Release();
                await gate.Task;
                return new WriteResult(WriteStatus.Applied, new Revision(1)) { Operations = [OperationOutcome.Created] };
            },
        };
        var options = new HttpFacadeOptions { MaxValueBytes = 30_000, MaxJsonBodyBytes = 65_536, MaxBufferedBodyBytes = 65_536 };
        await using var host = await TestHost.StartAsync(store, options);
        var value = new string('x', 30_000);
        var blocked = (Task<TestReply>[])[host.PutAsync("a", value), host.PutAsync("b", value)];
        await entered.WaitAsync();
        await entered.WaitAsync();
        (await host.PutAsync("c", value)).AssertProblem(503, "throttled");
        using var raw = await host.ConnectAsync();
        (await raw.ExchangeAsync("PUT /v1/kv/d HTTP/1.1\nTransfer-Encoding: chunked", $"4e20\r\n{new string('x', 20_000)}\r\n0\r\n\r\n"))
            .AssertProblem(503, "throttled");
        await host.AwaitMetricAsync("orleansstore_http_body_bytes{datacenter=\"buffering\"} 60000");
        gate.SetResult();
        Assert.All(await Task.WhenAll(blocked), r => Assert.Equal(201, r.Status));
        await host.AwaitMetricAsync("orleansstore_http_body_bytes{datacenter=\"buffering\"} 0");
        Assert.Equal(201, (await host.PutAsync("c", value)).Status);
    }

    [Fact]
    public async Task Stopping_FinishesWhatIsInFlight()
    {
        var gate = new TaskCompletionSource();
        var entered = new TaskCompletionSource();
        var store = new ScriptedStore
        {
            Write = async (_, _, _, _) =>
            {
                entered.SetResult();
                await gate.Task;
                return new WriteResult(WriteStatus.Applied, new Revision(1)) { Operations = [OperationOutcome.Created] };
            },
        };
        await using var host = await TestHost.StartAsync(store);
        var write = host.PutAsync("a", "1");
        await entered.Task;
        var stopping = host.App.StopAsync();
        Assert.False(stopping.IsCompleted);
        gate.SetResult();
        Assert.Equal(201, (await write).Status);
        await stopping;
        Assert.Empty(host.Complaints);
    }

    [Fact]
    public async Task OtherEndpointsOfTheServer_KeepTheirPaths()
    {
        await using var host = await TestHost.StartAsync(use: app => app.MapGet("/console", () => "console"));
        Assert.Equal("console", (await host.GetAsync("/console")).Text);
        (await host.GetAsync("/other")).AssertProblem(404, "not-found");
        (await host.GetAsync("/v1/kv/console")).AssertProblem(404, "not-found");
    }

    [Fact]
    public void Options_ReportAllMistakesAtOnce()
    {
        Assert.Empty(new HttpFacadeOptions().FindErrors());
        var bad = new HttpFacadeOptions
        {
            MaxValueBytes = 0,
            MaxJsonBodyBytes = 1,
            MaxBufferedBodyBytes = -1,
            MaxConcurrentRequests = 0,
            DefaultTimeout = TimeSpan.FromSeconds(61),
            MaxTimeout = TimeSpan.FromSeconds(61),
            DrainLimitBytes = -1,
            DrainTimeout = TimeSpan.FromHours(1),
            RetryDelay = TimeSpan.Zero,
            MaxBufferedAnswerBytes = 0,
            StalledAnswerTimeout = TimeSpan.Zero,
            MaxSeriesPerMetric = 0,
            CorsOrigins = ["no origin"],
            AllowedHosts = ["no host"],
            OpenId = new("no issuer", "store"),
            OpenIdIssuers = [new("no issuer", "store")],
            MaxAuthenticationFailures = 0,
        };
        var message = Assert.Throws<ArgumentException>(bad.Validate).Message;
        Assert.All(
            typeof(HttpFacadeOptions).GetProperties()
                .Where(p => p.Name is not ("DefaultTimeout" or "EqualityContract" or "Engine" or "AllowsMultiplexing" or "CheckNetworks")),
            p => Assert.Matches($"{p.Name} (is|has) ", message));
        Assert.Contains("DefaultTimeout is",
            new HttpFacadeOptions { DefaultTimeout = TimeSpan.FromSeconds(3), MaxTimeout = TimeSpan.FromSeconds(2) }.FindErrors().Single(),
            StringComparison.Ordinal);
    }
}
