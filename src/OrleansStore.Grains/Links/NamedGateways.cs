using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Orleans.Messaging;
using OrleansStore.Client.Connections;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Grains.Links;

/// <summary>
/// The gateways of a cluster, by host and port. Host names are resolved repeatedly, because a name may not exist yet when this process starts, and may later
/// point to another machine.
/// </summary>
/// <param name="endpoints">The endpoints of the gateways.</param>
/// <param name="refreshPeriod">How often Orleans requests the list.</param>
/// <param name="time">Measures how long a gateway is left out.</param>
/// <param name="dialer">Resolves and probes the names. The clients of a process share one, and so share its lookups.</param>
internal sealed class NamedGateways(IReadOnlyList<PeerEndpoint> endpoints, TimeSpan refreshPeriod, TimeProvider time, HostDialer? dialer = null)
    : IGatewayListProvider
{
    /// <summary>How long an unresponsive gateway is left out. This is long enough for a dead silo to be declared dead.</summary>
    internal static readonly TimeSpan LeftOutFor = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly HostDialer _dialer = dialer ?? new(TimeProvider.System);
    private readonly ConcurrentDictionary<PeerEndpoint, IPAddress> _addresses = new();

    // The endpoints whose chosen address has accepted a connection since the client last lost a gateway.
    private readonly ConcurrentDictionary<PeerEndpoint, bool> _listening = new();

    // The endpoints whose name does not resolve, or has several addresses of which none accepts. Orleans knows only the address that it was given.
    private readonly ConcurrentDictionary<PeerEndpoint, string> _errors = new();
    private int _leftOut = -1;
    private long _leftOutSince;

    /// <summary>The number of endpoints, including those that are left out or do not resolve.</summary>
    public int Count => endpoints.Count;

    /// <summary>Why the last attempt to connect failed; null if it succeeded.</summary>
    public string? ConnectError { get; set; }

    /// <summary>Why the last attempts to resolve the names or to connect failed; null if none has failed.</summary>
    public string? LastError => string.Join("; ", endpoints.Select(each => _errors.GetValueOrDefault(each, ConnectError!)).OfType<string>().Distinct())
        is { Length: > 0 } errors ? errors : null;

    /// <summary>Whether a gateway has presented the certificate of another datacenter.</summary>
    public bool IsOtherCluster { get; set; }

    public TimeProvider Time => time;

    public TimeSpan MaxStaleness => refreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    /// <returns>One address for each name that resolves now or has resolved before.</returns>
    public async Task<IList<Uri>> GetGateways()
    {
        var leftOut = FindLeftOut();
        var found = await Task.WhenAll(endpoints.Where(endpoint => endpoint != leftOut).Select(async endpoint =>
            await ResolveAsync(endpoint) is { } address ? new UriBuilder("gwy.tcp", address.ToString(), endpoint.Port, "0").Uri : null));
        return [.. found.OfType<Uri>()];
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
        Reconsider();
        Volatile.Write(ref _leftOutSince, time.GetTimestamp());
        Volatile.Write(ref _leftOut, (_leftOut + 1) % endpoints.Count);
    }

    /// <summary>Tries all addresses of each name again, because a server may have restarted on another of them.</summary>
    public void Reconsider() => _listening.Clear();

    /// <summary>Tries to connect to every gateway, and returns the errors if none accepts. Otherwise, it returns null.</summary>
    public async Task<string?> DiagnoseAsync(CancellationToken cancellationToken)
    {
        var errors = await Task.WhenAll(endpoints.Select(async endpoint =>
        {
            try
            {
                var addresses = endpoint.ToEndPoint() is IPEndPoint ip ? [ip.Address] : await _dialer.ResolveAsync(endpoint.Host, cancellationToken);
                using var socket = await _dialer.ConnectAsync(addresses, endpoint.Port, ProbeTimeout, cancellationToken);
                return null;
            }
            catch (SocketException reason)
            {
                return reason.Message;
            }
        }));
        return errors.Contains(null) ? null : string.Join("; ", errors);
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
        IPAddress[] addresses;
        try
        {
            addresses = await _dialer.ResolveAsync(endpoint.Host, CancellationToken.None);
        }
        catch (SocketException reason)
        {
            _errors[endpoint] = $"{endpoint.Host} cannot be resolved: {reason.Message}";
            return known;
        }

        // Orleans closes connections to gateways that drop off the list. If a name has several addresses, keep the one in use regardless of their order.
        addresses = [.. addresses.OrderBy(address => !address.Equals(known))];
        if (addresses.Length > 1 && !(addresses[0].Equals(known) && _listening.ContainsKey(endpoint)))
        {
            return _addresses[endpoint] = await FindListenerAsync(endpoint, addresses) ?? addresses[0];
        }

        _errors.TryRemove(endpoint, out _);
        return _addresses[endpoint] = addresses[0];
    }

    // Orleans takes one address for a gateway, and a server listens on only one of its machine's addresses.
    private async Task<IPAddress?> FindListenerAsync(PeerEndpoint endpoint, IPAddress[] addresses)
    {
        try
        {
            using var socket = await _dialer.ConnectAsync(addresses, endpoint.Port, ProbeTimeout, CancellationToken.None);
            var listener = ((IPEndPoint)socket.RemoteEndPoint!).Address;
            _listening[endpoint] = true;
            _errors.TryRemove(endpoint, out _);
            return listener;
        }
        catch (SocketException reason)
        {
            _listening.TryRemove(endpoint, out _);
            _errors[endpoint] = reason.Message;
            return null;
        }
    }
}
