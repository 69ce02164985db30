using OrleansStore.Consensus;

namespace OrleansStore.Storage.Databases;

/// <summary>The operations that storage needs from a database. Each call is atomic, and its writes are durable on completion.</summary>
/// <remarks>
/// <para>Every method can throw <see cref="StoreException"/>. The error is transient if the same call may succeed later, and it is then <em>unknown</em>
/// whether the call took effect, unless the method states otherwise. The error is permanent if the database rejects this release's request. A connection is
/// never reused after a failure.</para> <para>Claim calls and flushes can run concurrently with other calls and do not wait for them, but each of the two kinds
/// allows only one caller at a time. All other methods are safe for concurrent use.</para>
/// </remarks>
internal interface IReplicaDatabase : IAsyncDisposable
{
    /// <summary>A description of the database, without secrets.</summary>
    string Name { get; }

    /// <summary>Describes calls other than flushes and claims that keep failing or are overdue; null if there are none.</summary>
    string? Impediment => null;

    /// <inheritdoc cref="IReplicaStorage.OldSnapshot"/>
    string? OldSnapshot => null;

    /// <summary>Checks that the database can hold a store of this release.</summary>
    /// <exception cref="StoreException">
    /// A permanent error: the schema is missing, older or newer (<see cref="ErrorCode.UnsupportedFormat"/>), or a setting could lose acknowledged writes.
    /// </exception>
    ValueTask CheckAsync(CancellationToken cancellationToken);

    /// <summary>Reads which database this is; null if the server does not report it.</summary>
    ValueTask<DatabaseOrigin?> ReadOriginAsync(CancellationToken cancellationToken);

    /// <summary>Atomically deletes all data. Each bucket keeps only a new writer epoch, and the home row is cleared. This can take a long time.</summary>
    /// <param name="claim">The caller's claim.</param>
    /// <param name="record">The formation record to store afterwards, or null for none.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<WipeOutcome> WipeAsync(ClaimId claim, byte[]? record, CancellationToken cancellationToken);

    /// <summary>Reads the formation record and the identity.</summary>
    ValueTask<IdentityRow> ReadIdentityRowAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the parts that are not null.</summary>
    /// <returns>False if the claim is gone. Nothing is changed in that case.</returns>
    ValueTask<bool> WriteIdentityRowAsync(ClaimId claim, IdentityRow row, CancellationToken cancellationToken);

    /// <summary>Takes a claim, or extends it if it exists. Expired claims of other silos are deleted first.</summary>
    /// <returns>Null on success. Otherwise, the owners of the conflicting claims. Two claims conflict if either is exclusive.</returns>
    ValueTask<string?> TakeClaimAsync(ClaimId claim, string owner, bool isExclusive, TimeSpan duration, CancellationToken cancellationToken);

    /// <summary>Extends a claim: it expires this long after the database executes the call, by its clock.</summary>
    /// <returns>False if the claim is gone, because another silo deleted it as expired.</returns>
    ValueTask<bool> RenewClaimAsync(ClaimId claim, TimeSpan duration, CancellationToken cancellationToken);

    /// <summary>Reads the trace of a bucket's last flush, or null if the bucket is unknown.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="isForClaim">Whether the caller is the claim loop. If so, this counts as a claim call.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<FlushTrace?> FindFlushAsync(BucketId bucket, bool isForClaim, CancellationToken cancellationToken);

    /// <summary>Ends a claim, and with it all its holds.</summary>
    ValueTask ReleaseClaimAsync(ClaimId claim, CancellationToken cancellationToken);

    /// <summary>
    /// Makes a claim the holder of the datacenter's links, unless another claim holds them. Expired claims of other silos are deleted first, together with
    /// their holds.
    /// </summary>
    /// <returns>
    /// The ownership number, which is higher than that of every earlier holder and unchanged if the call is repeated. Null if another claim holds the links or
    /// this claim is gone.
    /// </returns>
    ValueTask<long?> TakeLinksAsync(ClaimId claim, CancellationToken cancellationToken);

    /// <summary>Deletes the expired claims of other silos, then returns those of the given buckets that no other claim holds.</summary>
    ValueTask<IReadOnlyList<BucketId>> FindFreeAsync(ClaimId claim, IReadOnlyCollection<BucketId> buckets, CancellationToken cancellationToken);

    /// <summary>The holds of a claim whose buckets have a newer writer.</summary>
    ValueTask<IReadOnlyList<ReplicaWriter>> FindSupersededAsync(ClaimId claim, CancellationToken cancellationToken);

    /// <summary>Deletes holds of a claim, each unless it belongs to another writer by now.</summary>
    ValueTask ReleaseHoldsAsync(ClaimId claim, IReadOnlyCollection<ReplicaWriter> writers, CancellationToken cancellationToken);

