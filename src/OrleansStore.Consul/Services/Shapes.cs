using System.Collections.Immutable;
using System.Text.Json.Serialization;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Nodes, instances and checks in the JSON forms of Consul. Lists and maps are never null.</summary>
/// <remarks>Every public property is also a selector of filters. Those that JSON omits exist because common filters exclude the proxies of Connect.</remarks>
internal static class Shapes
{
    public static string NameOf(CheckStatus status) => status switch
    {
        CheckStatus.Passing => "passing",
        CheckStatus.Warning => "warning",
        _ => "critical",
    };

    public static IEnumerable<Instance> InstancesOf(NodeEntry? node) => (node?.Instances ?? []).Select(static instance => new Instance(instance));

    public static IEnumerable<Check> ChecksOf(ServiceEntry entry) =>
        entry.Checks.Select(check => new Check(entry.Node, check.InstanceId.Length > 0 ? entry.Instance : null, check));

    /// <summary>Returns the checks of a node and of its instances, or those among them that a selection includes.</summary>
    public static IEnumerable<Check> ChecksOf(NodeEntry node, Selection? selection = null)
    {
        var instances = node.Instances.ToDictionary(static instance => instance.Id);
        return from check in node.Checks
               let instance = instances.GetValueOrDefault(check.InstanceId)
               where selection?.Includes(node.Node, instance) ?? true
               select new Check(node.Node, instance, check);
    }

    // An agent of Consul gives its node these two addresses, and templates rely on them.
    private static ImmutableSortedDictionary<string, string> TaggedAddressesOf(RegistryNode node) =>
        node.IsImplicit ? node.TaggedAddresses.SetItem("lan", node.Address).SetItem("wan", node.Address) : node.TaggedAddresses;

    internal sealed class CatalogNode(RegistryNode node)
    {
        public string ID => node.Id;

        public string Node => node.Name;

        public string Address => node.Address;

        public string Datacenter => node.Datacenter;

        public ImmutableSortedDictionary<string, string> TaggedAddresses => TaggedAddressesOf(node);

        public ImmutableSortedDictionary<string, string> Meta => node.Metadata;

        public ulong CreateIndex => node.CreateRevision.Value;

        public ulong ModifyIndex => node.ModifyRevision.Value;
    }

    /// <summary>An instance in the answers of the agent, of health, and of one node of the catalog.</summary>
    internal sealed class Instance(ServiceInstance instance)
    {
        public string ID => instance.Id;

        public string Service => instance.Service;

        public ImmutableArray<string> Tags => instance.Tags;

        public string Address => instance.Address;

        public ImmutableSortedDictionary<string, TaggedAddress> TaggedAddresses => instance.TaggedAddresses;

        public ImmutableSortedDictionary<string, string> Meta => instance.Metadata;

        public int Port => instance.Port;

        public Weights Weights => new(instance.PassingWeight, instance.WarningWeight);

        public bool EnableTagOverride => instance.EnableTagOverride;

        public string Datacenter => instance.Datacenter;

        public ulong CreateIndex => instance.CreateRevision.Value;

        public ulong ModifyIndex => instance.ModifyRevision.Value;

        [JsonIgnore]
        public string Kind { get; } = "";

        [JsonIgnore]
        public Connect Connect { get; } = new(Native: false);
    }

    /// <summary>An instance and its node in one flat object. Unlike in <see cref="Health"/>, <c>Node</c> is a text.</summary>
    internal sealed class CatalogService(ServiceEntry entry)
    {
        public string ID => entry.Node.Id;

        public string Node => entry.Node.Name;

        public string Address => entry.Node.Address;

        public string Datacenter => entry.Instance.Datacenter;

        public ImmutableSortedDictionary<string, string> TaggedAddresses => TaggedAddressesOf(entry.Node);

        public ImmutableSortedDictionary<string, string> NodeMeta => entry.Node.Metadata;

        public string ServiceKind { get; } = "";

        public string ServiceID => entry.Instance.Id;

        public string ServiceName => entry.Instance.Service;

        public ImmutableArray<string> ServiceTags => entry.Instance.Tags;

        public string ServiceAddress => entry.Instance.Address;

        public ImmutableSortedDictionary<string, TaggedAddress> ServiceTaggedAddresses => entry.Instance.TaggedAddresses;

        public Weights ServiceWeights => new(entry.Instance.PassingWeight, entry.Instance.WarningWeight);

        public ImmutableSortedDictionary<string, string> ServiceMeta => entry.Instance.Metadata;

        public int ServicePort => entry.Instance.Port;

        public bool ServiceEnableTagOverride => entry.Instance.EnableTagOverride;

        public ulong CreateIndex => entry.Instance.CreateRevision.Value;

        public ulong ModifyIndex => entry.Instance.ModifyRevision.Value;

        [JsonIgnore]
        public Connect ServiceConnect { get; } = new(Native: false);
    }

    internal sealed class Health(ServiceEntry entry)
    {
        public CatalogNode Node { get; } = new(entry.Node with { Datacenter = entry.Instance.Datacenter });

        public Instance Service { get; } = new(entry.Instance);

        public ImmutableArray<Check> Checks { get; } = [.. ChecksOf(entry)];
    }

    /// <summary>A check without its target and headers, which may contain credentials.</summary>
    internal sealed class Check(RegistryNode node, ServiceInstance? instance, HealthCheck check)
    {
        public string Node => node.Name;

        public string CheckID => check.Id;

        public string Name => check.Name;

        public string Status => NameOf(check.Status);

        public string Notes => check.Notes;

        public string Output => check.Output;

        public string ServiceID => check.InstanceId;

        public string ServiceName => instance?.Service ?? "";

        public ImmutableArray<string> ServiceTags => instance?.Tags ?? [];

        public string Type => check.Kind == CheckKind.External ? "" : check.Kind.ToString().ToLowerInvariant();

        public string Interval => check.Interval > TimeSpan.Zero ? GoDuration.Format(check.Interval) : "";

        public string Timeout => check.Timeout > TimeSpan.Zero ? GoDuration.Format(check.Timeout) : "";

        public object Definition { get; } = new();

        public ulong CreateIndex => check.CreateRevision.Value;

        public ulong ModifyIndex => check.ModifyRevision.Value;
    }

    internal sealed record Weights(int Passing, int Warning);

    internal sealed record Connect(bool Native);
}
