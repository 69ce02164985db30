using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>A machine on which instances run. The ids of instances and checks are unique within their node.</summary>
/// <param name="Name">The name, which is compared without regard to case.</param>
/// <param name="Address">An IP address or a host name.</param>
internal sealed record RegistryNode(string Name, string Address) : RegistryItem
{
    /// <summary>An identifier that the caller chose; may be empty.</summary>
    public string Id { get; init; } = "";

    /// <summary>A datacenter of the store. If it is empty in a registration, it becomes the datacenter that receives the request.</summary>
    public string Datacenter { get; init; } = "";

    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Further addresses by purpose, such as <c>wan</c>.</summary>
    public ImmutableSortedDictionary<string, string> TaggedAddresses { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Whether the node exists only for its instances and checks. It is deleted with the last of them, and never replaces an explicit node.</summary>
    public bool IsImplicit { get; init; }
}
