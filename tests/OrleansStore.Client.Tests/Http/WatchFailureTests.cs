using System.Text;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>A watch over HTTP resumes after temporary failures, and ends with the reason after lasting ones.</summary>
[Trait("Category", "Integration")]
public sealed class WatchFailureTests
{
    private const string Open = """{"event":"open","token":"t0"}""";
    private const string Progress = """{"event":"progress","token":"t1"}""";

    private static readonly WatchRequest Request = WatchRequest.ForKey(Scripted.Key);

    [Theory]
    [InlineData(401, ErrorCode.Forbidden)]
    [InlineData(403, ErrorCode.Forbidden)]
    [InlineData(404, ErrorCode.BadRequest)]
    [InlineData(414, ErrorCode.BadRequest)]
    [InlineData(302, ErrorCode.BadRequest)]
    [InlineData(200, ErrorCode.BadRequest)]
    public async Task Watch_Fails_WhenAProxyKeepsRefusingIt(int status, ErrorCode code)
    {
        await using var server = ScriptedServer.Answering(Stream(Open), ScriptedReply.Of(status, "<p>Sign in</p>\n", ("Content-Type", "text/html")));
        using var store = Connect(server);

        var failure = await Assert.ThrowsAsync<StoreException>(() => TakeAsync(store, Request, 2));

        Assert.Equal((code, false), (failure.Code, failure.IsTransient));
        Assert.Contains($"status {status}", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_Resumes_WhenARefusalIsShort()
    {
        await using var server = ScriptedServer.Answering(Stream(Open), ScriptedReply.Of(401), ScriptedReply.Of(404), Stream(Open, Progress));
        using var store = Connect(server);
        Assert.Equal([WatchEventKind.Open, WatchEventKind.Progress], await TakeAsync(store, Request, 2));
    }

    [Theory]
    [InlineData(502, false)]
    [InlineData(429, false)]
    [InlineData(502, true)]
    public async Task Watch_OutlastsAnOutage_AndReportsItOnRequest(int status, bool reports)
    {
        await using var server = ScriptedServer.Answering([Stream(Open), .. Enumerable.Repeat(ScriptedReply.Of(status), 30), Stream(Open, Progress)]);
        using var store = Connect(server);
        WatchEventKind[] expected = reports
            ? [WatchEventKind.Open, WatchEventKind.Unavailable, WatchEventKind.Progress, WatchEventKind.Progress]
            : [WatchEventKind.Open, WatchEventKind.Progress];

        Assert.Equal(expected, await TakeAsync(store, Request with { ReportOutages = reports }, expected.Length));
    }

    [Theory]
    [InlineData("""{"event":"failed","code":"keyspace-not-found","detail":"deleted"}""", 1, ErrorCode.KeyspaceNotFound)]
    [InlineData("not JSON", 1, ErrorCode.UnsupportedFormat)]
    [InlineData("long", 20_000, ErrorCode.ValueTooLarge)]
    public async Task Watch_Fails_WhenResumingWouldNotHelp(string line, int repeats, ErrorCode code)
    {
        await using var server = ScriptedServer.Answering(Stream(Open, new StringBuilder().Insert(0, line, repeats).ToString()));
        using var store = Connect(server);
        Assert.Equal(code, (await Assert.ThrowsAsync<StoreException>(() => TakeAsync(store, Request, 2))).Code);
    }

    [Fact]
    public async Task Watch_MovesWithinTenSeconds_WhenItsDatacenterFreezes()
    {
        var time = new SteppedTime();
        await using var frozen = ScriptedServer.Answering(Stream(Open, "never sent").Truncated(5) with { ThenResets = false });
        await using var healthy = ScriptedServer.Answering(Stream(Open, Progress));
        using var store = Scripted.Connect([frozen.Address, healthy.Address], time: time);
        await using var events = store.WatchAsync(Request).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());

        // The call returns when the read waits for the network, with its timer running.
        var next = events.MoveNextAsync().AsTask();
        time.Advance(TimeSpan.FromSeconds(7));

        Assert.True(await next.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Contains("from=t0", Assert.Single(healthy.Requests).Target, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_BeginsAtTheNextDatacenter_WhenTheFirstIsFrozen()
    {
        var time = new SteppedTime();
        await using var frozen = Scripted.Silent(time, TimeSpan.FromSeconds(15));
        await using var healthy = ScriptedServer.Answering(Stream(Open));
        using var store = Scripted.Connect([frozen.Address, healthy.Address], time: time);
        Assert.Equal([WatchEventKind.Open], await TakeAsync(store, Request, 1));
    }

    private static ScriptedReply Stream(params string[] lines) =>
        ScriptedReply.Of(200, string.Join('\n', lines) + "\n", ("Content-Type", "application/x-ndjson"), ("OrleansStore-Heartbeat", "3000"));

    private static HttpStore Connect(ScriptedServer server) => Scripted.Connect([server.Address], options =>
        (options.InitialBackoff, options.MaxBackoff, options.MaxAnswerBytes) = (TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2), 64 * 1024));

    private static async Task<List<WatchEventKind>> TakeAsync(HttpStore store, WatchRequest request, int count)
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        return await store.WatchAsync(request, guard.Token).Select(each => each.Kind).Take(count).ToListAsync(guard.Token);
    }
}
