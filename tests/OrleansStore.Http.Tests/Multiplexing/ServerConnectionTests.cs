using System.Text;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Multiplexing;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Multiplexing;

/// <summary>The limits and the end of a multiplexed connection, tested with frames that the client library would not send.</summary>
[Trait("Category", "Integration")]
public sealed class ServerConnectionTests
{
    [Theory]
    [InlineData("GET /v1/multiplex HTTP/1.1\nConnection: Upgrade\nUpgrade: websocket\nOrigin: http://other.example", 405)]
    [InlineData("POST /v1/multiplex HTTP/1.1\nContent-Length: 0\nConnection: Upgrade\nUpgrade: websocket", 400)]
    [InlineData("POST /v1/multiplex HTTP/1.1\nContent-Length: 0", 400)]
    [InlineData($"POST /v1/multiplex HTTP/1.1\nContent-Length: 0\nConnection: Upgrade\nUpgrade: {Frame.Protocol}\nSec-Fetch-Site: cross-site", 403)]
    public async Task Upgrade_IsRefused_ForEveryRequestThatABrowserCanMake(string head, int status)
    {
        await using var server = await MultiplexHost.StartAsync();
        using var client = await server.Host.ConnectAsync();

        Assert.Equal(status, (await client.ExchangeAsync(head)).Status);
    }

    [Theory]
    [InlineData("GET", "/v1/watch?key=a")]
    [InlineData("GET", "/v1/kv?prefix=a")]
    [InlineData("POST", "/v1/multiplex")]
    [InlineData("GET", "")]
    public async Task OtherRoutes_AreDeclined(string method, string target)
    {
        await using var server = await MultiplexHost.StartAsync();
        using var peer = new Peer(await server.UpgradeAsync());

        peer.Send(1, method, target);

        Assert.Equal((FrameKind.Declined, 1u), await peer.ReadAsync());
    }

    [Fact]
    public async Task RepeatedId_ClosesTheConnection()
    {
        await using var server = await MultiplexHost.StartAsync();
        using var peer = new Peer(await server.UpgradeAsync());
        peer.Send(5, "GET", "/v1/kv/a");
        Assert.Equal((FrameKind.Response, 5u), await peer.ReadAsync());

        peer.Send(5, "GET", "/v1/kv/a");

        await Assert.ThrowsAnyAsync<IOException>(peer.ReadAsync);
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task RandomBytes_CloseOnlyTheirConnection()
    {
        await using var server = await MultiplexHost.StartAsync();
        var random = new Random(11);
        for (var round = 0; round < 20; round++)
        {
            await using var stream = await server.UpgradeAsync();
            var bytes = new byte[200];
            random.NextBytes(bytes);
            Frame.WritePrefix(bytes, FrameKind.Request, 1, random.Next(100));

            await stream.WriteAsync(bytes);

            Assert.True(await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(1))) is null or IOException);
        }

        Assert.Equal(201, (await server.Host.PutAsync("a", "1")).Status);
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task RequestsBeyondTheLimit_AreDeclined_AndThoseOfAClosedConnectionAreCancelled()
    {
        var waiting = 0;
        var scripted = new ScriptedStore
        {
            Read = async (_, token) =>
            {
                Interlocked.Increment(ref waiting);
                await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Interlocked.Decrement(ref waiting);
                return new ReadResult(ReadStatus.NotFound, null, Revision.None, LogIndex.None);
            },
        };
        await using var server = await MultiplexHost.StartAsync(scripted);
        using var peer = new Peer(await server.UpgradeAsync());

        for (var id = 1u; id <= Frame.MaxRequests + 1; id++)
        {
            peer.Send(id, "GET", "/v1/kv/a");
        }

        Assert.Equal((FrameKind.Declined, Frame.MaxRequests + 1u), await peer.ReadAsync());
        Assert.Equal(Frame.MaxRequests, waiting);
        peer.Dispose();
        await Until.TrueAsync("all requests have ended", () => Volatile.Read(ref waiting) == 0 && server.Host.Connections == 0);
        Assert.Empty(server.Host.Complaints);
    }

    [Fact]
    public async Task IdleConnection_IsClosed_AndALateRequestIsNotExecuted()
    {
        var time = new DrainingFakeTime();
        await using var server = await MultiplexHost.StartAsync(time: time);
        using var peer = new Peer(await server.UpgradeAsync());
        peer.Send(1, "GET", "/v1/kv/a");
        await peer.ReadAsync();

        var closing = peer.ReadAsync();
        await AdvanceUntilAsync(time, () => closing.IsCompleted);
        peer.Send(2, "PUT", "/v1/kv/late");

        Assert.Equal((FrameKind.Closing, 1u), await closing);
        await AdvanceUntilAsync(time, () => server.Host.Connections == 0);
        Assert.Equal(404, (await server.Host.GetAsync("/v1/kv/late")).Status);
    }

    [Fact]
    public async Task ShortResponse_OvertakesLongOnes_AndAClientThatStopsReading_IsDisconnected()
    {
        const uint longReads = 100;
        var time = new DrainingFakeTime();
        await using var server = await MultiplexHost.StartAsync(new MemoryStore { Datacenter = "overtaken" }, time: time);
        await server.Host.PutAsync("large", new string('x', 1024 * 1024));
        using var peer = new Peer(await server.UpgradeAsync());
        for (var id = 1u; id <= longReads; id++)
        {
            peer.Send(id, "GET", "/v1/kv/large");
        }

        peer.Send(longReads + 1, "GET", "/v1/kv/small");
        var pieces = 0;
        while (await peer.ReadAsync() != (FrameKind.Response, longReads + 1))
        {
            pieces++;
        }

        Assert.True(pieces < longReads * 32 / 2, $"{pieces} pieces came first.");
        await AdvanceUntilAsync(time, () => server.Host.Connections == 0);
        await server.Host.AwaitMetricAsync("""orleansstore_http_answer_bytes{datacenter="overtaken"} 0""");
    }

    private static Task<TimeSpan> AdvanceUntilAsync(DrainingFakeTime time, Func<bool> check) => Until.TrueAsync("the server has acted", () =>
    {
        time.Advance(ServerConnection.IdleInterval);
        return check();
    });

    private sealed class Peer(Stream stream) : IDisposable
    {
        private readonly FrameReader _reader = new(stream);

        // A failed write shows in the next read.
        private readonly FrameWriter _writer = new(stream, static _ => { });

        public void Send(uint id, string method, string target)
        {
            var head = new byte[Encoding.ASCII.GetByteCount(target) + 4];
            FrameCodecTests.WriteHead(head, method, target, []);
            _writer.Append(FrameKind.Request, id, head);
            _writer.Flush(isAlone: true);
        }

        public async Task<(FrameKind Kind, uint Id)> ReadAsync()
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            Frame frame;
            while (!_reader.TryRead(out frame))
            {
                _ = _reader.Advance(await _reader.FillAsync(timeout.Token)) ? 0 : throw new EndOfStreamException();
            }

            return (frame.Kind, frame.Id);
        }

        public void Dispose() => stream.Dispose();
    }
}
