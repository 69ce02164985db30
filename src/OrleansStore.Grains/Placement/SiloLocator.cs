using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansStore.Placement;

namespace OrleansStore.Grains.Placement;

/// <summary>Maps the silos of the topology to grain keys and to the members of the Orleans cluster. Safe for concurrent use.</summary>
/// <remarks>The key of a replica's grain is its bucket, extended by the name of its silo. The founding silo and a shared database use no extension.</remarks>
internal sealed class SiloLocator(string datacenter, bool isShared, StoreTopologyHint hint, IClusterMembershipService membership, ISiloMetadataCache? metadata)
{
    /// <summary>The entry of Orleans' silo metadata that has the name of a silo, or its gateway if it had no name when it started.</summary>
    public const string MetadataKey = "orleansstore.silo";

    /// <summary>Whether the silos share a database, so that any of them can run any bucket.</summary>
    public bool IsShared => isShared;

    /// <summary>The name of this silo; null until its seed has chosen one.</summary>
    public string? LocalName { get; set; }

    /// <summary>Returns the grain of a bucket in a silo, by default in this one.</summary>
    public T GrainOf<T>(IGrainFactory grains, BucketId bucket, string? silo = null)
        where T : IGrainWithIntegerKey => (silo ?? LocalName) is { } name && name != datacenter
        ? (T)grains.GetGrain(typeof(T), (long)bucket.Packed, name)
        : grains.GetGrain<T>((long)bucket.Packed);

    public bool IsLocal(GrainId grain) => SiloOf(grain) == LocalName;

    /// <summary>Returns the member that the key of a grain names, or null if it is not known.</summary>
    public SiloAddress? Find(GrainId grain) => hint.Topology?.FindSilo(SiloOf(grain)) is { } silo ? Find(silo) : null;

    /// <summary>Returns the active member that runs a silo. Null if there is none, or if its previous process has not been declared dead yet.</summary>
    public SiloAddress? Find(StoreSilo silo)
    {
        SiloAddress? found = null;
        foreach (var (address, member) in membership.CurrentSnapshot.Members)
        {
            if (member.Status == SiloStatus.Active && metadata?.GetSiloMetadata(address).Metadata.GetValueOrDefault(MetadataKey) is { } label
                && (label == silo.Name || label == silo.Address))
            {
                if (found is not null)
                {
                    return null;
                }

                found = address;
            }
        }

        return found;
    }

    private string SiloOf(GrainId grain) => grain.TryGetIntegerKey(out _, out var silo) && silo is not null ? silo : datacenter;
}
