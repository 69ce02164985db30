using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client.Connections;
using OrleansStore.Client.Http;

namespace OrleansStore.Client.Tests.Http;

/// <summary>The lookups are scripted, and all addresses are on loopback.</summary>
[Trait("Category", "Integration")]
public sealed class HostDialerTests : IDisposable
{
    private const string Name = "store.test";

    private static readonly IPAddress Other = IPAddress.Parse("127.0.0.2");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly List<TaskCompletionSource<IPAddress[]>> _lookups = [];
    private readonly HostDialer _dialer;

    public HostDialerTests() => _dialer = new HostDialer(_time, _ =>
    {
        lock (_lookups)
        {
            _lookups.Add(new(TaskCreationOptions.RunContinuationsAsynchronously));
            return _lookups[^1].Task;
        }
    });

    public void Dispose() => _lookups.ForEach(static lookup => lookup.TrySetCanceled());

    [Fact]
    public async Task Request_Succeeds_WhenTheLookupTakesLongerThanTheConnectTimeout()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("v"));
        using var client = new HttpClient(new HandlerFactory(new StoreClientOptions { Dialer = _dialer }, _time).Create(maxConnections: 1));

        var reading = client.GetStringAsync(new UriBuilder(server.Address) { Host = Name }.Uri);
        await Until.TrueAsync("the lookup has begun", () => _lookups is [not null]);
        _time.Advance(5 * Second);
        _lookups[0].SetResult([IPAddress.Loopback]);

        Assert.Equal("v", await reading);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task FirstAnswer_IsUsed_WhileTheQueriesOfTheOtherFamilyAreDropped(string answer)
    {
        var (address, silence) = (IPAddress.Parse(answer), new TaskCompletionSource<IPAddress[]>().Task);
        var dialer = new HostDialer(_time, _ => silence)
        {
            LookUpFamily = (_, family) => family == address.AddressFamily ? Task.FromResult<IPAddress[]>([address]) : silence,
        };

        var resolving = dialer.ResolveAsync(Name, CancellationToken.None);
        await Until.TrueAsync("the name is resolved", () =>
        {
            _time.Advance(HostDialer.HeadStart);
            return resolving.IsCompleted;
        });

        Assert.Equal([address], await resolving);
    }

    [Fact]
    public async Task Lookup_OutlivesItsCaller_AndServesWhileTheNameServersAreSlowOrAway()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _dialer.ResolveAsync(Name, new CancellationToken(canceled: true)));
        var joined = _dialer.ResolveAsync(Name, default);
        Assert.Single(_lookups).SetResult([Other]);
        Assert.Equal([Other], await joined);

        var slow = _dialer.ResolveAsync(Name, default);
        _time.Advance(HostDialer.HeadStart);
        Assert.Equal([Other], await slow);
        _lookups[1].SetException(new SocketException((int)SocketError.TryAgain));
        Assert.Equal([Other], await ResolveAsync(static lookup => lookup.SetException(new SocketException((int)SocketError.TryAgain))));

        Assert.Equal([IPAddress.Loopback], await ResolveAsync(static lookup => lookup.SetResult([IPAddress.Loopback])));
        await Assert.ThrowsAsync<SocketException>(() => ResolveAsync(static lookup => lookup.SetException(new SocketException((int)SocketError.HostNotFound))));
    }

    [LinuxFact]
    public async Task Connection_GoesToTheSecondAddress_WhenTheFirstDropsPackets()
    {
        var port = FreePorts.Take();
        using var server = new TcpListener(IPAddress.Loopback, port);
        server.Start();

        // Linux drops the packets for a listener whose queue is full.
        using var silent = new TcpListener(Other, port);
        silent.Start(backlog: 0);
        using var queued = new TcpClient();
        await queued.ConnectAsync(Other, port);

        var connecting = _dialer.ConnectAsync([Other, IPAddress.Loopback], port, Timeout.InfiniteTimeSpan, default);
        _time.Advance(HostDialer.HeadStart);

        using var socket = await connecting.WaitAsync(30 * Second);
        Assert.Equal(server.LocalEndpoint, socket.RemoteEndPoint);
    }

    [LinuxFact]
    public async Task Error_NamesEveryAddress()
    {
        var port = FreePorts.Take();

        var error = await Assert.ThrowsAsync<SocketException>(() => _dialer.ConnectAsync([Other, IPAddress.Loopback], port, Second, default));

        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
        Assert.Equal($"Connection refused at 127.0.0.1:{port}, Connection refused at 127.0.0.2:{port}", error.Message);
    }

    private Task<IPAddress[]> ResolveAsync(Action<TaskCompletionSource<IPAddress[]>> answer)
    {
        var resolving = _dialer.ResolveAsync(Name, default);
        answer(_lookups[^1]);
        return resolving;
    }
}
