using System.Globalization;
using System.Net;

namespace OrleansStore.Datacenters.Links;

/// <summary>The network address of a datacenter's peer port.</summary>
/// <param name="Host">An address or a DNS name.</param>
/// <param name="Port">In [0, 65535]. 0 is valid only for listening, and means any free port.</param>
public readonly record struct PeerEndpoint(string Host, int Port)
{
    /// <summary>
    /// Whether the endpoint is unreachable from other machines. A DNS name other than <c>localhost</c> never counts as loopback, because the address that it
    /// resolves to can change.
    /// </summary>
    public bool IsLoopback => Host == "localhost" || (IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Reads <c>host:port</c> or <c>[v6]:port</c>.</summary>
    /// <param name="text">The text to parse. Null is invalid.</param>
    /// <param name="endpoint">The endpoint, if the result is true.</param>
    public static bool TryParse(string? text, out PeerEndpoint endpoint)
    {
        endpoint = default;
        var colon = text?.LastIndexOf(':') ?? -1;
        if (colon <= 0 || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port > IPEndPoint.MaxPort)
        {
            return false;
        }

        var host = text![..colon];
        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        host = isBracketed ? host[1..^1] : host;
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown || (host.Contains(':') && !isBracketed))
        {
            return false;
        }

        endpoint = new PeerEndpoint(host, port);
        return true;
    }

    /// <summary><c>host:port</c>, with brackets around an IPv6 address.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Host?.Contains(':') == true ? $"[{Host}]" : Host)}:{Port}");

    /// <summary>Converts this value to a socket endpoint.</summary>
    public EndPoint ToEndPoint() => IPAddress.TryParse(Host, out var address) ? new IPEndPoint(address, Port)
        : Host == "localhost" ? new IPEndPoint(IPAddress.Loopback, Port)
        : new DnsEndPoint(Host, Port);
}
