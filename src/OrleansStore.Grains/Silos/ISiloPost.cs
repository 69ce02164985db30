using Orleans.Concurrency;
using Orleans.Services;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Clustering;

namespace OrleansStore.Grains.Silos;

/// <summary>
/// The grain service for messages between the silos of a cluster. Each silo has one, which is addressed directly and not through the grain directory.
/// </summary>
/// <remarks>Orleans derives the address of the service from the full name of this interface, so it must not be renamed or moved.</remarks>
internal interface ISiloPost : IGrainService
{
    /// <summary>Receives a batch from another silo's switch. The batch is opaque and has its own versioning.</summary>
    /// <param name="from">The sender, as the parsable string of its <see cref="SiloAddress"/>.</param>
    /// <param name="batch">The bytes, which must not be modified.</param>
    /// <returns>
    /// The buckets that are not on this silo, as <see cref="BucketId.Packed"/>. Null if this silo's store has not started, in which case the batch was dropped.
    /// </returns>
    [ResponseTimeout("00:00:02")]
    ValueTask<ulong[]?> DeliverAsync(string from, [Immutable] byte[] batch);

    /// <summary>
    /// Returns this silo's view of its datacenter's replicas, encoded by <see cref="OrleansStore.Datacenters.Silos.ReplicaReport"/>, or null if its store has
    /// not started.
    /// </summary>
    [ResponseTimeout("00:00:01")]
    ValueTask<byte[]?> ReportAsync();

    /// <summary>
    /// Changes the topology if this silo holds the links. The parameters are those of <see cref="OrleansStore.Service.Status.DatacenterChange"/>.
    /// </summary>
    /// <returns>The topology, or the code and message of a refusal and whether it is transient.</returns>
    [ResponseTimeout("00:00:20")]
    ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)> ChangeDatacenterAsync(
        int kind, string name, string? address, string? insteadOf, int weight, string? region);

    /// <summary>
    /// As <see cref="OrleansStore.Datacenters.Silos.ISiloCluster.ProposeTopologyAsync"/>, with the answer of <see cref="ChangeDatacenterAsync"/>.
    /// </summary>
    [ResponseTimeout("00:00:20")]
    ValueTask<(byte[]? Topology, int Code, string Message, bool IsTransient)> ProposeTopologyAsync([Immutable] byte[] topology);

    /// <summary>Handles an <see cref="IPeerGatewayGrain.OpenAsync"/> call that was forwarded by a silo that does not hold the links.</summary>
    [ResponseTimeout("00:00:01")]
    ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk);

    /// <summary>As <see cref="IPeerGatewayGrain.OpenBlocksAsync"/>.</summary>
    [ResponseTimeout("00:00:03")]
    ValueTask<bool> OpenBlocksAsync(StreamId stream, string from, string to);

    /// <summary>As <see cref="IPeerGatewayGrain.SendAsync"/>.</summary>
    [ResponseTimeout("00:00:05")]
    ValueTask<bool> SendAsync([Immutable] StreamBatch batch);

    /// <summary>As <see cref="IPeerGatewayGrain.AbortAsync"/>.</summary>
    [OneWay]
    ValueTask AbortAsync(StreamId stream, string from);

    /// <summary>Merges a sibling's copy of the membership table into that of this silo.</summary>
    [ResponseTimeout("00:00:05")]
    Task MergeMembershipAsync(MembershipCopy copy);
}
