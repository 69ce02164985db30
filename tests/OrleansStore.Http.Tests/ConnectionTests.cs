using Microsoft.AspNetCore.Server.Kestrel.Core;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

// REST interface v1, "Errors": "After an error the connection stays usable where the rest of the body is within the drain limit. It closes cleanly where it is
// not, and after every refusal of
// Expect: 100-continue; chunked bodies stop at the limit."
[Trait("Category", "Integration")]
public sealed class ConnectionTests : IAsyncLifetime
{
    private const int Limit = 1000;
    private const int DrainLimit = 5000;

    private TestHost _host = null!;
    private RawClient _raw = null!;

    // Time enough for all that was sent, however busy the machine is.
    public Task InitializeAsync() => StartAsync(drainTimeout: TimeSpan.FromSeconds(30));

    public async Task DisposeAsync()
    {
        _raw.Dispose();
        Assert.True(_host.Complaints.Count == 0, string.Join(" // ", _host.Complaints));
        await _host.DisposeAsync();
    }

    [Fact]
    public async Task Value_MayHaveTheLimit_AndNotOneByteMore()
    {
        Assert.Equal(201, (await PutAsync(Limit)).Status);
        (await PutAsync(Limit + 1)).AssertProblem(413, "value-too-large");
        Assert.Equal(Limit, (await _raw.ExchangeAsync("GET /v1/kv/a HTTP/1.1")).Body.Length);
    }

    [Fact]
    public async Task Connection_StaysUsable_AfterA413WithinTheDrainLimit()
    {
        var reply = await PutAsync(DrainLimit);
        reply.AssertProblem(413, "value-too-large");
        Assert.Null(reply.Header("Connection"));
        await AssertUsableAsync();
    }

    [Fact]
    public async Task Connection_ClosesCleanly_AfterA413BeyondTheDrainLimit()
    {
        // The whole body is sent before the answer is read: a reset would lose the answer.
        var reply = await PutAsync(4 * 1024 * 1024);
        reply.AssertProblem(413, "value-too-large");
        Assert.Equal("close", reply.Header("Connection"));
        Assert.True(await _raw.IsClosedAsync());
    }

    // RFC 9110, section 10.1.1: a caller may begin to send its body before the answer has reached it. What then comes late must never be read as requests.
    [Theory]
    [InlineData("PUT /v1/kv/a HTTP/1.1\nContent-Length: 2000000000", 413, "value-too-large")]
    [InlineData("PUT /v1/kv/a HTTP/1.1\nContent-Length: 1001", 413, "value-too-large")]
    [InlineData("PUT /v1/kv/a HTTP/1.1\nIf-Match: x\nContent-Length: 60", 400, "bad-request")]
    [InlineData("PUT /v1/kv/a HTTP/1.1\nIf-Match: x\nTransfer-Encoding: chunked", 400, "bad-request")]
    [InlineData("DELETE /v1/kv/a HTTP/1.1\nContent-Length: 60", 404, "not-found")]
    [InlineData("GET /v1/kv/a HTTP/1.1\nContent-Length: 60", 404, "not-found")]
    public async Task Connection_Closes_AfterEveryRefusalToACallerThatWaitsFor100(string request, int status, string code)
    {
        await ExpectSilenceAsync();
        var reply = await _raw.ExchangeAsync($"{request}\nExpect: 100-continue");
        reply.AssertProblem(status, code);
        Assert.Equal("close", reply.Header("Connection"));
        await _raw.SendAsync("PUT /v1/kv/late HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nhi");
        Assert.True(await _raw.EndsAsync());
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/late")).Status);
    }

