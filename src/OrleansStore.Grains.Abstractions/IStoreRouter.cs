namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// The store's interface for grains and clients. Remote callers reach it through the router grain, and callers inside the silo use it as a local
/// object. Any datacenter serves any key.
/// </summary>
/// <remarks>
/// Invalid and unauthorized requests are reported in <see cref="RouterAnswer{T}.Refusal"/>. An exception comes from the transport and means that the outcome is
/// unknown. Arguments and results are not copied within a silo, so their bytes must not be modified.
/// </remarks>
public interface IStoreRouter
{
    /// <summary>The name of the keyspace that this router serves.</summary>
    string KeyspaceName { get; }

    /// <summary>Reads one record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">Linearizable, or from the local replica as it is.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout);

    /// <summary>Reads one record with options that <see cref="ReadAsync(StoreKey, ReadConsistency, TimeSpan)"/> cannot express.</summary>
    /// <param name="key">The key.</param>
    /// <param name="terms">The consistency requirements of the read.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout);

    /// <summary>Performs a transaction. When the status is <see cref="WriteStatus.Applied"/> it is durable on a majority of the bucket's voters.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="callersId">The id of the write, which is the same in every attempt.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout);

    /// <summary>Reads a page of records in key order over all buckets.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout);

    /// <summary>Reads a page with options that the request alone cannot express.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="terms">The consistency requirements of the scan. They override the consistency level of the request.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout);

    /// <summary>
    /// Deletes or counts the records with a key prefix, for up to half of the timeout. The result contains the count and the position to continue from.
    /// </summary>
    /// <param name="request">The prefix and the conditions of the deletion.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout);

    /// <summary>Sends keep-alives for many leases, with one request per owning bucket.</summary>
    /// <param name="leases">The values of their ids; at most <see cref="StoreLimits.MaxKeptLeases"/>.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    /// <returns>The renewed time to live of each lease: zero if the lease has ended, or null if its owning bucket did not respond.</returns>
    ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout);

    /// <summary>Resolves the outcome of a write. Once it is returned, the outcome can no longer change.</summary>
    /// <param name="key">A key of the write.</param>
    /// <param name="requestId">The id of the write.</param>
    /// <param name="firstSent">When the first attempt of a write with a caller-chosen id was sent, or null if that is unknown.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout);

    /// <summary>
    /// Watches a key, or a range across all buckets. No change is missed silently: the last event says why the watch ended, and another router can resume from
    /// the last token.
    /// </summary>
    /// <param name="request">The key or range to watch.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken);

    /// <summary>Performs a request that has no method of its own, such as one for a lock or a lease.</summary>
    /// <param name="request">The request.</param>
    /// <param name="timeout">The time limit for the request. Positive, and at most 60 s.</param>
    ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class;

    /// <summary>Returns the router of another keyspace. If the keyspace does not exist, the router's responses report that.</summary>
    /// <param name="name">The name of the keyspace.</param>
    IStoreRouter InKeyspace(string name);

    /// <summary>Returns a router for the same keyspace whose calls carry a token. Calls without one count as those of the anonymous user.</summary>
    /// <param name="token">A token that the store issued, or the root token. It is checked in every call, not here.</param>
    /// <remarks>Keep the result for later calls. Its <see cref="InKeyspace"/> keeps the token.</remarks>
    IStoreRouter WithToken(string token);
}
