using System.Collections.Immutable;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Silos;

/// <summary>The silos of one datacenter that share its database: a port of the engine. Safe for concurrent use.</summary>
public interface ISiloCluster
{
    /// <summary>This silo.</summary>
    SiloName Self { get; }

    /// <summary>The silos that are thought to run, this one included; in any order.</summary>
    ImmutableArray<SiloName> Members { get; }

    /// <summary>Whether a bucket's actor is active in this silo.</summary>
    bool IsHere(BucketId bucket);

    /// <summary>Sees to it that a bucket's actor is active somewhere in the datacenter.</summary>
    /// <returns>Where; null if that cannot be told now.</returns>
    /// <exception cref="Exception">None.</exception>
    ValueTask<SiloName?> LocateAsync(BucketId bucket);

    /// <summary>Hands a batch to <see cref="SiloSwitch.Receive"/> of another silo, once or not at all.</summary>
    /// <param name="to">Not this silo.</param>
    /// <param name="batch">Belongs to the callee until the call ends.</param>
    /// <returns>What that silo returned.</returns>
    /// <exception cref="IOException">It may not have arrived.</exception>
    ValueTask<ImmutableArray<BucketId>> DeliverAsync(SiloName to, ReadOnlyMemory<byte> batch);

    /// <summary>Asks another silo for its <see cref="ReplicaReport"/>. Waits a second at most.</summary>
    /// <param name="silo">Not this silo.</param>
    /// <exception cref="IOException">It did not answer.</exception>
    ValueTask<ReadOnlyMemory<byte>> AskAsync(SiloName silo);

    /// <summary>Has another silo, which holds the links, change the topology.</summary>
    /// <param name="silo">Not this silo.</param>
    /// <param name="change">What is to become of a datacenter.</param>
    /// <returns>The topology that is as wished, as <see cref="Placement.Topology.Encode"/> writes it.</returns>
    /// <exception cref="StoreException">It was refused, or that silo did not answer.</exception>
    ValueTask<ReadOnlyMemory<byte>> ChangeDatacenterAsync(SiloName silo, DatacenterChange change) =>
        throw new StoreException(ErrorCode.BadRequest, "Datacenters of several silos cannot be added, drained or removed on this engine.");

    /// <summary>Has another silo, which holds the links, propose a topology if that follows the present one.</summary>
    /// <param name="silo">Not this silo.</param>
    /// <param name="topology">As <see cref="Placement.Topology.Encode"/> writes it.</param>
    /// <returns>The topology in force afterwards, in the same form.</returns>
    /// <exception cref="StoreException">It was refused, or that silo did not answer.</exception>
    ValueTask<ReadOnlyMemory<byte>> ProposeTopologyAsync(SiloName silo, byte[] topology) =>
        throw new StoreException(ErrorCode.Unavailable, $"Silo {silo} holds the links: ask that one, or another datacenter.", isTransient: true);
}
