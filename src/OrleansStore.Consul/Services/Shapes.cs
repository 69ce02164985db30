using System.Collections.Immutable;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Nodes, instances and checks in the JSON forms of Consul. Lists and maps are never null.</summary>
internal static class Shapes
{
    public static string NameOf(CheckStatus status) => status switch
    {
        CheckStatus.Passing => "passing",
        CheckStatus.Warning => "warning",
        _ => "critical",
    };

    public static object Node(RegistryNode node) => new
    {
        ID = node.Id,
        Node = node.Name,
        node.Address,
        node.Datacenter,
        node.TaggedAddresses,
        Meta = node.Metadata,
        CreateIndex = node.CreateRevision.Value,
        ModifyIndex = node.ModifyRevision.Value,
    };

    /// <summary>An instance in the answers of the agent, of health, and of one node of the catalog.</summary>
    public static object Service(ServiceInstance instance) => new
    {
        ID = instance.Id,
        instance.Service,
        instance.Tags,
        instance.Address,
        instance.TaggedAddresses,
        Meta = instance.Metadata,
        instance.Port,
        Weights = WeightsOf(instance),
        instance.EnableTagOverride,
        instance.Datacenter,
        CreateIndex = instance.CreateRevision.Value,
        ModifyIndex = instance.ModifyRevision.Value,
    };

    public static Dictionary<string, object> ServicesById(ImmutableArray<ServiceInstance> instances) => instances.ToDictionary(static each => each.Id, Service);

    /// <summary>An instance and its node in one flat object. Unlike in <see cref="Health"/>, <c>Node</c> is a text.</summary>
    public static object CatalogService(ServiceEntry entry) => new
    {
        ID = entry.Node.Id,
        Node = entry.Node.Name,
        entry.Node.Address,
        entry.Instance.Datacenter,
        entry.Node.TaggedAddresses,
        NodeMeta = entry.Node.Metadata,
        ServiceKind = "",
        ServiceID = entry.Instance.Id,
        ServiceName = entry.Instance.Service,
        ServiceTags = entry.Instance.Tags,
        ServiceAddress = entry.Instance.Address,
        ServiceTaggedAddresses = entry.Instance.TaggedAddresses,
        ServiceWeights = WeightsOf(entry.Instance),
        ServiceMeta = entry.Instance.Metadata,
        ServicePort = entry.Instance.Port,
        ServiceEnableTagOverride = entry.Instance.EnableTagOverride,
        CreateIndex = entry.Instance.CreateRevision.Value,
        ModifyIndex = entry.Instance.ModifyRevision.Value,
    };

    public static object Health(ServiceEntry entry) => new
    {
        Node = Node(entry.Node with { Datacenter = entry.Instance.Datacenter }),
        Service = Service(entry.Instance),
        Checks = Checks(entry, entry.Checks),
    };

    public static IEnumerable<object> Checks(ServiceEntry entry, IEnumerable<HealthCheck> checks) =>
        checks.Select(check => Check(entry.Node, check.InstanceId.Length > 0 ? entry.Instance : null, check));

    /// <summary>Returns all checks of a node, each with its instance if it has one.</summary>
    public static IEnumerable<(ServiceInstance? Instance, HealthCheck Check)> ChecksOf(NodeEntry node)
    {
        var instances = node.Instances.ToDictionary(static instance => instance.Id);
        return node.Checks.Select(check => (instances.GetValueOrDefault(check.InstanceId), check));
    }

    // The target and the headers of a check may contain credentials, so they are left out.
    public static object Check(RegistryNode node, ServiceInstance? instance, HealthCheck check) => new
    {
        Node = node.Name,
        CheckID = check.Id,
        check.Name,
        Status = NameOf(check.Status),
        check.Notes,
        check.Output,
        ServiceID = check.InstanceId,
        ServiceName = instance?.Service ?? "",
        ServiceTags = instance?.Tags ?? [],
        Type = check.Kind switch
        {
            CheckKind.Ttl => "ttl",
            CheckKind.Http => "http",
            CheckKind.Tcp => "tcp",
            CheckKind.Maintenance => "maintenance",
            _ => "",
        },
        Interval = check.Interval > TimeSpan.Zero ? GoDuration.Format(check.Interval) : "",
        Timeout = check.Timeout > TimeSpan.Zero ? GoDuration.Format(check.Timeout) : "",
        Definition = new { },
        CreateIndex = check.CreateRevision.Value,
        ModifyIndex = check.ModifyRevision.Value,
    };

    private static object WeightsOf(ServiceInstance instance) => new { Passing = instance.PassingWeight, Warning = instance.WarningWeight };
}
