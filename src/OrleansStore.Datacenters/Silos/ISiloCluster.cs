using System.Collections.Immutable;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Silos;

/// <summary>The silos of one datacenter that share its database. The engine implements this interface. Safe for concurrent use.</summary>
public interface ISiloCluster
{
    /// <summary>This silo.</summary>
    SiloName Self { get; }

    /// <summary>The silos that are believed to be running, including this one, in any order.</summary>
    ImmutableArray<SiloName> Members { get; }

    /// <summary>Whether a bucket's actor is active in this silo.</summary>
    bool IsHere(BucketId bucket);

    /// <summary>Ensures that a bucket's actor is active somewhere in the datacenter.</summary>
    /// <returns>The silo that hosts the actor, or null if it cannot be determined now.</returns>
    /// <exception cref="Exception">This method does not throw.</exception>
    ValueTask<SiloName?> LocateAsync(BucketId bucket);

    /// <summary>Delivers a batch to <see cref="SiloSwitch.Receive"/> on another silo, at most once.</summary>
    /// <param name="to">The target silo, which must not be this one.</param>
    /// <param name="batch">Belongs to the callee until the call ends.</param>
    /// <returns>The result from that silo.</returns>
    /// <exception cref="IOException">The batch may not have arrived.</exception>
    ValueTask<ImmutableArray<BucketId>> DeliverAsync(SiloName to, ReadOnlyMemory<byte> batch);

    /// <summary>Requests the <see cref="ReplicaReport"/> of another silo. Waits for at most one second.</summary>
    /// <param name="silo">The target silo, which must not be this one.</param>
    /// <exception cref="IOException">The silo did not respond.</exception>
    ValueTask<ReadOnlyMemory<byte>> AskAsync(SiloName silo);

    /// <summary>Forwards a topology change to the silo that holds the links.</summary>
    /// <param name="silo">The target silo, which must not be this one.</param>
    /// <param name="change">The requested change to a datacenter.</param>
    /// <returns>The topology with the change applied, encoded by <see cref="Placement.Topology.Encode"/>.</returns>
    /// <exception cref="StoreException">The change was refused, or the silo did not respond.</exception>
    ValueTask<ReadOnlyMemory<byte>> ChangeDatacenterAsync(SiloName silo, DatacenterChange change) =>
        throw new StoreException(ErrorCode.BadRequest, "This engine cannot change the topology from a datacenter that has several silos.");

    /// <summary>Asks the silo that holds the links to propose a topology, provided that it is the successor of the current one.</summary>
    /// <param name="silo">The target silo, which must not be this one.</param>
    /// <param name="topology">The topology, encoded by <see cref="Placement.Topology.Encode"/>.</param>
    /// <returns>The topology in force afterwards, in the same form.</returns>
    /// <exception cref="StoreException">The proposal was refused, or the silo did not respond.</exception>
    ValueTask<ReadOnlyMemory<byte>> ProposeTopologyAsync(SiloName silo, byte[] topology) =>
        throw new StoreException(ErrorCode.Unavailable, $"Silo {silo} holds the links. Send the request to it or to another datacenter.", isTransient: true);
}
