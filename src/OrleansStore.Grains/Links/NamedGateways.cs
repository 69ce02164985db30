using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Orleans.Messaging;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Grains.Links;

/// <summary>
/// The gateways of a cluster, by host and port. Host names are resolved repeatedly, because a name may not exist yet when this process starts, and may later
/// point to another machine.
/// </summary>
/// <param name="endpoints">The endpoints of the gateways.</param>
/// <param name="refreshPeriod">How often Orleans requests the list.</param>
/// <param name="time">Measures how long a gateway is left out.</param>
internal sealed class NamedGateways(IReadOnlyList<PeerEndpoint> endpoints, TimeSpan refreshPeriod, TimeProvider time) : IGatewayListProvider
{
    /// <summary>How long an unresponsive gateway is left out. This is long enough for a dead silo to be declared dead.</summary>
    internal static readonly TimeSpan LeftOutFor = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<PeerEndpoint, IPAddress> _addresses = new();

    // The endpoints whose chosen address has accepted a connection since a gateway last fell silent.
    private readonly ConcurrentDictionary<PeerEndpoint, bool> _listening = new();
    private int _leftOut = -1;
    private long _leftOutSince;

    /// <summary>The number of endpoints, including those that are left out or do not resolve.</summary>
    public int Count => endpoints.Count;

    /// <summary>Why the last attempt to resolve a name or to connect failed.</summary>
    public string? LastError { get; set; }

    /// <summary>Whether a gateway has presented the certificate of another datacenter.</summary>
    public bool IsOtherCluster { get; set; }

    public TimeProvider Time => time;

    public TimeSpan MaxStaleness => refreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    /// <returns>One address for each name that resolves now or has resolved before.</returns>
    public async Task<IList<Uri>> GetGateways()
    {
        List<Uri> gateways = [];
        var leftOut = FindLeftOut();
        foreach (var endpoint in endpoints)
        {
            if (endpoint != leftOut && await ResolveAsync(endpoint) is { } address)
            {
                gateways.Add(new UriBuilder("gwy.tcp", address.ToString(), endpoint.Port, "0").Uri);
            }
        }

        return gateways;
    }

    /// <summary>Waits until at least one name resolves. A client that is started earlier restarts whenever it finds no gateway, and leaks its timers.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        while ((await GetGateways()).Count == 0)
        {
            await Task.Delay(refreshPeriod, cancellationToken);
        }
    }

    /// <summary>
    /// Temporarily leaves out the next gateway, if there are several. It is unknown which gateway a client's calls used, but the rotation excludes the
    /// unresponsive one after a few rounds.
    /// </summary>
    public void LeaveOutNext()
    {
        _listening.Clear();
        Volatile.Write(ref _leftOutSince, time.GetTimestamp());
        Volatile.Write(ref _leftOut, (_leftOut + 1) % endpoints.Count);
    }

    /// <summary>Tries all addresses of a name at once, because its server may listen on only one family. Returns null if none accepts a connection.</summary>
    internal async Task<IPAddress?> FindListenerAsync(IPAddress[] addresses, int port)
    {
        using var end = new CancellationTokenSource(ProbeTimeout, time);
        var answers = await Task.WhenAll(addresses.Select(async address =>
        {
            try
            {
                using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(address, port, end.Token);
                await end.CancelAsync();
                return address;
            }
            catch (Exception reason) when (reason is SocketException or OperationCanceledException)
            {
                // If all fail, the client reports the error of the address that it then dials.
                return null;
            }
        }));
        return Array.Find(answers, static address => address is not null);
    }

    private PeerEndpoint? FindLeftOut() =>
        endpoints.Count > 1 && Volatile.Read(ref _leftOut) is >= 0 and var index && time.GetElapsedTime(Volatile.Read(ref _leftOutSince)) < LeftOutFor
        ? endpoints[index]
        : null;

    private async ValueTask<IPAddress?> ResolveAsync(PeerEndpoint endpoint)
    {
        if (endpoint.ToEndPoint() is IPEndPoint fixedOne)
        {
            return fixedOne.Address;
        }

        var known = _addresses.GetValueOrDefault(endpoint);
        try
        {
            // Orleans closes connections to gateways that drop off the list. If a name has several addresses, keep the one in use regardless of their order.
            var addresses = await Dns.GetHostAddressesAsync(endpoint.Host);
            if (known is not null && addresses.Contains(known) && _listening.ContainsKey(endpoint))
            {
                return known;
            }

            var listener = addresses.Length > 1 ? await FindListenerAsync(addresses, endpoint.Port) : null;
            _ = listener is null ? _listening.TryRemove(endpoint, out _) : _listening.TryAdd(endpoint, true);
            return _addresses[endpoint] = listener ?? (known is not null && addresses.Contains(known) ? known : addresses[0]);
        }
        catch (SocketException reason)
        {
            // The link status already reports the datacenter as unreachable, and the next lookup may succeed.
            LastError = reason.Message;
            return known;
        }
    }
}