    [Fact]
    public async Task Connection_EndsInOrder_WhereTheRefusedBodyNeverComes()
    {
        await ExpectSilenceAsync();
        (await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nExpect: 100-continue\nContent-Length: 1001")).AssertProblem(413, "value-too-large");
        Assert.True(await _raw.IsClosedAsync());
    }

    [Fact]
    public async Task Connection_Closes_WhereTheCallerDidNotWaitFor100()
    {
        await ExpectSilenceAsync();

        // The body is under way, so nobody can tell it from a next request: it must not be taken for one.
        await _raw.SendAsync(
            "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 2000\r\n\r\n"
            + "PUT /v1/kv/smuggled HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
        var reply = await _raw.ReadAsync();
        reply.AssertProblem(413, "value-too-large");
        Assert.Equal("close", reply.Header("Connection"));
        Assert.True(await _raw.IsClosedAsync());
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/smuggled")).Status);
    }

    [Fact]
    public async Task Connection_Closes_WhereTooLongABodyIsAnnounced()
    {
        await ExpectSilenceAsync();
        var reply = await _raw.ExchangeAsync($"PUT /v1/kv/a HTTP/1.1\nExpect: 100-continue\nContent-Length: {long.MaxValue}");
        reply.AssertProblem(413, "value-too-large");
        Assert.True(await _raw.EndsAsync());
    }

    [Fact]
    public async Task Caller_IsToldToContinue_WhereItsBodyIsWanted()
    {
        Assert.Equal(100, (await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nExpect: 100-continue\nContent-Length: 3")).Status);
        await _raw.SendAsync("abc");
        Assert.Equal(201, (await _raw.ReadAsync()).Status);
        await AssertUsableAsync();
    }

    [Fact]
    public async Task ChunkedBody_IsTaken_UpToTheLimit()
    {
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nTransfer-Encoding: chunked", Chunks(400, 600));
        Assert.Equal(201, reply.Status);
        Assert.Equal(Limit, (await _raw.ExchangeAsync("GET /v1/kv/a HTTP/1.1")).Body.Length);
    }

    [Fact]
    public async Task ChunkedBody_StopsAtTheLimit_AndTheRestIsDrained()
    {
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nTransfer-Encoding: chunked", Chunks(600, 600, 2000));
        reply.AssertProblem(413, "value-too-large");
        await AssertUsableAsync();
    }

    [Fact]
    public async Task ChunkedBody_StopsAtTheLimit_AndAConnectionWithALongRestCloses()
    {
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nTransfer-Encoding: chunked", Chunks([600, 600, .. Enumerable.Repeat(100_000, 40)]));
        reply.AssertProblem(413, "value-too-large");
        Assert.Equal("close", reply.Header("Connection"));
        Assert.True(await _raw.IsClosedAsync());
    }

    [Fact]
    public async Task ChunkedBody_StopsAtTheLimit_ThoughItNeverEnds()
    {
        await ExpectSilenceAsync();

        // The answer comes while the caller still sends: within the drain timeout, not at the end of the body.
        await _raw.SendAsync("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n" + Chunks(1100)[..^5]);
        (await _raw.ReadAsync()).AssertProblem(413, "value-too-large");
        Assert.True(await _raw.IsClosedAsync());
    }

    [Theory]
    [InlineData("PUT /v1/kv/%zz", 400)]
    [InlineData("PUT /v1/kv/a?x=1", 400)]
    [InlineData("PUT /nowhere", 404)]
    [InlineData("POST /v1/kv/a", 405)]
    [InlineData("GET /v1/kv/a", 404)]
    [InlineData("DELETE /v1/kv/a", 404)]
    [InlineData("GET /health/live", 200)]
    [InlineData("POST /v1/txn", 400)]
    [InlineData("POST /v1/outcomes", 400)]
    public async Task Connection_StaysUsable_AfterAnyOtherAnswerWithAnUnreadBody(string request, int status)
    {
        Assert.Equal(status, (await _raw.ExchangeAsync($"{request} HTTP/1.1\nContent-Length: 4000", new string('x', 4000))).Status);
        await AssertUsableAsync();
        Assert.Equal(status, (await _raw.ExchangeAsync($"{request} HTTP/1.1\nTransfer-Encoding: chunked", Chunks(600, 300))).Status);
        await AssertUsableAsync();
    }

    [Fact]
    public async Task Connection_IsSaidToClose_AlsoWhereTheStoreFailsAfterwards()
    {
        await using var host = await TestHost.StartAsync(
            new ScriptedStore { Read = (_, _) => throw new StoreException(ErrorCode.Unavailable, "Away.") },
            new HttpFacadeOptions { DrainLimitBytes = 10, DrainTimeout = TimeSpan.FromSeconds(30) });
        using var raw = await host.ConnectAsync();
        var reply = await raw.ExchangeAsync("GET /v1/kv/a HTTP/1.1\nContent-Length: 1000000", new string('x', 1_000_000));
        reply.AssertProblem(503, "unavailable");
        Assert.Equal("close", reply.Header("Connection"));
        Assert.True(await raw.IsClosedAsync());
    }

    [Fact]
    public async Task BrokenChunk_Is400_AndEndsTheConnection()
    {
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nTransfer-Encoding: chunked", "3\r\nabc\r\nzz\r\n");
        reply.AssertProblem(400, "bad-request");
        Assert.True(await _raw.IsClosedAsync());
    }

    [Fact]
    public async Task TruncatedBody_WritesNothing()
    {
        await _raw.SendAsync("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\nabc");
        _raw.FinishSending();
        Assert.True(await _raw.EndsAsync());
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/a")).Status);
    }

    [Fact]
    public async Task SlowBody_IsGivenUpAtTheDeadline_AndNotProposed()
    {
        await ExpectSilenceAsync();
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/a HTTP/1.1\nOrleansStore-Timeout: 100\nContent-Length: 10", "abc");
        reply.AssertProblem(503, "unavailable");
        Assert.True(await _raw.IsClosedAsync());
        Assert.Equal(404, (await _host.GetAsync("/v1/kv/a")).Status);
    }

    // The server's own rule ends uploads that stand still for five seconds, as if the request were malformed.
    [Fact]
    public void PaceOfBodies_IsBoundedByDeadlinesOnly()
    {
        var server = new KestrelServerOptions();
        server.ConfigureOrleansStore();
        Assert.Null(server.Limits.MinRequestBodyDataRate);
    }

    [Fact]
    public async Task PipelinedRequests_AreAnsweredInOrder()
    {
        await _raw.SendAsync(string.Concat(Enumerable.Range(0, 20).Select(i =>
            $"PUT /v1/kv/p{i} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {(i % 3 == 0 ? Limit + 1 : 1)}\r\n\r\n"
            + $"{new string('x', i % 3 == 0 ? Limit + 1 : 1)}")));
        for (var i = 0; i < 20; i++)
        {
            var reply = await _raw.ReadAsync();
            Assert.Equal(i % 3 == 0 ? 413 : 201, reply.Status);
            Assert.Equal(i % 3 == 0 ? null : $"p{i}", reply.Member("key"));
        }
    }

    [Fact]
    public async Task Http10_IsAnswered()
    {
        await _raw.SendAsync("GET /v1/kv/a HTTP/1.0\r\n\r\n");
        Assert.Equal(404, (await _raw.ReadAsync()).Status);
        Assert.True(await _raw.IsClosedAsync());
    }

    private async Task StartAsync(TimeSpan drainTimeout)
    {
        _host = await TestHost.StartAsync(options: new HttpFacadeOptions { MaxValueBytes = Limit, DrainLimitBytes = DrainLimit, DrainTimeout = drainTimeout });
        _raw = await _host.ConnectAsync();
    }

    /// <summary>For bodies whose end never comes: the server does not wait for it for long.</summary>
    private async Task ExpectSilenceAsync()
    {
        await DisposeAsync();
        await StartAsync(drainTimeout: TimeSpan.FromMilliseconds(500));
    }

    private Task<TestReply> PutAsync(int length) => _raw.ExchangeAsync($"PUT /v1/kv/a HTTP/1.1\nContent-Length: {length}", new string('x', length));

    private async Task AssertUsableAsync()
    {
        var reply = await _raw.ExchangeAsync("PUT /v1/kv/after HTTP/1.1\nContent-Length: 1", "x");
        Assert.Contains(reply.Status, (int[])[200, 201]);
        Assert.Equal("after", reply.Member("key"));
    }

    private static string Chunks(params int[] sizes) => string.Concat(sizes.Select(s => $"{s:x}\r\n{new string('c', s)}\r\n")) + "0\r\n\r\n";
}
