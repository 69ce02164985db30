using System.Diagnostics.CodeAnalysis;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;

namespace OrleansStore.Grains.Placement;

/// <summary>The directory of grains whose key names their silo. It stores nothing, so every lookup falls through to placement.</summary>
/// <remarks>
/// Orleans' own directory is spread over the silos, so a frozen silo would block activations on the healthy ones. The lock on the data folder already ensures
/// one writer for each replica.
/// </remarks>
internal sealed class KeyedGrainDirectory(GrainType[] types) : IGrainDirectory, IGrainDirectoryResolver
{
    public bool TryResolveGrainDirectory(GrainType grainType, GrainProperties? properties, [NotNullWhen(true)] out IGrainDirectory? grainDirectory)
    {
        grainDirectory = types.Contains(grainType) ? this : null;
        return grainDirectory is not null;
    }

    public Task<GrainAddress?> Register(GrainAddress address) => Task.FromResult<GrainAddress?>(address);

    public Task<GrainAddress?> Lookup(GrainId grainId) => Task.FromResult<GrainAddress?>(null);

    public Task Unregister(GrainAddress address) => Task.CompletedTask;

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;
}
