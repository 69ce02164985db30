using System.Collections.Immutable;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>The links of this process to other datacenters, and the store that these datacenters formed. The links may be shared with other silos.</summary>
internal interface IDatacenterUplink : IMemberDirectory, IAsyncDisposable
{
    /// <summary>The datacenter of this process.</summary>
    StoreSilo Local { get; }

    /// <summary>The topology of the store; before it is formed, the one that the settings propose.</summary>
    Topology Topology { get; }

    /// <summary>Raised after <see cref="Topology"/> has changed. By then the change is durable, and the links know its datacenters.</summary>
    event EventHandler? TopologyChanged;

    /// <summary>Set after the feature level, the topology or the phase of this silo has changed, and after a topology change has ended here.</summary>
    Signal Changed { get; }

    /// <summary>Whether this datacenter knows that it was removed from the store. Once true, it stays true.</summary>
    bool IsRemoved { get; }

    /// <summary>Whether the engine can add a datacenter while it runs.</summary>
    bool CanGrow { get; }

    /// <summary>Lists the reachable datacenters, including this one, with the topology epoch that each has on disk.</summary>
    ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> ListEpochsAsync();

    /// <summary>Makes the datacenters agree on a new topology.</summary>
    /// <param name="apply">
    /// Returns the successor of a topology, or the same topology if the change is already in effect. It may be called again with a later topology. It throws a
    /// <see cref="StoreException"/> to refuse the change.
    /// </param>
    /// <param name="change">
    /// The same change as data, to send to another process that holds the links. Null if this process can compute the next topology itself.
    /// </param>
    /// <param name="cancellationToken">Abandons the change, which may still take effect.</param>
    /// <returns>The topology with the change. A majority of the datacenters that choose the next topology have it.</returns>
    /// <exception cref="StoreException">The change was refused, or this engine cannot change the topology.</exception>
    Task<Topology> ChangeTopologyAsync(Func<Topology, Topology> apply, DatacenterChange? change, CancellationToken cancellationToken);

    /// <summary>The store; <see cref="StoreId.None"/> before there is one.</summary>
    StoreId StoreId { get; }

    /// <summary>Completes when the store is formed and the local storage is set up for it. Fails if the store can never be formed.</summary>
    Task<PeerIdentity> Formed { get; }

    /// <summary>Describes what the cluster bootstrap is waiting for. Empty once the store is formed.</summary>
    string WaitsFor { get; }

    /// <summary>The links.</summary>
    IPeerLinks Links { get; }

    /// <summary>The links while this process holds them; otherwise null.</summary>
    PeerLinks? HeldLinks { get; }

    /// <summary>As <see cref="PeerLinks.TryAcceptBlocks"/>. It is set before <see cref="Start"/>.</summary>
    Func<BlockConnection, bool>? TryAcceptBlocks { get; set; }

    /// <summary>Completes when the uplink is disposed of. Fails if the uplink cannot continue.</summary>
    Task Completion { get; }

    /// <summary>Begins to connect.</summary>
    /// <param name="buckets">The buckets that receive incoming messages.</param>
    void Start(BucketSilo buckets);

    /// <summary>
    /// Whether this datacenter started with empty storage in an existing store, and none of its processes has yet seen all its replicas become voters.
    /// </summary>
    bool IsJoining { get; }

    /// <summary>The progress of the join at the last call of <see cref="TryCompleteJoinAsync"/>.</summary>
    JoinProgress Progress { get; }

    /// <summary>Completes the join if all replicas of the datacenter are voters.</summary>
    /// <param name="own">The buckets of this process.</param>
    /// <param name="areBlocksRestored">Is called once the replicas are voters, and returns whether the blocks of files allow the join to end.</param>
    /// <returns>Whether this call completed the join. If not, call again while <see cref="IsJoining"/> is true.</returns>
    Task<bool> TryCompleteJoinAsync(BucketSilo own, Func<Task<bool>> areBlocksRestored);

    /// <summary>
    /// Records a restore marker after writes, so that other datacenters can distinguish this data from an earlier copy. If another process holds the links, the
    /// request is forwarded to it.
    /// </summary>
    void RequestRestoreMarker();

    /// <summary>
    /// Describes since when the data has been waiting for an upgrade to the release of this process. Null if the upgrade is done or imminent.
    /// </summary>
    string? PendingUpgrade { get; }

    /// <summary>The folders that choose the next topology.</summary>
    ImmutableArray<ReplicaId> Acceptors { get; }

    /// <summary>As <see cref="Service.Requests.VersionRequest"/>.</summary>
    ValueTask<StoreVersion> GetVersionAsync();

    /// <summary>Raises the feature level of the data now, if all datacenters are ready for it.</summary>
    void FinalizeUpgrade();

    /// <summary>Checks whether it is time to raise the feature level of the data. Has no effect if another process holds the links.</summary>
    void CheckUpgrade();

    /// <summary>Reports that the local storage has lost durable data, so the datacenter must join again.</summary>
    void ReportForgotten(StoreException reason);

    /// <summary>Reports that a replica in another datacenter has lost data that it had acknowledged.</summary>
    void ReportForgetful(ReplicaId member);

    /// <summary>Collects the status of the replicas from all processes of the datacenter, as <see cref="IStoreStatusSource.FindReplicasAsync"/>.</summary>
    /// <param name="own">The buckets of this process.</param>
    ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync(BucketSilo own);

    /// <summary>Lists the replicas of all processes of the datacenter, as <see cref="SiloEnvironment.ListReplicasAsync"/>.</summary>
    /// <param name="own">The buckets of this process.</param>
    ValueTask<IEnumerable<SeenReplica>> ListReplicasAsync(BucketSilo own);
}
