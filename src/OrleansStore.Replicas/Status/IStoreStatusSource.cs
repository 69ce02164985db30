using System.Collections.Immutable;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Status;

/// <summary>The engine port for the status and administration of this datacenter.</summary>
/// <remarks>No member wakes a bucket. Safe for concurrent use.</remarks>
public interface IStoreStatusSource
{
    /// <summary>The store; <see cref="StoreId.None"/> before it is formed.</summary>
    StoreId StoreId { get; }

    /// <summary>Why this datacenter cannot serve yet; null once it can.</summary>
    string? NotReadyReason { get; }

    /// <summary>Whether this datacenter should receive requests, with all reasons and warnings.</summary>
    Readiness Readiness => Readiness.Of(NotReadyReason);

    /// <summary>
    /// Describes the resource that this datacenter lacks for writes, such as disk space; null if there is none. The datacenter still serves requests.
    /// </summary>
    string? Shortage => null;

    /// <summary>Whether this process has begun to save memory.</summary>
    internal bool IsMemoryShort => false;

    /// <summary>The message with which requests are refused because this datacenter was removed from the store; null while it is a member.</summary>
    string? Removal => null;

    /// <summary>The background work of this silo; null if the source is not a datacenter.</summary>
    internal Supervisor? Supervisor => null;

    /// <summary>The encryption at rest of this datacenter.</summary>
    internal IEncryptionControl Encryption => throw new StoreException(ErrorCode.Unavailable, "This engine has no encryption at rest.");

    /// <summary>Marks and opens the keyspaces of a restore.</summary>
    internal IRestoreControl Restores => throw new StoreException(ErrorCode.Unavailable, "This engine cannot restore backups.");

    /// <summary>The silos of all datacenters.</summary>
    internal ISiloControl Silos => throw new StoreException(ErrorCode.Unavailable, "This engine does not report its silos.");

    /// <summary>The splits of keyspaces; null if the source is not a datacenter.</summary>
    internal ISplitControl? Splits => null;

    /// <summary>The links to the other datacenters, ordered by datacenter.</summary>
    ImmutableArray<LinkStatus> Links();

    /// <summary>
    /// Collects the status of this datacenter's replicas, including hibernating ones. Other processes of the datacenter are queried with a timeout.
    /// </summary>
    /// <returns>A lookup by bucket. It returns null if the datacenter has no replica of the bucket, or the process that may host it does not respond.</returns>
    ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync();

    /// <summary>Describes the releases that run the store, and the feature level of its data.</summary>
    ValueTask<StoreVersion> GetVersionAsync() => throw new StoreException(ErrorCode.Unavailable, "This engine does not report its version.");

    /// <summary>Raises the feature level of the data now.</summary>
    ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken) => GetVersionAsync();

    /// <summary>Describes the datacenters, and the progress of their last change.</summary>
    ValueTask<TopologyStatus> GetTopologyAsync() => throw new StoreException(ErrorCode.Unavailable, "This engine does not report its topology.");

    /// <summary>Adds, changes, drains or removes a datacenter.</summary>
    ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken) => GetTopologyAsync();

    /// <summary>Queries the datacenters for the latest topology epoch. It covers every topology change that was acknowledged before the call.</summary>
    /// <exception cref="StoreException">Too few have answered to know; transient.</exception>
    ValueTask<Epoch> FindLatestEpochAsync() => new(Epoch.None);

    /// <summary>Creates a keyspace, or changes its policy.</summary>
    ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This engine has no keyspaces.");

    /// <summary>Deletes a keyspace.</summary>
    ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This engine has no keyspaces.");

    /// <summary>Deletes a keyspace. Its object lock is checked in the topology that the deletion replaces.</summary>
    internal ValueTask DeleteKeyspaceAsync(string name, bool destroysLockedFiles, CancellationToken cancellationToken) =>
        DeleteKeyspaceAsync(name, cancellationToken);

    /// <summary>Finds out whether this datacenter may be stopped now.</summary>
    ValueTask<StopAdvice> AdviseStopAsync() => new(StopAdvice.Unknown("This engine gives no stop advice."));

    /// <summary>Marks this datacenter as about to stop, so that no other is advised that it may stop too.</summary>
    void PrepareToStop()
    {
        // Without a report no other datacenter counts on this one.
    }
}
