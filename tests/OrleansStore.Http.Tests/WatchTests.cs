using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading.Channels;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class WatchTests
{
    private static readonly WatchEvent Open = new(WatchEventKind.Open) { Token = "t0" };
    private static readonly StoreRecord Record = new()
    {
        Key = StoreKey.FromText("a b"),
        Value = "hi"u8.ToArray(),
        ValueBytes = 2,
        ContentType = "text/plain",
        CreateRevision = new Revision(3),
        ModifyRevision = new Revision(5),
        Version = 2,
    };

    private static readonly WatchEvent Change = new(WatchEventKind.Change)
    {
        Token = "t1",
        Bucket = new BucketId(7),
        Changes = new RevisionChanges(new Revision(5), new WallTime(1_000), [
            new RecordChange(RecordChangeKind.Put, Record.Key, new Revision(5), Record),
            new RecordChange(RecordChangeKind.Expire, StoreKey.FromText("c"), new Revision(5), null)]),
    };

    private const string ChangeJson =
        """{"bucket":7,"revision":5,"time":"1970-01-01T00:00:01.000Z","changes":[""" +
        """{"type":"put","key":"a%20b","keyText":"a b","revision":5,"createRevision":3,"version":2"""
        + ""","value":"aGk=","contentType":"text/plain"},{"type":"expire","key":"c","revision":5,"createRevision":0,"version":0}]}""";

    private static readonly WatchEvent Compacted = new(WatchEventKind.Compacted) { Bucket = new BucketId(7), Oldest = new Revision(40), Detail = "gone" };

    private readonly Channel<WatchEvent> _events = Channel.CreateUnbounded<WatchEvent>();
    private readonly List<WatchRequest> _requests = [];

    [Fact]
    public async Task Stream_HasServerSentEvents()
    {
        await using var host = await StartAsync(Change, Compacted);
        _events.Writer.Complete();
        var reply = await host.GetAsync("/v1/watch?prefix=a");
        Assert.Equal((200, "text/event-stream", "no-store", "no"),
            (reply.Status, reply.Header("Content-Type"), reply.Header("Cache-Control"), reply.Header("X-Accel-Buffering")));
        Assert.Equal(
            "id: t0\nevent: open\ndata: {}\n\n" + $"id: t1\nevent: change\ndata: {ChangeJson}\n\n"
                + "event: compacted\ndata: {\"bucket\":7,\"oldest\":40,\"detail\":\"gone\"}\n\n",
            reply.Text);
        Assert.Equal("a"u8.ToArray(), _requests[0].Prefix.ToArray());
    }

    [Fact]
    public async Task Stream_HasLines_WhereTheyAreAskedFor()
    {
        await using var host = await StartAsync(Change);
        _events.Writer.Complete();
        var reply = await host.GetAsync("/v1/watch?key=a%20b", ("Accept", "application/x-ndjson"));
        Assert.Equal("application/x-ndjson", reply.Header("Content-Type"));
        Assert.Equal("{\"event\":\"open\",\"token\":\"t0\"}\n" + "{\"event\":\"change\",\"token\":\"t1\"," + ChangeJson[1..] + "\n", reply.Text);
        Assert.True(_requests[0].Range.IsOneKey);
    }

    [Fact]
    public async Task Change_HasTheRecordBefore_WhereThatIsAskedFor()
    {
        var before = Record with { ModifyRevision = new Revision(4), Version = 1, Value = "ho"u8.ToArray() };
        var deletion = new RecordChange(RecordChangeKind.Delete, Record.Key, new Revision(5), null) { Previous = before };
        await using var host = await StartAsync(Change with { Changes = new RevisionChanges(new Revision(5), new WallTime(1_000), [deletion]) });
        _events.Writer.Complete();

        var reply = await host.GetAsync("/v1/watch?previous=true", ("Accept", "application/x-ndjson"));

        Assert.Contains("\"version\":0,\"previous\":{\"revision\":4,\"createRevision\":3,\"version\":1,\"value\":\"aG8=\",\"contentType\":\"text/plain\"}}]}",
            reply.Text, StringComparison.Ordinal);
        Assert.True(Assert.Single(_requests).IncludePrevious);
    }

    [Theory]
    [InlineData("Sec-Fetch-Mode", "navigate")]
    [InlineData("Upgrade-Insecure-Requests", "1")]
    public async Task Browser_GetsAPageThatWatchesTheSameAddress(string header, string value)
    {
        await using var host = await StartAsync();
        var reply = await host.GetAsync("/v1/watch?prefix=a", ("Accept", "text/html,application/xhtml+xml,*/*;q=0.8"), (header, value));
        Assert.Equal((200, "text/html; charset=utf-8"), (reply.Status, reply.Header("Content-Type")));
        Assert.Contains("new EventSource(location.href)", reply.Text, StringComparison.Ordinal);
        Assert.Contains("default-src 'none'", reply.Header("Content-Security-Policy"), StringComparison.Ordinal);
        Assert.Empty(_requests);
    }

    [Theory]
    [InlineData("User-Agent", "Java/17")]
    [InlineData("Sec-Fetch-Mode", "cors")]
    public async Task Program_GetsEvents_AlthoughItAcceptsHtml(string header, string value)
    {
        await using var host = await StartAsync();
        _events.Writer.Complete();
        var reply = await host.GetAsync("/v1/watch", ("Accept", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"), (header, value));
        Assert.Equal("text/event-stream", reply.Header("Content-Type"));
    }

    [Theory]
    [InlineData("text/event-stream", "event: failed\ndata: {\"code\":\"keyspace-not-found\",\"detail\":\"deleted\"}\n\n")]
    [InlineData("application/x-ndjson", "{\"event\":\"failed\",\"code\":\"keyspace-not-found\",\"detail\":\"deleted\"}\n")]
    public async Task Stream_EndsWithTheReason_WhenTheWatchFails(string accept, string end)
    {
        await using var host = await StartAsync(Change);
        _events.Writer.Complete(new StoreException(ErrorCode.KeyspaceNotFound, "deleted"));
        Assert.EndsWith(end, (await host.GetAsync("/v1/watch", ("Accept", accept))).Text, StringComparison.Ordinal);
        Assert.Empty(host.Complaints);
    }

    [Theory]
    [InlineData("text/event-stream", "event: unavailable\ndata: {\"detail\":\"stale\"}\n\n")]
    [InlineData("application/x-ndjson", "{\"event\":\"unavailable\",\"detail\":\"stale\"}\n")]
    public async Task Stream_CanBeResumed_WhenTheRightsCannotBeConfirmed(string accept, string end)
    {
        await using var host = await StartAsync(Change);
        _events.Writer.Complete(new StoreException(ErrorCode.AccessStale, "stale", isTransient: true));
        Assert.EndsWith(end, (await host.GetAsync("/v1/watch", ("Accept", accept))).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Poll_ReturnsItsChanges_BeforeItReportsAFailure()
    {
        await using var host = await StartAsync(Change);
        _events.Writer.Complete(new StoreException(ErrorCode.KeyspaceNotFound, "deleted"));
        Assert.EndsWith("\"next\":\"t1\"}\n", (await host.GetAsync("/v1/watch?wait=50s")).Text, StringComparison.Ordinal);
        (await host.GetAsync("/v1/watch?wait=50s&from=t1")).AssertProblem(404, "keyspace-not-found");
    }

    [Theory]
    [InlineData(ErrorCode.Unavailable, "unavailable")]
    [InlineData(ErrorCode.Throttled, "throttled")]
    public async Task EventSource_IsAskedToRetry_WhenTheWatchCannotBeginNow(ErrorCode code, string name)
    {
        await using var host = await TestHost.StartAsync(new MemoryStore { Watch = (_, _) => throw new StoreException(code, "not now", isTransient: true) });

        var reply = await host.GetAsync("/v1/watch", ("Accept", "text/event-stream"), ("Last-Event-ID", "AQID"));

        Assert.Equal((200, "text/event-stream"), (reply.Status, reply.Header("Content-Type")));
        Assert.Equal($"id: AQID\nretry: 1000\nevent: unavailable\ndata: {{\"code\":\"{name}\",\"detail\":\"not now\"}}\n\n", reply.Text);
        (await host.GetAsync("/v1/watch", ("Accept", "application/x-ndjson"))).AssertProblem(503, name);
        (await host.GetAsync("/v1/watch?wait=1s", ("Accept", "text/event-stream"))).AssertProblem(503, name);
        (await host.GetAsync("/v1/watch?values=2", ("Accept", "text/event-stream"))).AssertProblem(400, "bad-request");
    }

    [Fact]
    public async Task Heartbeats_AreEmptyLines_AndAreConfirmed()
    {
        await using var host = await StartAsync(new HastyTime());
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/watch");
        request.Headers.Add("Accept", "application/x-ndjson");
        request.Headers.Add("OrleansStore-Heartbeat", "3000");
        using var response = await host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());

        Assert.Equal(["3000"], response.Headers.GetValues("OrleansStore-Heartbeat"));
        Assert.Contains("open", await reader.ReadLineAsync(), StringComparison.Ordinal);
        Assert.Equal(("", ""), (await reader.ReadLineAsync(), await reader.ReadLineAsync()));
        (await host.GetAsync("/v1/watch", ("OrleansStore-Heartbeat", "999"))).AssertProblem(400, "bad-request");
    }

    [Fact]
    public async Task LastEventId_GoesBeforeTheQuery()
    {
        await using var host = await StartAsync();
        await host.GetAsync("/v1/watch?from=old&values=false&wait=1ms", ("Last-Event-ID", "new"));
        await host.GetAsync("/v1/watch?from=old&wait=1ms");
        Assert.Equal(("new", "old", false, true), (_requests[0].From, _requests[1].From, _requests[0].IncludeValues, _requests[1].IncludeValues));
    }

    [Fact]
    public async Task Poll_AnswersAsSoonAsThereIsSomething()
    {
        await using var host = await StartAsync();
        var asked = host.GetAsync("/v1/watch?key=a&wait=50s");
        await _events.Writer.WriteAsync(Change);
        var page = JsonSerializer.Deserialize<JsonElement>((await asked).Text);
        Assert.Equal("t1", page.GetProperty("next").GetString());
        var told = Assert.Single(page.GetProperty("events").EnumerateArray().ToList());
        Assert.Equal(
            ("change", "t1", 5), (told.GetProperty("event").GetString(), told.GetProperty("token").GetString(), told.GetProperty("revision").GetInt32()));
    }

    [Fact]
    public async Task Poll_EndsWithoutEvents_WhenItsTimeIsOver()
    {
        await using var host = await StartAsync();
        Assert.Equal("{\"events\":[],\"next\":\"t0\"}\n", (await host.GetAsync("/v1/watch?wait=20ms")).Text);
    }

    [Fact]
    public async Task Poll_IsGone_WhenTheHistoryIs()
    {
        await using var host = await StartAsync(Compacted);
        var reply = await host.GetAsync("/v1/watch?wait=50s");
        var problem = JsonSerializer.Deserialize<JsonElement>(reply.Text);
        Assert.Equal((410, "compacted", 40), (reply.Status, problem.GetProperty("code").GetString(), problem.GetProperty("oldest").GetInt32()));
    }

    [Fact]
    public async Task QuietStream_ShowsThatItLives()
    {
        await using var host = await StartAsync(new HastyTime());
        using var response = await host.Client.GetAsync("/v1/watch", HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        for (var line = await reader.ReadLineAsync(); line != ":"; line = await reader.ReadLineAsync())
        {
            Assert.NotNull(line);
        }
    }

    [Fact]
    public async Task Stream_EndsInOrder_WhenTheProcessStops()
    {
        await using var host = await StartAsync();
        using var response = await host.Client.GetAsync("/v1/watch", HttpCompletionOption.ResponseHeadersRead);
        var stopping = host.App.StopAsync();
        Assert.EndsWith("event: unavailable\ndata: {\"detail\":\"This datacenter is shutting down. Resume the watch through another one.\"}\n\n",
            await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await stopping;
        Assert.Empty(host.Complaints);
    }

    [Fact]
    public async Task ManyStreams_LeaveRoomForRequests()
    {
        await using var host = await StartAsync(new HttpFacadeOptions { MaxConcurrentRequests = 1 }, null);
        using var first = await host.Client.GetAsync("/v1/watch", HttpCompletionOption.ResponseHeadersRead);
        using var second = await host.Client.GetAsync("/v1/watch", HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(201, (await host.PutAsync("a", "1")).Status);
    }

    [Theory]
    [InlineData("previous=2")]
    [InlineData("initial=maybe")]
    [InlineData("values=2")]
    [InlineData("wait=61s")]
    [InlineData("wait=5")]
    [InlineData("wait=1s&initial=true")]
    [InlineData("key=a&prefix=b")]
    [InlineData("unknown=1")]
    public async Task Watch_IsRefused_WhenItsQueryIsWrong(string query)
    {
        await using var host = await StartAsync();
        Assert.Equal(400, (await host.GetAsync($"/v1/watch?{query}")).Status);
        Assert.Empty(_requests);
    }

    private Task<TestHost> StartAsync(params WatchEvent[] events) => StartAsync(null, null, events);

    private Task<TestHost> StartAsync(TimeProvider time, params WatchEvent[] events) => StartAsync(null, time, events);

    private async Task<TestHost> StartAsync(HttpFacadeOptions? options, TimeProvider? time, params WatchEvent[] events)
    {
        foreach (var told in events)
        {
            await _events.Writer.WriteAsync(told);
        }

        var host = await TestHost.StartAsync(new MemoryStore { Watch = WatchAsync }, options, time: time);

        // A watch that should have been refused would go on for ever.
        host.Client.Timeout = TimeSpan.FromSeconds(20);
        return host;
    }

    private async IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _requests.Add(request);
        yield return Open;
        await foreach (var told in _events.Reader.ReadAllAsync(cancellationToken))
        {
            yield return told;
        }
    }
}
