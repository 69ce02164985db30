using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded.Links;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Peers;

namespace OrleansStore.Embedded.Tests.Harness;

/// <summary>One datacenter with links over real sockets on loopback.</summary>
internal sealed class SocketLinks : IAsyncDisposable
{
    // Links stay up though the machine stands still for a while.
    private static readonly LinkOptions Patient = new() { SilenceTimeout = TimeSpan.FromSeconds(30), BulkStallTimeout = TimeSpan.FromSeconds(30),
        HandshakeTimeout = TimeSpan.FromSeconds(30) };

    private readonly Dictionary<DatacenterId, PeerAddress> _addresses;
    private readonly TaskScheduler _scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    private SocketLinks(int number, SocketPeerTransport transport, Dictionary<DatacenterId, PeerAddress> addresses, FixedExchange exchange, LinkOptions options)
    {
        _addresses = addresses;
        Exchange = exchange;
        Port = ((IPEndPoint)transport.LocalEndPoint).Port;
        var environment = new LinkEnvironment(_scheduler, TimeProvider.System, new SplitMix64((ulong)number), Logger);
        Links = new PeerLinks(Identities.PeersOf(number, exchange.Own.Founders.Length), transport, exchange, options, environment);
    }

    public FixedExchange Exchange { get; }

    public int Port { get; }

    public PeerLinks Links { get; }

    public RecordingHandler Handler { get; } = new();

    public RecordingLogger Logger { get; } = new();

    /// <summary>Listens; nothing is dialled before <see cref="Start"/>.</summary>
    public static async Task<SocketLinks> ListenAsync(
        int number, int count = 2, LinkOptions? options = null, int port = 0, PeerCredentials? credentials = null, PeerIdentity? identity = null)
    {
        Dictionary<DatacenterId, PeerAddress> addresses = [];
        var transport = await SocketPeerTransport.ListenAsync(new PeerEndpoint("127.0.0.1", port), addresses, credentials, NullLoggerFactory.Instance);
        return new SocketLinks(number, transport, addresses, new FixedExchange(identity ?? Identities.Member(number, count)), options ?? Patient);
    }

    /// <summary>Starts, with the others at these ports.</summary>
    public void Start(params (int Number, int Port)[] peers)
    {
        foreach (var (number, port) in peers)
        {
            _addresses[Identities.Dc(number)] = new PeerAddress($"dc{number}", new PeerEndpoint("127.0.0.1", port));
        }

        Links.Start(Handler);
    }

    public LinkStatus Status(int peer) => Links.Status().Single(status => status.Peer == Identities.Dc(peer));

    /// <summary>Waits for a state, and for the end of the turn that has set it. The log and the handler know of the state then, too.</summary>
    public async Task UntilAsync(int peer, LinkState state)
    {
        await Eventually.HoldsAsync(() => Status(peer).State == state, () => $"{state}, but: {Status(peer)}");
        await Task.Factory.StartNew(static () => { }, CancellationToken.None, TaskCreationOptions.None, _scheduler);
    }

    public async ValueTask DisposeAsync()
    {
        await Links.DisposeAsync();
        await Links.Completion;
    }
}
