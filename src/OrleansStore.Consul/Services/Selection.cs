using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>The parameters <c>dc</c>, <c>tag</c> and <c>node-meta</c> of a query. Without <c>dc</c>, it selects all datacenters.</summary>
internal sealed class Selection(ConsulCall call)
{
    private readonly string? _datacenter = call.RequireDatacenter(call.Query.Text("dc"));
    private readonly string[] _tags = Array.FindAll(call.Query.Texts("tag"), static tag => tag.Length > 0);
    private readonly string[][] _metadata = Array.ConvertAll(call.Query.Texts("node-meta"), static pair => pair.Split(':', 2));

    public bool Includes(RegistryNode node) => IsInDatacenter(node.Datacenter) && HasMetadata(node);

    /// <summary>Whether it includes something that belongs to an instance, or to the node itself if the instance is null.</summary>
    public bool Includes(RegistryNode node, ServiceInstance? instance) => IsInDatacenter(instance?.Datacenter ?? node.Datacenter) && HasMetadata(node);

    /// <summary>Selects by tags too. An instance needs all of them.</summary>
    public bool Includes(ServiceEntry entry) =>
        Includes(entry.Node, entry.Instance) && Array.TrueForAll(_tags, tag => entry.Instance.Tags.Contains(tag, StringComparer.OrdinalIgnoreCase));

    private bool IsInDatacenter(string datacenter) => _datacenter is null || datacenter == _datacenter;

    private bool HasMetadata(RegistryNode node) =>
        Array.TrueForAll(_metadata, pair => node.Metadata.TryGetValue(pair[0], out var value) && value == (pair is [_, var expected] ? expected : ""));
}
