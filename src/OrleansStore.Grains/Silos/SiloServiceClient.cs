using Orleans.Runtime.Services;
using OrleansStore.Datacenters.Silos;

namespace OrleansStore.Grains.Silos;

/// <summary>Finds the <see cref="SiloService"/> of a silo.</summary>
internal sealed class SiloServiceClient(IServiceProvider services) : GrainServiceClient<ISiloPost>(services)
{
    /// <summary>Returns a reference to a silo's service, whether or not the silo is still running.</summary>
    public ISiloPost Of(SiloName silo) => GetGrainService(SiloAddress.FromParsableString(silo.Text));
}