    /// <summary>Moves holds to a new claim, but only for writers that are still the newest of their buckets.</summary>
    /// <returns>The writers whose holds were moved.</returns>
    ValueTask<IReadOnlyList<ReplicaWriter>> RetakeHoldsAsync(ClaimId claim, IReadOnlyCollection<ReplicaWriter> writers, CancellationToken cancellationToken);

    /// <summary>The rows of all buckets, ordered by id.</summary>
    ValueTask<IReadOnlyList<StoredReplica>> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Takes a new writer epoch and a hold, and loads the replica. A pending write of an earlier writer is either included in the result or has no effect.
    /// </summary>
    /// <remarks>
    /// The function chooses the first entry that is needed. Earlier ones may be left out, except for the last entry of the log. If the needed ones exceed
    /// <paramref name="maxBytes"/>, all are left out.
    /// </remarks>
    /// <returns>Null if the claim is gone. No epoch or hold is taken in that case.</returns>
    /// <exception cref="CorruptionException">A stored entry is damaged, or one is missing.</exception>
    ValueTask<ReplicaOpening?> OpenReplicaAsync(
        BucketId bucket, ClaimId claim, Func<StoredReplica, LogIndex> firstNeeded, long maxBytes, CancellationToken cancellationToken);

    /// <summary>
    /// Writes the changes of many buckets in one commit. A change is written only if its writer is the bucket's newest and has not yet made a flush with this
    /// or a higher number.
    /// </summary>
    /// <param name="number">Higher than that of every earlier flush of the same storage; the same when it is repeated.</param>
    /// <param name="changes">One per bucket.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The buckets that were written; the others are unchanged.</returns>
    ValueTask<IReadOnlyCollection<BucketId>> FlushAsync(long number, IReadOnlyCollection<BucketChange> changes, CancellationToken cancellationToken);

    /// <summary>Reads the flush traces of these buckets, after any flushes still running on lost connections have finished.</summary>
    ValueTask<IReadOnlyList<FlushTrace>> InspectAsync(IReadOnlyCollection<BucketId> buckets, CancellationToken cancellationToken);

    /// <summary>Reads durable entries; see <see cref="IReplicaLog.ReadEntriesAsync"/>.</summary>
    ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(BucketId bucket, LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken);

    /// <summary>Returns the rows of sorted tables, or null if the schema has none. Call it after encryption has started.</summary>
    ValueTask<ITableRows?> FindTablesAsync(CancellationToken cancellationToken) => default;

    /// <summary>Creates an empty staged snapshot.</summary>
    /// <returns>Its id, or null if a newer writer was opened.</returns>
    ValueTask<long?> StageSnapshotAsync(StagedSnapshot snapshot, CancellationToken cancellationToken);

    /// <summary>Finds a partly received snapshot and transfers it to this writer. Other partly received snapshots of the bucket are deleted.</summary>
    /// <returns>Its id and the number of bytes stored, or null if there is none.</returns>
    ValueTask<(long Id, long StoredBytes)?> AdoptSnapshotAsync(StagedSnapshot snapshot, CancellationToken cancellationToken);

    /// <summary>Adds or replaces the chunk with the given number.</summary>
    /// <returns>False if the snapshot is gone or its writer is no longer the newest.</returns>
    ValueTask<bool> WriteChunkAsync(long snapshot, int number, ReadOnlyMemory<byte> data, CancellationToken cancellationToken);

    /// <summary>Reads a chunk, or returns null if it is gone.</summary>
    ValueTask<byte[]?> ReadChunkAsync(long snapshot, int number, CancellationToken cancellationToken);

    /// <summary>Deletes the given chunk and all later ones.</summary>
    ValueTask TruncateSnapshotAsync(long snapshot, int firstChunk, CancellationToken cancellationToken);

    /// <summary>
    /// Makes a staged snapshot the newest of its bucket, if it <see cref="SnapshotDescriptor.Replaces"/> the current one. The previous snapshot stays
    /// readable until it is deleted. The call is idempotent.
    /// </summary>
    ValueTask<SwitchOutcome> SwitchSnapshotAsync(
        long snapshot, ReplicaWriter writer, LogIndex lastIndex, long sizeBytes, byte[] header, CancellationToken cancellationToken);

    /// <summary>Deletes the given snapshots. If the list is null, deletes all snapshots of the bucket, provided that the writer is still the newest.</summary>
    ValueTask DeleteSnapshotsAsync(ReplicaWriter writer, IReadOnlyCollection<long>? snapshots, CancellationToken cancellationToken);

    /// <summary>Deletes the snapshots that earlier writers of a bucket left unfinished or replaced, except for those to be kept.</summary>
    ValueTask DeleteLeftoversAsync(ReplicaWriter writer, IReadOnlyCollection<long> kept, CancellationToken cancellationToken);
}
