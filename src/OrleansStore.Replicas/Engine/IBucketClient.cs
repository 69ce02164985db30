using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Paging;

namespace OrleansStore.Service.Engine;

/// <summary>The engine port for calling the replica of a bucket in any datacenter. The local replica is activated on first use.</summary>
/// <remarks>Safe for concurrent use.</remarks>
public interface IBucketClient
{
    /// <summary>The datacenter of this process.</summary>
    DatacenterId Local { get; }

    /// <summary>The datacenter of this process, if <see cref="Local"/> is one of several silos.</summary>
    internal DatacenterId Home => Local;

    /// <summary>The engine's monotonic clock, which request deadlines refer to.</summary>
    MonotonicTime Now { get; }

    /// <summary>The wall clock.</summary>
    WallTime Wall { get; }

    /// <summary>Whether <see cref="Wall"/> differs from the clocks of most peers that have been measured.</summary>
    internal bool IsClockOff => false;

    /// <inheritdoc cref="IMemberDirectory.FeatureFloor"/>
    internal ushort FeatureFloor => FeatureLevels.Supported;

    /// <summary>The longest time by which a call outlasts the deadline of its request; null if the engine states no bound.</summary>
    internal TimeSpan? MaxCallOverrun => null;

    /// <summary>The longest recent round trip to another silo.</summary>
    internal TimeSpan RoundTrip => TimeSpan.Zero;

    /// <summary>The round trip to the farthest silo without queueing; zero if none is distant.</summary>
    internal TimeSpan Distance => TimeSpan.Zero;

    /// <summary>The other silos that are certainly not distant.</summary>
    internal IReadOnlyList<SiloId> NearSilos => [];

    /// <summary>Whether a silo is so far away that saving a round trip to it is worth extra messages.</summary>
    internal bool IsDistant(SiloId silo) => false;

    /// <summary>Whether a datacenter can be reached directly now; true for the local one.</summary>
    bool IsReachable(DatacenterId datacenter);

    /// <summary>
    /// Whether a datacenter has free capacity for writes, as far as is known. Replicas without capacity leave leadership to those that have it.
    /// </summary>
    bool HasRoom(DatacenterId datacenter) => true;

    /// <summary>Whether a silo has no fault that speaks against its leadership.</summary>
    internal bool IsFitToLead(SiloId silo) => HasRoom(silo);

    /// <summary>Whether the replicas of a silo probably lag, because of its disk or its links.</summary>
    internal bool Lags(SiloId silo) => false;

    /// <summary>The source of change events for watches; null if the engine has none.</summary>
    IChangeSource? Changes => null;

    /// <summary>Limits the watches and the waiting lock requests; null if the engine does not.</summary>
    internal WaitLedger? Waits => null;

    /// <summary>The shares of this silo's memory.</summary>
    internal MemoryPlan Memory => new(long.MaxValue);

    /// <summary>Reads pages from whole silos; null if each bucket must be read by itself.</summary>
    internal ISiloScans? Scans => null;

    /// <summary>Registers the carrier that delivers outbox messages from the buckets of this process to other buckets.</summary>
    void UseCarrier(IErrandCarrier carrier)
    {
    }

    /// <summary>Counts a caller's request that needs a leader, so that the leaders can follow the callers.</summary>
    internal void CountLoad(KeyspaceId keyspace)
    {
    }

    /// <summary>Returns the administration operations for this datacenter's replica of a bucket.</summary>
    /// <exception cref="StoreException">The bucket does not exist, or has no replica in this datacenter.</exception>
    internal IBucketAdministration AdministrationOf(BucketId bucket) =>
        throw new StoreException(ErrorCode.Unavailable, "This engine does not support the administration of buckets.");

    /// <summary>Passes a request to a replica, at most once.</summary>
    /// <remarks>
    /// At the request's deadline the replica gives up and sends a refusal. Without that refusal, a write that was never proposed counts as
    /// <see cref="CallStatus.Lost"/>, so the caller should cancel the token only a little after the deadline. The call itself ends soon after the deadline. It
    /// throws only on cancellation; every other failure is reported in the result.
    /// </remarks>
    /// <param name="datacenter">The datacenter of the replica.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="request">The request.</param>
    /// <param name="context">The caller.</param>
    /// <param name="cancellationToken">Cancels the wait with <see cref="OperationCanceledException"/>. The request itself continues.</param>
    ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Passes a request to a replica through a third datacenter, which forwards it directly and never to a fourth. Use it if the local link to the leader is
    /// broken but other datacenters can reach the leader.
    /// </summary>
    /// <remarks>Behaves like <see cref="CallAsync"/>, and also returns <see cref="CallStatus.NotSent"/> if the relay cannot reach the replica.</remarks>
    /// <param name="relay">The datacenter in between: neither <see cref="Local"/> nor <paramref name="datacenter"/>.</param>
    /// <param name="datacenter">The datacenter of the replica.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="request">The request.</param>
    /// <param name="context">The caller.</param>
    /// <param name="cancellationToken">Cancels the wait with <see cref="OperationCanceledException"/>. The request itself continues.</param>
    ValueTask<CallResult> RelayAsync(
        DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken);
}
