using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;

namespace OrleansStore.Service;

/// <summary>The store as one datacenter serves it. Any datacenter serves any key.</summary>
/// <remarks>
/// Expected outcomes are returned in the result. A method throws <see cref="StoreException"/> with <see cref="ErrorCode.CrossBucket"/> if a single-bucket
/// operation has keys of several buckets, and with <see cref="ErrorCode.Forbidden"/> if the principal is not authorized. For access control, a principal
/// that the store did not authenticate is anonymous. A method throws <see cref="OperationCanceledException"/> if the caller stops waiting; a write in flight
/// may still be applied. Methods without a principal act for the host process and are not authorized. Safe for concurrent use.
/// </remarks>
public interface IStoreService
{
    /// <summary>The name of the datacenter that answers.</summary>
    string Datacenter { get; }

    /// <summary>The reason why the store cannot serve requests; null if it can. Wakes no bucket.</summary>
    string? NotReadyReason { get; }

    /// <summary>Whether this datacenter should receive requests, with all reasons and warnings. Wakes no bucket.</summary>
    Readiness Readiness => Readiness.Of(NotReadyReason);

    /// <summary>
    /// Describes the resource that this datacenter lacks for writes, such as disk space; null if there is none. The datacenter still serves requests. Wakes no
    /// bucket.
    /// </summary>
    string? Shortage => null;

    /// <summary>Performs a transaction. If it is applied, it is durable on a majority of the voters of each bucket.</summary>
    /// <remarks>The answer has no revision if the transaction changes several buckets, because each bucket counts its own.</remarks>
    /// <param name="transaction">The transaction.</param>
    /// <param name="callersId">The caller's id for the request, which must be the same for all attempts. Pass the default value to have an id assigned.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the write.</param>
    ValueTask<StoreReply<WriteResult>> WriteAsync(
        Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Reads one record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">Linearizable, or from the local replica as it is.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<StoreReply<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Reads a page of records in key order over all buckets. Each bucket is read linearizably, but the page is not a snapshot of all buckets.
    /// </summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes or counts the records with a key prefix, for at most half of the caller's timeout. The result has the count and the position to continue from.
    /// </summary>
    /// <param name="request">The prefix and the conditions.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting, and the commands that have not been sent yet.</param>
    ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion request, RequestContext context, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store does not support deletion by prefix.");

    /// <summary>Keeps many leases alive, with one request to each bucket that owns any of them.</summary>
    /// <param name="leases">At most <see cref="StoreLimits.MaxKeptLeases"/> leases.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>
    /// The renewed time to live of each lease, counted from before the call. It is zero if the lease has ended, and null if its bucket did not respond.
    /// </returns>
    async ValueTask<ImmutableArray<TimeSpan?>> KeepLeasesAsync(ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        var times = ImmutableArray.CreateBuilder<TimeSpan?>(leases.Length);
        foreach (var lease in leases)
        {
            var kept = (await ReadAsync(lease.KeepAliveKey, ReadConsistency.Linearizable, context, cancellationToken)).Result;
            times.Add(kept.Record is { } record ? LeaseState.TimeToLiveOf(record.Value.Span) : kept.Status == ReadStatus.NotFound ? TimeSpan.Zero : null);
        }

        return times.MoveToImmutable();
    }

    /// <summary>Determines the outcome of a write. Once returned, the outcome cannot change (invariant "unknown is not failed").</summary>
    /// <param name="key">A key of the write.</param>
    /// <param name="requestId">The id that its answer, or the error, named.</param>
    /// <param name="firstSent">
    /// The time of the first attempt of a write with a caller-supplied id; null if it is unknown. Without it, an id that the bucket does not remember yields
    /// <see cref="OutcomeStatus.Expired"/> once the bucket has forgotten any id. Session ids do not need it.
    /// </param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken);

    /// <summary>
    /// Watches a key, or a range over all buckets. Changes are read from the history of nearby replicas, so watches add no load to the leaders.
    /// </summary>
    /// <remarks>
    /// <para>The first event is <see cref="WatchEventKind.Open"/>. Every change that is acknowledged after it, through any datacenter, is delivered. The
    /// changes of a bucket arrive in order and exactly once, with one event for each revision. A watch never misses changes silently: it ends with
    /// <see cref="WatchEventKind.Compacted"/> or <see cref="WatchEventKind.Unavailable"/> instead. It can resume from any token through any datacenter.</para>
    /// <para>A token from before a restore, or from a deleted keyspace, gets <see cref="WatchEventKind.Compacted"/>. If the keyspace is deleted during the
    /// watch, the enumeration throws <see cref="StoreException"/> with <see cref="ErrorCode.KeyspaceNotFound"/>.</para>
    /// <para>Before the first event, the enumeration can throw <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> if the token is invalid or
    /// belongs to another store or watch, with <see cref="ErrorCode.Throttled"/> if there are too many watches, and with <see cref="ErrorCode.Unavailable"/> if
    /// this datacenter cannot prove now that it is up to date.</para>
    /// </remarks>
    /// <param name="request">The keys to watch, and the options.</param>
    /// <param name="principal">The caller.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store does not support watches.");

    /// <summary>
    /// Returns the status of the store as this datacenter sees it. Wakes no bucket, and waits only briefly for the other processes of the datacenter.
    /// </summary>
    ValueTask<StoreStatus> GetStatusAsync();

    /// <summary>Returns the running releases, the feature level of the data, and whether a rollback is possible. Wakes no bucket.</summary>
    ValueTask<StoreVersion> GetVersionAsync() => throw new StoreException(ErrorCode.Unavailable, "This store does not report its version.");

    /// <summary>
    /// Upgrades the data to the newest feature level now. The previous release can no longer open it afterwards. Does nothing if the data is already upgraded.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait. The upgrade may still take effect.</param>
    /// <returns>The resulting version status.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>: a datacenter runs an older release, or is not there; nothing changed.</exception>
    ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken) => GetVersionAsync();

