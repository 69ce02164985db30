using System.Net;
using System.Net.Sockets;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>An endpoint accepts connections and resets them before the client has used them, as a balancer without a backend does.</summary>
[Trait("Category", "Integration")]
public sealed class EarlyResetTests
{
    private int _resets;

    private Uri Balancer { get; } = Scripted.Nobody();

    [Fact]
    public async Task Write_GoesToTheNextEndpoint()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(7));
        using var store = Connect(TimeSpan.FromSeconds(60), Balancer, server.Address);

        Assert.Equal(new Revision(7), (await store.PutAsync()).ThrowIfNotApplied().Revision);
        Assert.True(_resets > 0);
    }

    [Fact]
    public async Task Write_Fails_BecauseItWasNeverSent()
    {
        using var store = Connect(TimeSpan.FromMilliseconds(200), Balancer);

        await AssertUnavailableAsync(async () => await store.PutAsync());
    }

    [Fact]
    public async Task Watch_Fails_AsWhenNobodyListens()
    {
        using var store = Connect(TimeSpan.FromMilliseconds(200), Balancer);

        await AssertUnavailableAsync(async () => await store.WatchAsync(WatchRequest.ForRange(NamespaceId.Default, "a"u8.ToArray())).FirstAsync());
    }

    [Fact]
    public async Task OkToStop_Fails_AsWhenNobodyListens()
    {
        using var store = Connect(TimeSpan.FromSeconds(60), Balancer);

        await AssertUnavailableAsync(async () => await store.IsOkToStopAsync(Balancer));
    }

    [Fact]
    public async Task Discovery_GoesOnWithoutIt()
    {
        using var store = Scripted.Connect([Balancer], options =>
        {
            (options.Timeout, options.LearnsEndpoints) = (TimeSpan.FromMilliseconds(200), true);
            options.ConfigureHandler = handler => handler.ConnectCallback = DialAsync;
        });

        await AssertUnavailableAsync(async () => await store.PutAsync());

        Assert.Null(await Record.ExceptionAsync(store.LearnAsync));
    }

    // The same exception proves nothing once the request has left.
    [Fact]
    public async Task Write_EndsAsUnknown_WhenAStreamOfTheCallerThrowsItLater()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(7));
        using var store = Scripted.Connect([server.Address], options =>
        {
            options.Timeout = TimeSpan.FromMilliseconds(200);
            options.ConfigureHandler = handler => handler.ConnectCallback = async (context, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellationToken);
                return new AnswerLosingStream(socket);
            };
        });

        await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await store.PutAsync());
        Assert.NotEmpty(server.Requests);
    }

    private static async Task AssertUnavailableAsync(Func<Task> call)
    {
        var failure = await Assert.ThrowsAsync<StoreException>(call);
        Assert.Equal((ErrorCode.Unavailable, true), (failure.Code, failure.IsTransient));
    }

    private HttpStore Connect(TimeSpan timeout, params Uri[] endpoints) => Scripted.Connect(endpoints, options =>
    {
        options.Timeout = timeout;
        options.ConfigureHandler = handler => handler.ConnectCallback = DialAsync;
    });

    // Left alone, the reset wins the race against the handler about once in a thousand connections. Here it always does.
    private async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        if (context.DnsEndPoint.Port != Balancer.Port)
        {
            await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }

        // Each connection has its own listener. With a shared one, a cancelled dial would leave its connection for the next dial to accept.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await socket.ConnectAsync(listener.LocalEndpoint, cancellationToken);
        var stream = new NetworkStream(socket, ownsSocket: true);
        using (var accepted = await listener.AcceptSocketAsync(cancellationToken))
        {
            accepted.LingerState = new LingerOption(enable: true, seconds: 0);
        }

        await Until.TrueAsync("the reset has arrived", () => socket.Poll(0, SelectMode.SelectRead));
        Interlocked.Increment(ref _resets);
        return stream;
    }

    private sealed class AnswerLosingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            await base.ReadAsync(buffer, cancellationToken) > 0 ? throw new SocketException((int)SocketError.ConnectionReset) : 0;
    }
}
