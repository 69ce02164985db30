using OrleansStore.Client.Interceptors;

namespace OrleansStore.Client;

/// <summary>A client of the store, over any transport.</summary>
/// <remarks>
/// <para>Safe for concurrent use. Every call has a timeout, either its own or the client's default, and is retried within it if retrying is safe. A write keeps
/// one request id for all attempts, so it takes effect at most once.</para>
/// <para>Cancellation stops the wait with <see cref="OperationCanceledException"/>. It does not undo a write in flight, which may still take effect. To find
/// out whether it did, give the write an id (<see cref="WriteOptions.IdempotencyKey"/>) and call <see cref="GetOutcomeAsync"/>.</para>
/// <para>Failures throw <see cref="StoreException"/>. If <see cref="StoreException.IsTransient"/> is true, the same call may succeed later. A write that throws
/// was not applied, unless the code is <see cref="ErrorCode.OutcomeUnknown"/>. A write that returns was applied, unless the caller's condition failed.</para>
/// <para>Keys, values and transactions are not copied. Do not modify their bytes until the call completes, and never after a cancelled write.</para>
/// </remarks>
public interface IStore
{
    /// <summary>Reads one record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">Consistency and deadline; null for a linearizable read with the default deadline.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The record, or null if the key does not exist. The caller owns the bytes.</returns>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key, or this client cannot address it.</exception>
    /// <exception cref="StoreException">The read was not served before the deadline, or was refused.</exception>
    ValueTask<StoreItem?> GetAsync(StoreKey key, ReadOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Commits a transaction over any keys. Its operations are applied atomically: all at one instant, or none.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="options">Request id and deadline; null for a new id and the default deadline.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The write may still take effect.</param>
    /// <returns>
    /// The outcome. <see cref="WriteOutcome.Applied"/> means that the write is durable on a majority of the voters of each bucket. A transaction over several
    /// buckets has no revision, because each bucket counts its own.
    /// </returns>
    /// <exception cref="ArgumentException">This client's transport cannot express part of the transaction.</exception>
    /// <exception cref="OutcomeUnknownException">The write was sent, and no response arrived before the deadline.</exception>
    /// <exception cref="StoreException">
    /// No attempt of this call changed anything: the store was unavailable until the deadline, or refused the write. The code is
    /// <see cref="ErrorCode.CrossBucket"/> if a range spans several buckets. With a caller-supplied
    /// id, the exception says nothing about earlier calls with that id. <see cref="ErrorCode.RequestExpired"/> means that their outcome can no longer be
    /// determined, or that <see cref="GetOutcomeAsync"/> settled the write as never applied.
    /// </exception>
    ValueTask<WriteOutcome> CommitAsync(Transaction transaction, WriteOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Reads records in key order across all buckets. Pages are fetched as the caller enumerates.</summary>
    /// <param name="options">Range and page size; null for everything.</param>
    /// <param name="cancellationToken">Ends the scan.</param>
    /// <returns>
    /// The records. Each bucket's part of a page is linearizable when it is read, but the scan is not a snapshot. A key that exists throughout the scan appears
    /// exactly once.
    /// </returns>
    /// <exception cref="StoreException">While enumerating: a page was not served before its deadline, or was refused.</exception>
    IAsyncEnumerable<StoreItem> ScanAsync(ScanOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Watches a key, or a range across all buckets, for changes.</summary>
    /// <remarks>
    /// <para>The first event is <see cref="WatchEventKind.Open"/>. Every write that is acknowledged after it is delivered. The changes of a bucket arrive in
    /// order and exactly once, with all changes of one revision in one event. If a datacenter fails or falls behind, the watch resumes through another one. It
    /// never misses a change without reporting that.</para>
    /// <para>With <see cref="WatchRequest.Initial"/>, the existing records come first, followed by <see cref="WatchEventKind.Listed"/>. If that listing is
    /// interrupted, another <see cref="WatchEventKind.Open"/> signals that it starts again.</para>
    /// <para>Events carry a token. A program that stores it can resume from there after a restart (<see cref="WatchRequest.From"/>).</para>
    /// </remarks>
    /// <param name="request">The keys to watch, and the options.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="StoreException">
    /// Thrown during enumeration if the watch was refused or did not start within the default timeout. <see cref="ErrorCode.Compacted"/> means that changes
    /// were missed because the history no longer has them; read the records again.
    /// </exception>
    IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support watches.");

    /// <summary>Determines the final outcome of a write. If the write has not been applied yet, this call ensures that it never will be.</summary>
    /// <param name="key">A key of the write.</param>
    /// <param name="requestId">
    /// The id from <see cref="OutcomeUnknownException"/>, or <see cref="RequestId.ForKey"/> of the caller's idempotency key. For other writes, whose results
    /// were already returned, the store may report <see cref="OutcomeStatus.Expired"/>.
    /// </param>
    /// <param name="options">
    /// The time at which a write with a caller-supplied id was first sent, and the timeout; null for an unknown time and the default timeout.
    /// </param>
    /// <param name="cancellationToken">Cancels the call. It is safe to repeat the call.</param>
    /// <returns>
    /// One of <see cref="OutcomeStatus.Applied"/>, <see cref="OutcomeStatus.Rejected"/>, <see cref="OutcomeStatus.NeverApplied"/> and
    /// <see cref="OutcomeStatus.Expired"/>.
    /// </returns>
    /// <exception cref="ArgumentException">
    /// <paramref name="key"/> is not a valid key, or <paramref name="requestId"/> is <see cref="RequestId.None"/>.
    /// </exception>
    /// <exception cref="StoreException">The call timed out. The outcome may not be settled.</exception>
    ValueTask<OutcomeResult> GetOutcomeAsync(StoreKey key, RequestId requestId, OutcomeOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Creates or replaces one record: a short form of <see cref="CommitAsync"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value. Its size is limited to <see cref="StoreLimits.DefaultMaxValueBytes"/> unless the store is configured otherwise.</param>
    /// <param name="condition">The precondition of the write; none by default.</param>
    /// <param name="contentType">Printable ASCII of at most <see cref="StoreLimits.MaxContentTypeBytes"/> characters; null for none.</param>
    /// <param name="options">Request id and deadline; null for a new id and the default deadline.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The write may still take effect.</param>
    /// <returns>As for <see cref="CommitAsync"/>.</returns>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    /// <exception cref="StoreException">As for <see cref="CommitAsync"/>.</exception>
    ValueTask<WriteOutcome> PutAsync(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        WriteCondition condition = default,
        string? contentType = null,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) =>
        CommitAsync(condition.Guarding(WriteOptions.Put(key, value, contentType, options)), WriteOptions.ForCommit(options), cancellationToken);

    /// <summary>Removes one record: a short form of <see cref="CommitAsync"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="condition">The precondition of the write; none by default.</param>
    /// <param name="options">Request id and deadline; null for a new id and the default deadline.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The write may still take effect.</param>
    /// <returns>
    /// As for <see cref="CommitAsync"/>. If the record did not exist, the result is <see cref="WriteOutcome.Applied"/> with
    /// <see cref="WriteOutcome.Applied.HasChanged"/> false.
    /// </returns>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    /// <exception cref="StoreException">As for <see cref="CommitAsync"/>.</exception>
    ValueTask<WriteOutcome> DeleteAsync(
        StoreKey key, WriteCondition condition = default, WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        CommitAsync(condition.Guarding(Operation.Delete(key)), options, cancellationToken);

    /// <summary>Removes all records with a key prefix.</summary>
    /// <param name="prefix">The key prefix. It can be empty only in a namespace view.</param>
    /// <param name="options">The expected count, the dry-run flag and the timeout of each request; null to remove all matching records.</param>
    /// <param name="cancellationToken">Stops the deletion. Records that were already removed stay removed.</param>
    /// <returns>
    /// The number of removed records. The deletion is not atomic: buckets are processed one after another, and records written meanwhile may remain.
    /// </returns>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    /// <exception cref="StoreException">
    /// The call timed out or was refused. Some records may have been removed, and the message says how many. Repeat the call to continue.
    /// </exception>
    ValueTask<DeletePrefixOutcome> DeletePrefixAsync(
        ReadOnlyMemory<byte> prefix, DeletePrefixOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not support deletion by prefix.");

    /// <summary>Returns a view of the keys of one namespace. It reads and writes no other keys.</summary>
    /// <param name="name">1 to <see cref="StoreNamespace.MaxNameLength"/> characters out of <c>A–Z a–z 0–9 - . _</c>, case-sensitive.</param>
    /// <returns>A view that shares connections and settings with this one; views can be nested.</returns>
    /// <remarks>
    /// The name is a prefix of every key (see <see cref="StoreNamespace"/>), so keys in a namespace must be shorter by its length. Partition keys work as
    /// usual.
    /// </remarks>
    /// <exception cref="ArgumentException"><paramref name="name"/> is out of range.</exception>
    IStore Namespace(string name) => new NamespaceInterceptor(this, new StoreNamespace(name));

    /// <summary>Returns the same store with the keys, locks and leases of another keyspace.</summary>
    /// <param name="name">The keyspace. Until it exists, calls fail with <see cref="ErrorCode.KeyspaceNotFound"/>.</param>
    /// <returns>A view that shares connections and settings with this store. A namespace or session continues to apply in the other keyspace.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    IStore InKeyspace(string name) => throw new NotSupportedException($"{GetType().Name} does not support keyspaces.");
}
