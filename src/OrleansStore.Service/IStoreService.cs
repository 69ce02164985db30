using System.Collections.Immutable;
using System.Security.Claims;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Status;

namespace OrleansStore.Service;

/// <summary>The store as its facades see it: any datacenter answers for any key. Every call passes the one authorization point.</summary>
/// <remarks>
/// Expected outcomes are values in the result. Thrown are <see cref="StoreException"/> with <see cref="ErrorCode.CrossBucket"/> for what only one bucket alone can do with keys that do not share one,
/// with <see cref="ErrorCode.Forbidden"/> where the principal may not do it, and <see cref="OperationCanceledException"/> where the caller gave up waiting, which leaves a write that is
/// under way to its fate. Safe for concurrent use.
/// </remarks>
public interface IStoreService
{
    /// <summary>The name of the datacenter that answers.</summary>
    string Datacenter { get; }

    /// <summary>Why the store cannot serve yet; null once it can. Asking wakes nothing.</summary>
    string? NotReadyReason { get; }

    /// <summary>Whether this datacenter should get requests, and all that speaks for and against it. Asking wakes nothing.</summary>
    Readiness Readiness => Readiness.Of(NotReadyReason);

    /// <summary>What this datacenter lacks for writes, such as room on its disk, in words; null while it lacks nothing. It serves all the same. Asking wakes nothing.</summary>
    string? Shortage => null;

    /// <summary>Performs a transaction. If it is applied, it is durable on a majority of the voters of each bucket.</summary>
    /// <remarks>The answer has no revision if the transaction changes several buckets, because each bucket counts its own.</remarks>
    /// <param name="transaction">What to do.</param>
    /// <param name="callersId">The caller's own id for the request, the same for all copies of it that the caller sends; the default to be given one.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting, not the write.</param>
    ValueTask<StoreReply<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Reads one record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">Linearizable, or from the local replica as it is.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<StoreReply<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Reads a page of records in key order over all buckets. Each bucket's part is linearizable when it is read; there is no instant common to all.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Removes all records whose keys begin alike, or counts them: as many as half of the caller's time allows. The answer says how many, and with what to go on.</summary>
    /// <param name="request">What is removed, and on which conditions.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting, and the commands that have not been sent yet.</param>
    ValueTask<PrefixDeletionResult> DeletePrefixAsync(PrefixDeletion request, RequestContext context, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store removes no records by prefix.");

    /// <summary>Gives keep-alives of many leases, with one question for each of their homes.</summary>
    /// <param name="leases">At most <see cref="StoreLimits.MaxKeptLeases"/> leases.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>For each the time to live that it has again, counted from before the call: zero where it has ended, null where its home has not answered.</returns>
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

    /// <summary>Settles what became of a write: after the answer it can no longer change (invariant "unknown is not failed").</summary>
    /// <param name="key">A key of the write.</param>
    /// <param name="requestId">The id that its answer, or the error, named.</param>
    /// <param name="firstSent">When the first copy of a write under a caller's own id was sent; null if that is not known. Without it the answer is <see cref="OutcomeStatus.Expired"/> for an id
    /// that the bucket does not remember once it has forgotten any. Ids of sessions need none.</param>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken);

    /// <summary>Follows a key, or a range over all buckets, from the history of the replicas nearby: the leaders notice nothing.</summary>
    /// <remarks>
    /// <para>The first event is <see cref="WatchEventKind.Open"/>: whatever is acknowledged after it, through any datacenter, is told. Changes of a bucket come in order, each once, and all that a revision
    /// changed in one event. Nothing is missed silently: the watch ends with <see cref="WatchEventKind.Compacted"/> or <see cref="WatchEventKind.Unavailable"/>. It goes on from any token, through any
    /// datacenter.</para>
    /// <para>A token from before a restore, or from a deleted keyspace, gets <see cref="WatchEventKind.Compacted"/>. If the keyspace is deleted during the
    /// watch, the enumeration throws <see cref="StoreException"/> with <see cref="ErrorCode.KeyspaceNotFound"/>.</para>
    /// <para>Thrown before the first event: <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> for a token that is none or belongs to another store or watch, with
    /// <see cref="ErrorCode.Throttled"/> for too many watches, with <see cref="ErrorCode.Unavailable"/> where nothing can be proved here now.</para>
    /// </remarks>
    /// <param name="request">What is watched.</param>
    /// <param name="principal">Who asks.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.Unavailable, "This store cannot be watched.");

    /// <summary>What this datacenter knows of the store. Wakes no bucket, and waits for no process of the datacenter for long.</summary>
    ValueTask<StoreStatus> GetStatusAsync();

    /// <summary>Which releases run the store, how far its data have followed them, and whether the release before can come back. Wakes no bucket.</summary>
    ValueTask<StoreVersion> GetVersionAsync() => throw new StoreException(ErrorCode.Unavailable, "This store does not tell.");

    /// <summary>Ends an upgrade: the data rise to the newest feature level now, and the release before cannot open them any more. Without effect where they have.</summary>
    /// <param name="cancellationToken">Ends the waiting; the data may rise all the same.</param>
    /// <returns>What has become of it.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>: a datacenter runs an older release, or is not there; nothing changed.</exception>
    ValueTask<StoreVersion> FinalizeUpgradeAsync(CancellationToken cancellationToken) => GetVersionAsync();

    /// <summary>Where clients reach the datacenters, as far as these have said so: from the replica at hand.</summary>
    /// <param name="context">Deadline and principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: no replica that knows could be reached in time.</exception>
    ValueTask<StoreEndpoints> GetEndpointsAsync(RequestContext context, CancellationToken cancellationToken) => new(new StoreEndpoints(StoreId.None, Datacenter, []));

    /// <summary>Says where clients reach this datacenter. Changes nothing where the store knows it.</summary>
    /// <param name="address">Scheme, host and port.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>False where the store could not take it now.</returns>
    ValueTask<bool> AnnounceAsync(Uri address, CancellationToken cancellationToken) => new(true);

    /// <summary>The datacenters that the store is to have, and how far its buckets have followed. Wakes no bucket.</summary>
    ValueTask<TopologyStatus> GetTopologyAsync() => throw new StoreException(ErrorCode.Unavailable, "This store does not tell.");

    /// <summary>Adds, drains or removes a datacenter. The buckets follow by themselves: ask for the topology to see how far they are. A change that was made before changes nothing.</summary>
    /// <param name="change">What is to become of which datacenter.</param>
    /// <param name="cancellationToken">Ends the waiting; the change may take effect all the same.</param>
    /// <returns>The new topology, on the disks of a majority; or the one that there would be.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: it makes no sense; <see cref="ErrorCode.Unsafe"/>: copies would be lost that are needed; <see cref="ErrorCode.NotUpgraded"/>: an older
    /// release takes part. Nothing changed. <see cref="ErrorCode.OutcomeUnknown"/>: too few datacenters have answered.</exception>
    ValueTask<TopologyStatus> ChangeDatacenterAsync(DatacenterChange change, CancellationToken cancellationToken) => GetTopologyAsync();

    /// <summary>Opens a keyspace: its requests go to it instead of the default one, and what is about the whole store is the same in all.</summary>
    /// <param name="name">Its name; <c>default</c> is this one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>The keyspace; cheap, and good until the keyspace is deleted. Not to be disposed of.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.KeyspaceNotFound"/>: no datacenter knows it; <see cref="ErrorCode.KeyspaceDeleting"/>; or <see cref="ErrorCode.Unavailable"/>: too few have answered to know.</exception>
    ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) => throw new StoreException(ErrorCode.KeyspaceNotFound, "This store has one keyspace only.");

