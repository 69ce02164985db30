using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Claims;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client;
using OrleansStore.Client.Pipeline;
using OrleansStore.Http.Tests.Collections;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Indexes;

namespace OrleansStore.Http.Tests.Multiplexing;

/// <summary>The client library and the facade together, on a multiplexed connection.</summary>
[Trait("Category", "Integration")]
public sealed class MultiplexedClientTests
{
    private static readonly WriteResult Applied = new(WriteStatus.Applied, new Revision(9)) { Operations = [OperationOutcome.Created] };

    [Fact]
    public async Task ManyCallers_ShareOneConnection_AndEachGetsItsOwnResponse()
    {
        await using var server = await MultiplexHost.StartAsync(new MemoryStore { Datacenter = "shared" });
        using var store = await server.ConnectMultiplexedAsync(options => options.MaxConnectionsPerEndpoint = 50);
        var plain = server.PlainRequests;

        await Task.WhenAll(Enumerable.Range(0, 200).Select(async i =>
        {
            var key = $"k/../{i}\0é";
            var put = await store.PutAsync(key, $"{i}", WriteCondition.NotExists).ThrowIfNotApplied();
            Assert.IsType<WriteOutcome.PreconditionFailed>(await store.PutAsync(key, "again", WriteCondition.NotExists));
            var item = await store.GetAsync(key);
            Assert.Equal(($"{i}", put.Revision, "text/plain; charset=utf-8"), (item!.GetText(), item.Revision, item.ContentType));
            Assert.Equal(i + 1, (await store.IncrementAsync(key).ThrowIfNotApplied()).Number);
            await store.DeleteAsync(key).ThrowIfNotApplied();
            Assert.Null(await store.GetAsync(key));
        }));

        Assert.Equal((plain, 1), (server.PlainRequests, server.Upgrades));
        await server.Host.AwaitMetricAsync("""orleansstore_http_requests_total{datacenter="shared",method="PUT",route="/v1/kv/{key}",status="412"} 200""");
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task ClientThatOnlyQueries_IsMultiplexed_AndGetsLongPagesWhole()
    {
        await using var server = await MultiplexHost.StartAsync();
        var users = await new TestCollection(server.Host, "{a}/users").CreateAsync();
        var document = TestCollection.User(new string('a', 100_000));
        await users.PutAsync("1", document);
        using var store = server.Connect();

        await Until.TrueAsync("a query is multiplexed", async () =>
        {
            var plain = server.PlainRequests;
            var page = await ((IForwardingStore)store).Transport.ExecuteAsync(new Request.QueryIndex(users.Name, new IndexQuery("email")), default);
            Assert.Equal(document, Assert.Single(page.Documents).GetText());
            return server.PlainRequests == plain;
        });
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(32 * 1024, 0)]
    [InlineData((32 * 1024) + 1, 1)]
    [InlineData(1024 * 1024, 1)]
    public async Task LargeValue_IsWrittenOnItsOwnConnection_AndReadInPieces(int length, int plainPuts)
    {
        await using var server = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync();
        var (plain, value) = (server.PlainRequests, new byte[length]);
        new Random(length).NextBytes(value);

        await store.PutAsync("large", value).ThrowIfNotApplied();
        var items = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => store.GetAsync("large").AsTask()));
        var read = await store.Transact().Get("large").CommitAsync().ThrowIfNotApplied();

