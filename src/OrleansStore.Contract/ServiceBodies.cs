namespace OrleansStore.Contract;

/// <summary>The registration of a service instance. It replaces an earlier one with all its checks. An instance without checks counts as passing.</summary>
/// <param name="Port">Its port, from 1 to 65535.</param>
/// <param name="Address">Its IP address or host name. By default, the address from which the request comes.</param>
/// <param name="Tags">Labels by which queries can filter.</param>
/// <param name="Metadata">Up to 64 pairs of texts.</param>
/// <param name="Weight">Its share of the requests, from 1 to 65535; 1 by default.</param>
/// <param name="Datacenter">The datacenter of the store that it is in, and that runs its checks. By default, the one that receives the request.</param>
/// <param name="Ttl">Adds a check that passes now, and turns critical if no heartbeat arrives for this long. At most 24h.</param>
/// <param name="Http">Adds a check that requests this URL. Status 2xx passes, 429 warns, and everything else is critical.</param>
/// <param name="Tcp">Adds a check that connects to this <c>host:port</c>.</param>
/// <param name="Interval">The pause between the probes of <c>http</c> and <c>tcp</c>; 10s by default.</param>
/// <param name="Timeout">How long a probe may take; 10s by default, and at most 1m.</param>
/// <param name="DeregisterAfter">Deregisters the instance when a check has been critical for this long. By default it stays.</param>
internal sealed record InstanceBody(
    int Port, string? Address = null, IReadOnlyList<string>? Tags = null, IReadOnlyDictionary<string, string>? Metadata = null, int? Weight = null,
    string? Datacenter = null, TimeSpan? Ttl = null, string? Http = null, string? Tcp = null, TimeSpan? Interval = null, TimeSpan? Timeout = null,
    TimeSpan? DeregisterAfter = null);

/// <summary>The status that an instance reports of itself.</summary>
/// <param name="Status"><c>passing</c>, which is the default, <c>warning</c> or <c>critical</c>.</param>
/// <param name="Output">A description for operators. It is cut after 4,096 characters.</param>
internal sealed record HeartbeatBody(string? Status = null, string? Output = null);

/// <summary>Switches the maintenance mode of an instance, in which it is critical.</summary>
/// <param name="Enable">Whether the mode is on.</param>
/// <param name="Reason">A description for operators.</param>
internal sealed record MaintenanceBody(bool Enable, string? Reason = null);

/// <summary>The services that the caller may read.</summary>
/// <param name="Index">Pass it as <c>index</c> to wait for a change.</param>
/// <param name="Services">The services, by name.</param>
internal sealed record ServicesAnswer(ulong Index, IReadOnlyList<ServiceCountsEntry> Services);

/// <summary>A service, and the number of its instances with each status.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Passing">The instances whose checks all pass.</param>
/// <param name="Warning">The instances with a warning, which still get requests.</param>
/// <param name="Critical">The instances that must get no requests.</param>
/// <param name="Datacenters">The datacenters that have instances.</param>
/// <param name="Tags">The tags of all instances.</param>
internal sealed record ServiceCountsEntry(string Name, int Passing, int Warning, int Critical, IReadOnlyList<string> Datacenters, IReadOnlyList<string> Tags);

/// <summary>The instances of a service.</summary>
/// <param name="Name">The name that was asked for.</param>
/// <param name="Index">Pass it as <c>index</c> to wait for a change.</param>
/// <param name="Instances">First those of the datacenter that answers, then those of the others, the nearest first.</param>
internal sealed record ServiceAnswer(string Name, ulong Index, IReadOnlyList<InstanceEntry> Instances);

/// <summary>An instance of a service.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">Its IP address or host name.</param>
/// <param name="Port">Its port.</param>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Status">The worst status of its checks: <c>passing</c>, <c>warning</c> or <c>critical</c>.</param>
/// <param name="Weight">Its share of the requests with this status.</param>
/// <param name="Tags">Its tags.</param>
/// <param name="Metadata">Its metadata.</param>
/// <param name="Checks">Its checks, and those of its node.</param>
/// <param name="Node">Its node, if it was registered through the Consul API. Requests for the instance must then pass it as <c>node</c>.</param>
internal sealed record InstanceEntry(
    string Id, string Address, int Port, string Datacenter, string Status, int Weight, IReadOnlyList<string> Tags,
    IReadOnlyDictionary<string, string> Metadata, IReadOnlyList<CheckEntry> Checks, string? Node = null)
{
    public const string Passing = "passing";
    public const string Warning = "warning";
    public const string Critical = "critical";
}

/// <summary>A health check and its last result.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Kind"><c>ttl</c>, <c>http</c>, <c>tcp</c>, <c>grpc</c>, <c>alias</c>, <c>maintenance</c> or <c>external</c>.</param>
/// <param name="Status"><c>passing</c>, <c>warning</c> or <c>critical</c>.</param>
/// <param name="Output">Describes the result, or gives the reason for maintenance.</param>
internal sealed record CheckEntry(string Id, string Kind, string Status, string Output);
