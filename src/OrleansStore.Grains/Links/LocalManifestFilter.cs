using System.Collections.Immutable;
using Orleans.Metadata;

namespace OrleansStore.Grains.Links;

/// <summary>Answers a cluster client's request for the remote cluster's manifest with the manifest of this silo.</summary>
/// <remarks>
/// A client addresses that request to the endpoint that it has dialled. A gateway that knows itself by another endpoint takes it for a request to another
/// silo, so a client behind NAT, a load balancer or a tunnel would never start. Grain calls do not depend on the endpoint. The links call only the gateway
/// grain, which has the same grain type in every release, so the local manifest describes it as well as the remote one.
/// </remarks>
internal sealed class LocalManifestFilter(GrainManifest manifest) : IOutgoingGrainCallFilter
{
    private readonly ClusterManifestUpdate _update = new(
        new MajorMinorVersion(1, 0), ImmutableDictionary<SiloAddress, GrainManifest>.Empty.Add(SiloAddress.Zero, manifest), includesAllActiveServers: true);

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (context.InterfaceMethod.ReturnType != typeof(ValueTask<ClusterManifestUpdate>))
        {
            return context.Invoke();
        }

        context.Result = _update;
        return Task.CompletedTask;
    }
}