        Assert.All([.. items, read.Results[0].Items[0]], item => Assert.True(item!.Value.Span.SequenceEqual(value)));
        Assert.Equal(plain + plainPuts, server.PlainRequests);
    }

    // A proxy would keep the connection at a datacenter that is cut off.
    [Theory]
    [InlineData(WriteStatus.Unavailable, 1)]
    [InlineData(WriteStatus.Throttled, 0)]
    public async Task Retry_LeavesTheConnection_UnlessTheServerIsOnlyOverloaded(WriteStatus refusal, int plainPuts)
    {
        var attempts = 0;
        await using var server = await MultiplexHost.StartAsync(
            new ScriptedStore { Write = (_, _, _, _) => Task.FromResult(attempts++ == 0 ? new WriteResult(refusal, Revision.None) : Applied) });
        using var store = await server.ConnectMultiplexedAsync();
        var plain = 0;
        server.Intercept = http => plain += http.Request.Method == "PUT" ? 1 : 0;

        await store.PutAsync("a", "1").ThrowIfNotApplied();

        Assert.Equal(plainPuts, plain);
    }

    [Fact]
    public async Task OversizedResponse_FailsOnlyItsOwnCall()
    {
        await using var server = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync(options => options.MaxAnswerBytes = 64 * 1024);
        await store.PutAsync("large", new byte[200_000]).ThrowIfNotApplied();
        var plain = server.PlainRequests;

        Assert.Equal(ErrorCode.ValueTooLarge, (await Assert.ThrowsAsync<StoreException>(async () => await store.GetAsync("large"))).Code);

        Assert.Null(await store.GetAsync("other"));
        Assert.Equal(plain, server.PlainRequests);
    }

    [Fact]
    public async Task SlowRequest_DoesNotHoldUpOthers_AndItsCancellationReachesTheStore()
    {
        var arrived = new TaskCompletionSource<CancellationToken>();
        var scripted = new ScriptedStore
        {
            Write = async (_, _, _, token) =>
            {
                arrived.SetResult(token);
                await Task.Delay(Timeout.Infinite, token);
                return Applied;
            },
        };
        await using var server = await MultiplexHost.StartAsync(scripted);
        using var store = await server.ConnectMultiplexedAsync();
        using var cancel = new CancellationTokenSource();
        var plain = server.PlainRequests;

        var slow = store.PutAsync("slow", "1", cancel.Token).AsTask();
        var inStore = await arrived.Task;
        Assert.Null(await store.GetAsync("other"));
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => slow);
        await Until.TrueAsync("the store's request is cancelled", () => inStore.IsCancellationRequested);
        Assert.Null(await store.GetAsync("other"));
        Assert.Equal(plain, server.PlainRequests);
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task CallerThatBlocks_DoesNotStopTheResponsesOfOthers()
    {
        await using var server = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync();

        var blocking = store.GetAsync("a").AsTask().ContinueWith(
            _ => store.GetAsync("b").AsTask().Wait(TimeSpan.FromSeconds(30)), default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        Assert.True(await blocking);
    }

    [Fact]
    public async Task SilentConnection_IsReplaced_AndTheWriteIsRepeatedWithItsId()
    {
        var (ids, time) = (new ConcurrentQueue<RequestId>(), new FakeTimeProvider(DateTimeOffset.UtcNow));
        var scripted = new ScriptedStore
        {
            Write = async (_, identity, _, token) =>
            {
                ids.Enqueue(identity.Id);
                await Task.Delay(ids.Count == 1 ? Timeout.Infinite : 0, token);
                return Applied;
            },
        };
        await using var server = await MultiplexHost.StartAsync(scripted);
        using var store = await server.ConnectMultiplexedAsync(options => options.AttemptTimeout = TimeSpan.FromSeconds(30), time);
        var plain = server.PlainRequests;

        var put = store.PutAsync("a", "1").AsTask();
        await Until.TrueAsync("the first attempt has arrived", () => !ids.IsEmpty);
        time.Advance(TimeSpan.FromSeconds(30));
        await Until.TrueAsync("the backoff has passed", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(ids.Count == 1 ? 1 : 0));
            return put.IsCompleted;
        });

        var applied = (await put).ThrowIfNotApplied();
        Assert.Equal([applied.RequestId, applied.RequestId], ids);
        Assert.Equal(plain + 1, server.PlainRequests);
    }

    [Fact]
    public async Task Write_IsUnknown_IfItsConnectionBreaksAndNoRetryIsServed()
    {
        var scripted = new ScriptedStore { Write = (_, _, _, _) => throw new StoreException(ErrorCode.Forbidden, "No.") };
        await using var server = await MultiplexHost.StartAsync(scripted);
        Action? abort = null;
        server.Intercept = http => abort = http.Request.Method == "POST" ? http.Abort : abort;
        using var store = await server.ConnectMultiplexedAsync();

        // A refusal on the connection is definite.
        Assert.Equal(ErrorCode.Forbidden, (await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync("a", "1"))).Code);
        scripted.Write = (_, _, _, _) =>
        {
            Interlocked.Exchange(ref abort, null)?.Invoke();
            throw new StoreException(ErrorCode.Forbidden, "No.");
        };

        await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await store.PutAsync("a", "1"));
    }

    [Fact]
    public async Task Stop_FinishesTheRequestsInProgress_AndSendsLaterOnesElsewhere()
    {
        var (arrived, release) = (new TaskCompletionSource(), new TaskCompletionSource<WriteResult>());
        var scripted = new ScriptedStore { Write = (_, _, _, _) => arrived.TrySetResult() ? release.Task : throw new InvalidOperationException("Repeated.") };
        await using var server = await MultiplexHost.StartAsync(scripted);
        await using var other = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync(options => options.Endpoints.Add(other.Host.Address));
        var put = store.PutAsync("a", "1").AsTask();
        await arrived.Task;

        var stopping = server.Host.App.StopAsync();
        await Until.TrueAsync("reads go to the other server", async () => await store.GetAsync("b") is null && other.PlainRequests > 0);
        release.SetResult(Applied);

        Assert.Equal(Applied.Revision, (await put).ThrowIfNotApplied().Revision);
        await stopping;
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task Requests_AreThrottled_AtTheAdmissionLimit()
    {
        var (arrived, release) = (new TaskCompletionSource(), new TaskCompletionSource<WriteResult>());
        var scripted = new ScriptedStore { Write = (_, _, _, _) => arrived.TrySetResult() ? release.Task : Task.FromResult(Applied) };
        var options = new HttpFacadeOptions { AllowsMultiplexing = true, MaxConcurrentRequests = 1, RetryDelay = TimeSpan.FromMinutes(5) };
        await using var server = await MultiplexHost.StartAsync(scripted, options);
        using var store = await server.ConnectMultiplexedAsync();
        var put = store.PutAsync("a", "1").AsTask();
        await arrived.Task;

        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync("b", "1"));

        Assert.Equal(ErrorCode.Throttled, refusal.Code);
        release.SetResult(Applied);
        (await put).ThrowIfNotApplied();
    }

    [Fact]
    public async Task Connection_IsReplacedAfterItsLifetime_WithoutAPlainRequest()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var server = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync(options => options.ConnectionLifetime = TimeSpan.FromSeconds(30), time);
        var plain = server.PlainRequests;

        time.Advance(TimeSpan.FromSeconds(31));
        await Until.TrueAsync("a second connection is open", async () => await store.GetAsync("a") is null && server.Upgrades == 2);

        Assert.Equal(plain, server.PlainRequests);
    }

    [Fact]
    public async Task Server_ContinuesTheTraceOfEachCall()
    {
        var spans = new ConcurrentQueue<Activity>();
        using var call = new Activity("call") { ActivityTraceFlags = ActivityTraceFlags.Recorded };
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name.StartsWith("OrleansStore", StringComparison.Ordinal),
            Sample = (ref options) => options.Parent.TraceId == call.TraceId && call.Id is not null ? ActivitySamplingResult.AllDataAndRecorded : default,
            ActivityStopped = spans.Enqueue,
        };
        await using var server = await MultiplexHost.StartAsync();
        using var store = await server.ConnectMultiplexedAsync();
        var plain = server.PlainRequests;
        ActivitySource.AddActivityListener(listener);

        call.Start();
        await store.PutAsync("a", "1").ThrowIfNotApplied();

        await Until.TrueAsync("the server's span has ended", () => spans.Any(span => span.DisplayName == "PUT /v1/kv/{key}"));
        Assert.Equal(plain, server.PlainRequests);
    }

    [Theory]
    [InlineData("option", 0)]
    [InlineData("handler", 0)]
    [InlineData("server", 0)]
    [InlineData("application user", 0)]
    [InlineData("proxy", 1)]
    public async Task Client_UsesPlainHttp_IfSomethingPreventsTheUpgrade(string obstacle, int upgrades)
    {
        await using var server = await MultiplexHost.StartAsync(options: new() { AllowsMultiplexing = obstacle != "server" });
        server.Intercept = obstacle switch
        {
            "proxy" => http => http.Request.Headers.Remove("Upgrade"),
            "application user" => http => http.User = new ClaimsPrincipal(new ClaimsIdentity("own")),
            _ => null,
        };
        using var store = server.Connect(
            options => (options.Multiplexes, options.ConfigureHandler) = (obstacle != "option", obstacle == "handler" ? _ => { } : null),
            new FakeTimeProvider(DateTimeOffset.UtcNow));

        for (var i = 0; i < 40; i++)
        {
            await store.PutAsync("a", "1").ThrowIfNotApplied();
        }

        await Until.TrueAsync("the upgrade was tried", () => server.Upgrades >= upgrades);
        Assert.Equal((40, upgrades), (server.PlainRequests, server.Upgrades));
    }
}
