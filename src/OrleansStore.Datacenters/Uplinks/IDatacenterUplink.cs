using OrleansStore.Datacenters.Identity;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>The links of this process to other datacenters, own or shared with other silos, and the store that they formed.</summary>
internal interface IDatacenterUplink : IMemberDirectory, IAsyncDisposable
{
    /// <summary>The datacenter of this process.</summary>
    Datacenter Local { get; }

    /// <summary>The topology of the store; before it is formed, the one that the settings propose.</summary>
    Topology Topology { get; }

    /// <summary>Raised after <see cref="Topology"/> has changed; the change is durable, and the links know its datacenters.</summary>
    event EventHandler? TopologyChanged;

    /// <summary>Whether this datacenter knows that it was removed from the store. Once true, it stays true.</summary>
    bool IsRemoved { get; }

    /// <summary>Whether the engine can take in another datacenter while it runs.</summary>
    bool CanGrow { get; }

    /// <summary>The datacenters that can be reached, this one included, and the topology that each has on its disk.</summary>
    ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> ListEpochsAsync();

    /// <summary>Has the datacenters agree on another topology.</summary>
    /// <param name="apply">Gives the topology that is to follow another one; that one itself where it is as wished. It may be asked again, of a later one, and throws a <see cref="StoreException"/> where the wish cannot be
    /// granted.</param>
    /// <param name="change">The same in words, for another process that holds the links; null where this process can work the next topology out itself.</param>
    /// <param name="cancellationToken">Gives the wish up; it may come true all the same.</param>
    /// <returns>The topology that is as wished; a majority of those that choose the next one have it.</returns>
    /// <exception cref="StoreException">It was not granted, or this engine cannot change it.</exception>
    Task<Topology> ChangeTopologyAsync(Func<Topology, Topology> apply, DatacenterChange? change, CancellationToken cancellationToken);

    /// <summary>The store; <see cref="StoreId.None"/> before there is one.</summary>
    StoreId StoreId { get; }

    /// <summary>Completes when there is a store and the home is set up for it. Fails where there never will be one.</summary>
    Task<PeerIdentity> Formed { get; }

    /// <summary>What the formation waits for, in words; empty once there is a store.</summary>
    string WaitsFor { get; }

    /// <summary>The links.</summary>
    IPeerLinks Links { get; }

    /// <summary>Completes when the uplink was disposed of; fails where it cannot go on.</summary>
    Task Completion { get; }

    /// <summary>Begins to connect.</summary>
    /// <param name="buckets">Take what arrives.</param>
    void Start(BucketSilo buckets);

    /// <summary>Whether the home was empty when the others had a store, and no process of this datacenter has found all its replicas to vote yet.</summary>
    bool IsJoining { get; }

    /// <summary>How far the joining is, as of the last call of <see cref="TryCompleteJoinAsync"/>.</summary>
    JoinProgress Progress { get; }

    /// <summary>Ends the joining, once all replicas of the datacenter vote.</summary>
    /// <param name="own">The buckets of this process.</param>
    /// <returns>Whether this call ended it; else ask again while <see cref="IsJoining"/>.</returns>
    Task<bool> TryCompleteJoinAsync(BucketSilo own);

    /// <summary>Notes that there were writes, so that the others can tell these data from an earlier copy of them. Where another process holds the links it is told.</summary>
    void Mark();

    /// <summary>Since when the data are to follow the release of this process, in words; null where they have, or are about to.</summary>
    string? PendingUpgrade { get; }

    /// <summary>As <see cref="IStoreService.GetVersionAsync"/>.</summary>
    ValueTask<StoreVersion> GetVersionAsync();

    /// <summary>Has the feature level of the data rise now, if all datacenters are ready for it.</summary>
    void RaiseFloors();

    /// <summary>Looks whether it is time for the feature level of the data to rise. Without effect where another process holds the links.</summary>
    void CheckFloors();

    /// <summary>Tells that the home lacks what was durable in it: the datacenter has to join anew.</summary>
    void ReportForgotten(StoreException reason);

    /// <summary>Tells that a replica of another datacenter lacks what it had acknowledged.</summary>
    void ReportForgetful(ReplicaId member);

    /// <summary>Finds out what the processes of the datacenter know of its replicas, as <see cref="IStoreStatusSource.FindReplicasAsync"/>.</summary>
    /// <param name="own">The buckets of this process.</param>
    ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync(BucketSilo own);

    /// <summary>The same as a list, as <see cref="SiloEnvironment.ListReplicasAsync"/>.</summary>
    /// <param name="own">The buckets of this process.</param>
    ValueTask<IEnumerable<SeenReplica>> ListReplicasAsync(BucketSilo own);
}
