namespace OrleansStore.Client;

/// <summary>An instance of a service, and the checks of its health. An instance without checks always counts as passing.</summary>
/// <param name="Name">The name of the service: up to 255 bytes without a slash. Case is ignored.</param>
/// <param name="Id">The id of the instance within the service, up to 200 bytes. A registration replaces the instance with the same id.</param>
/// <param name="Port">The port, from 1 to 65535.</param>
public sealed record ServiceRegistration(string Name, string Id, int Port)
{
    /// <summary>The IP address or host name; null for the address from which the store sees the request come. Set it if there is a proxy in between.</summary>
    public string? Address { get; init; }

    /// <summary>Labels by which callers can select instances.</summary>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>Up to 64 pairs of texts. The key <c>scheme</c> tells <c>HttpClient</c> whether the instance speaks <c>http</c> or <c>https</c>.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>Its share of the requests, from 1 to 65535; null for 1.</summary>
    public int? Weight { get; init; }

    /// <summary>The datacenter of the store that the instance is in; null for the one that receives the request.</summary>
    public string? Datacenter { get; init; }

    /// <summary>Adds a check that turns critical if no heartbeat arrives for this long; at most 24 hours.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>Adds a check in which the store requests this URL. The operator must allow its network with <c>--check-networks</c>.</summary>
    public Uri? HttpCheck { get; init; }

    /// <summary>Adds a check in which the store connects to this <c>host:port</c>. The operator must allow its network.</summary>
    public string? TcpCheck { get; init; }

    /// <summary>The pause between the probes of the HTTP and TCP checks; null for 10 seconds.</summary>
    public TimeSpan? CheckInterval { get; init; }

    /// <summary>How long a probe may take, at most a minute; null for 10 seconds.</summary>
    public TimeSpan? CheckTimeout { get; init; }

    /// <summary>How long a check may be critical before the store deregisters the instance; null for no limit.</summary>
    public TimeSpan? DeregisterAfter { get; init; }
}