    /// <summary>All keyspaces, the default one first, then by their age.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: too few datacenters have answered to know all.</exception>
    ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(CancellationToken cancellationToken) => new([]);

    /// <summary>Creates a keyspace, or changes one that there is. Where all is as wished nothing changes.</summary>
    /// <param name="wish">The keyspace.</param>
    /// <param name="cancellationToken">Ends the waiting; the change may take effect all the same.</param>
    /// <returns>The keyspace; every datacenter finds it from now on.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>; <see cref="ErrorCode.KeyspaceDiffers"/>: it has another number of buckets; <see cref="ErrorCode.KeyspaceDeleting"/>;
    /// <see cref="ErrorCode.PreconditionFailed"/>; <see cref="ErrorCode.NotUpgraded"/>. Nothing changed. <see cref="ErrorCode.OutcomeUnknown"/>: too few datacenters have answered.</exception>
    ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken) => throw new StoreException(ErrorCode.Unavailable, "This store has one keyspace only.");

    /// <summary>Deletes a keyspace with everything in it, for good. When it returns no datacenter serves it any more, and its name is free.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="cancellationToken">Ends the waiting; it may be deleted all the same.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.KeyspaceNotFound"/>; <see cref="ErrorCode.BadRequest"/>: the default one stays. <see cref="ErrorCode.OutcomeUnknown"/>: it is closed, or about to be, and too few
    /// datacenters have answered: ask again.</exception>
    ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken) => throw new StoreException(ErrorCode.KeyspaceNotFound, "This store has one keyspace only.");

    /// <summary>Deletes a keyspace without asking its buckets, which may be lost. A transaction that is under way between it and others may then be performed in part.</summary>
    /// <inheritdoc cref="DeleteKeyspaceAsync"/>
    ValueTask AbandonKeyspaceAsync(string name, CancellationToken cancellationToken) => DeleteKeyspaceAsync(name, cancellationToken);

    /// <summary>Tells what this keyspace holds. It wakes all its buckets.</summary>
    /// <exception cref="StoreException">A bucket did not answer in time; transient.</exception>
    ValueTask<KeyspaceUsage> GetUsageAsync(CancellationToken cancellationToken) => throw new StoreException(ErrorCode.Unavailable, "This store does not tell.");

    /// <summary>Advances the revisions of a page of this keyspace's buckets to the Unix time in microseconds. Repeating it is harmless.</summary>
    /// <param name="firstBucket">The number of the first bucket of the page: 0, or what the previous call returned.</param>
    /// <param name="context">The principal.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>The lowest revision of those buckets, and the first bucket of the next page, which is null after the last page.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/> below feature level 3; a transient error if a bucket did not advance.</exception>
    ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(int firstBucket, RequestContext context, CancellationToken cancellationToken) =>
        throw new StoreException(ErrorCode.NotUpgraded, "This store cannot advance its revisions.");

    /// <summary>Whether this datacenter may be stopped, or replaced by an empty one, now. Wakes no bucket; waits for the other datacenters for a few seconds at most.</summary>
    ValueTask<StopAdvice> AdviseStopAsync() => new(StopAdvice.Unknown("This store does not tell."));

    /// <summary>Notes that this datacenter is about to stop: from now on no other one is told that it may be stopped, too. It serves until it does.</summary>
    void PrepareToStop()
    {
        // A store that does not tell has nobody who would count on it.
    }
}
