using System.Text.Json.Serialization;

namespace OrleansStore.Discovery.Model;

/// <summary>A node, an instance or a check. Each is one record of the registry.</summary>
internal abstract record RegistryItem
{
    /// <summary>The revision that created the record. Ignored in a registration.</summary>
    [JsonIgnore]
    public Revision CreateRevision { get; init; }

    /// <summary>The revision that last changed the record. Ignored in a registration.</summary>
    [JsonIgnore]
    public Revision ModifyRevision { get; init; }
}