    /// <summary>Returns the client addresses that the datacenters have announced, read from the nearest replica.</summary>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: no replica that knows could be reached in time.</exception>
    ValueTask<StoreEndpoints> GetEndpointsAsync(RequestContext context, CancellationToken cancellationToken) =>
        new(new StoreEndpoints(StoreId.None, Datacenter, []));

    /// <summary>Publishes the client address of this datacenter. Does nothing if the store already has it.</summary>
    /// <param name="address">Scheme, host and port.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>False if the address could not be stored now.</returns>
    ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken) => new(true);

    /// <summary>Returns the target datacenters of the store and the progress of bucket moves. Wakes no bucket.</summary>
    ValueTask<TopologyStatus> GetTopologyAsync() => throw new StoreException(ErrorCode.Unavailable, "This store does not report its topology.");

    /// <summary>
    /// Adds, drains or removes a datacenter. The buckets move in the background; query the topology for their progress. Repeating a change has no effect.
    /// </summary>
    /// <param name="change">The datacenter and the change to make.</param>
    /// <param name="cancellationToken">Ends the waiting; the change may take effect all the same.</param>
    /// <returns>The new topology, which is durable on a majority. For a dry run, the topology that would result.</returns>
    /// <exception cref="StoreException">
    /// Nothing was changed with <see cref="ErrorCode.BadRequest"/> (the change is invalid), <see cref="ErrorCode.Unsafe"/> (required replicas would be lost) or
    /// <see cref="ErrorCode.NotUpgraded"/> (a datacenter runs an older release). <see cref="ErrorCode.OutcomeUnknown"/> means that too few datacenters
    /// responded.
    /// </exception>
    ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken) => GetTopologyAsync();

    /// <summary>Opens a keyspace. Requests through the returned service go to that keyspace. Store-wide operations behave the same in every keyspace.</summary>
    /// <param name="name">The name of the keyspace; <c>default</c> names the default keyspace.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>A lightweight service that is valid until the keyspace is deleted. Do not dispose of it.</returns>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.KeyspaceNotFound"/>: no datacenter knows it; <see cref="ErrorCode.KeyspaceDeleting"/>; or <see cref="ErrorCode.Unavailable"/>: too
    /// few have answered to know.
    /// </exception>
    ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.KeyspaceNotFound, "This store has only the default keyspace.");

    /// <summary>Lists all keyspaces: the default one first, then the others from oldest to newest.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: too few datacenters have answered to know all.</exception>
    ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(CancellationToken cancellationToken) => new([]);

    /// <summary>Creates or changes a keyspace. Does nothing if it already matches the specification.</summary>
    /// <param name="wish">The specification of the keyspace.</param>
    /// <param name="cancellationToken">Ends the waiting; the change may take effect all the same.</param>
    /// <returns>The keyspace; every datacenter finds it from now on.</returns>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.BadRequest"/>; <see cref="ErrorCode.KeyspaceDiffers"/>: it has another number of buckets; <see cref="ErrorCode.KeyspaceDeleting"/>;
    /// <see cref="ErrorCode.PreconditionFailed"/>; <see cref="ErrorCode.NotUpgraded"/>. Nothing changed. <see cref="ErrorCode.OutcomeUnknown"/>: too few
    /// datacenters have answered.
    /// </exception>
    ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store has only the default keyspace.");

    /// <summary>
    /// Permanently deletes a keyspace and all its data. When the call returns, no datacenter serves the keyspace, and its name can be reused.
    /// </summary>
    /// <param name="name">Its name.</param>
    /// <param name="cancellationToken">Ends the waiting; it may be deleted all the same.</param>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.KeyspaceNotFound"/>; <see cref="ErrorCode.BadRequest"/>: the default keyspace cannot be deleted;
    /// <see cref="ErrorCode.OutcomeUnknown"/>: the keyspace is closed or closing, but too few datacenters responded, so repeat the call.
    /// </exception>
    ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.KeyspaceNotFound, "This store has only the default keyspace.");

    /// <summary>
    /// Deletes a keyspace without contacting its buckets, which may be lost. A transaction in flight between it and other keyspaces may be applied only in
    /// part.
    /// </summary>
    /// <inheritdoc cref="DeleteKeyspaceAsync"/>
    ValueTask AbandonKeyspaceAsync(string name, CancellationToken cancellationToken) => DeleteKeyspaceAsync(name, cancellationToken);

    /// <summary>Returns the usage statistics of this keyspace. Wakes all its buckets.</summary>
    /// <exception cref="StoreException">A bucket did not answer in time; transient.</exception>
    ValueTask<KeyspaceUsage> GetUsageAsync(CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store does not report its usage.");

    /// <summary>Advances the revisions of a page of this keyspace's buckets to the Unix time in microseconds. Repeating it is harmless.</summary>
    /// <param name="firstBucket">The number of the first bucket of the page: 0, or what the previous call returned.</param>
    /// <param name="context">The principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>The lowest revision of those buckets, and the first bucket of the next page, which is null after the last page.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/> below feature level 3; a transient error if a bucket did not advance.</exception>
    ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(int firstBucket, RequestContext context, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.NotUpgraded, "This store cannot advance its revisions.");

    /// <summary>
    /// Whether this datacenter may be stopped, or replaced by an empty one, now. Wakes no bucket; waits for the other datacenters for a few seconds at most.
    /// </summary>
    ValueTask<StopAdvice> AdviseStopAsync() => new(StopAdvice.Unknown("This store gives no stop advice."));

    /// <summary>
    /// Marks this datacenter as about to stop, so that no other datacenter is advised that it may stop too. It keeps serving requests until it stops.
    /// </summary>
    void PrepareToStop()
    {
        // A store that gives no stop advice has nothing to prepare.
    }
}
