using System.Collections.Immutable;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Opens connections for blocks to the other silos of a datacenter. The engine implements this interface. Safe for concurrent use.</summary>
internal interface ISiloDialer
{
    /// <summary>The other silos that run the store.</summary>
    ImmutableArray<SiloName> Others { get; }

    /// <summary>Returns an open connection, which the caller owns.</summary>
    /// <exception cref="IOException">The silo did not accept it.</exception>
    Task<IPeerConnection> DialAsync(SiloName silo, CancellationToken cancellationToken);
}
