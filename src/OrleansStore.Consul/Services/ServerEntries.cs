using OrleansStore.Discovery;
using OrleansStore.Discovery.Model;
using OrleansStore.Service;

namespace OrleansStore.Consul.Services;

/// <summary>Presents the datacenters that have announced a Consul port as the instances of the service <c>consul</c>.</summary>
/// <remarks>
/// They are found only by name. A proxy such as Traefik publishes every listed service, and must not publish the API of the store.
/// <para>The servers are computed from the topology, so a backup carries none into another store.</para>
/// </remarks>
internal static class ServerEntries
{
    public const string ServiceName = "consul";

    private const string NodePrefix = "consul-";

    public static string NodeNameOf(string datacenter) => NodePrefix + datacenter;

    /// <summary>Returns the servers that belong to a service. Every service but one has none.</summary>
    public static async ValueTask<IEnumerable<ServiceEntry>> OfServiceAsync(
        ServiceRegistry registry, string name, RequestContext context, CancellationToken cancellationToken) =>
        name.Equals(ServiceName, StringComparison.OrdinalIgnoreCase)
            ? (await registry.ListServersAsync(context, cancellationToken)).Where(static server => server.Address is not null).Select(EntryOf)
            : [];

    /// <summary>Returns the node of a server; null if no server has that name.</summary>
    public static async ValueTask<NodeEntry?> FindNodeAsync(ServiceRegistry registry, string name, RequestContext context, CancellationToken cancellationToken)
    {
        var entries = name.StartsWith(NodePrefix, StringComparison.OrdinalIgnoreCase)
            ? await OfServiceAsync(registry, ServiceName, context, cancellationToken)
            : [];
        var found = entries.FirstOrDefault(entry => entry.Node.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        return found is null ? null : new(found.Node, [found.Instance], found.Checks);
    }

    private static ServiceEntry EntryOf(StoreServer server)
    {
        var node = new RegistryNode(NodeNameOf(server.Datacenter), server.Address!.IdnHost) { Datacenter = server.Datacenter, IsImplicit = true };
        var check = new HealthCheck(HealthCheck.AgentId, CheckKind.External)
        {
            Name = "Link to the datacenter",
            Status = server.IsReachable ? CheckStatus.Passing : CheckStatus.Critical,
            Output = server.IsReachable ? "The datacenter is reachable." : "The answering datacenter has no link to it.",
        };
        return new(node, new(ServiceName, ServiceName) { Port = server.Address.Port, Datacenter = server.Datacenter }, [check]);
    }
}
