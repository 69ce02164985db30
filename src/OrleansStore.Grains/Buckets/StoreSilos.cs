using System.Collections.Immutable;
using Orleans.Metadata;
using OrleansStore.Datacenters.Silos;

namespace OrleansStore.Grains.Buckets;

/// <summary>Lists the live silos of the cluster that run the store. Safe for concurrent use.</summary>
internal sealed class StoreSilos(IClusterMembershipService membership, IClusterManifestProvider manifests, GrainTypeResolver grainTypes)
{
    private readonly GrainType _bucketGrain = grainTypes.GetGrainType(typeof(BucketGrain));

    // Replaced as a whole when the cluster changes.
    private volatile Snapshot? _snapshot;

    /// <summary>The silos. A silo whose manifest has not arrived yet is included, because an upgrade must not overlook one that runs the store.</summary>
    public ImmutableArray<SiloName> Current => Latest.Silos;

    private Snapshot Latest
    {
        get
        {
            var (members, manifest) = (membership.CurrentSnapshot, manifests.Current);
            if (_snapshot is not { } known || known.Members != members.Version || known.Manifest != manifest.Version)
            {
                var silos = members.Members.Values
                    .Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown or SiloStatus.Stopping)
                    .Where(member => !manifest.Silos.TryGetValue(member.SiloAddress, out var hosted) || hosted.Grains.ContainsKey(_bucketGrain))
                    .Select(member => member.SiloAddress).ToArray();
                _snapshot = known = new Snapshot(members.Version, manifest.Version, [.. silos.Select(NameOf)]);
            }

            return known;
        }
    }

    /// <summary>Returns the name of a silo, which is its address. A restarted silo has a different address.</summary>
    public static SiloName NameOf(SiloAddress address) => new(address.ToParsableString());

    private sealed record Snapshot(MembershipVersion Members, MajorMinorVersion Manifest, ImmutableArray<SiloName> Silos);
}
