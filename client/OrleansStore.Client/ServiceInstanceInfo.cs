namespace OrleansStore.Client;

/// <summary>A registered instance of a service.</summary>
public sealed record ServiceInstanceInfo
{
    /// <summary>Its id.</summary>
    public required string Id { get; init; }

    /// <summary>Its IP address or host name.</summary>
    public required string Address { get; init; }

    /// <summary>Its port; 0 if it was registered through the Consul API without one.</summary>
    public required int Port { get; init; }

    /// <summary>The datacenter that it is in.</summary>
    public required string Datacenter { get; init; }

    /// <summary>The worst status of its checks.</summary>
    public required ServiceHealth Status { get; init; }

    /// <summary>Its share of the requests with this status; 0 if it must get none.</summary>
    public required int Weight { get; init; }

    /// <summary>Its tags.</summary>
    public required IReadOnlyList<string> Tags { get; init; }

    /// <summary>Its metadata.</summary>
    public required IReadOnlyDictionary<string, string> Metadata { get; init; }

    /// <summary>Its checks with their last results.</summary>
    public required IReadOnlyList<ServiceCheckInfo> Checks { get; init; }

    /// <summary>Its node if it was registered through the Consul API; otherwise null.</summary>
    public string? Node { get; init; }
}
