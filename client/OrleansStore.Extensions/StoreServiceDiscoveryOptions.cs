namespace OrleansStore.Extensions;

/// <summary>Chooses among the healthy instances of a service.</summary>
public sealed class StoreServiceDiscoveryOptions
{
    /// <summary>The datacenter that this program is in. By default it is the datacenter of the store that answers.</summary>
    public string? Datacenter { get; set; }

    /// <summary>Whether requests go to all datacenters. By default they go only to the nearest one that has a healthy instance.</summary>
    public bool UseAllDatacenters { get; set; }

    /// <summary>Decides which hosts of URLs are services. By default these are the names without a dot or a port, except <c>localhost</c>.</summary>
    /// <remarks>Requests to other hosts do not depend on the store.</remarks>
    public Func<string, bool> IsService { get; set; } =
        static host => !host.Contains('.') && !host.Contains(':') && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
}
