namespace OrleansStore.Grains.Abstractions;

/// <summary>The store as grains and clients reach it: through <see cref="IRouterGrain"/> from elsewhere, and as an object of the silo from within. Any datacenter answers for any key.</summary>
/// <remarks>What a caller did wrong, and what it may not do, comes back as <see cref="RouterAnswer{T}.Refusal"/>. Exceptions are the transport's: of a call that ends in one nobody can say what became.
/// Arguments and answers are not copied within a silo: nobody may change their bytes.</remarks>
public interface IStoreRouter
{
    /// <summary>The name of the keyspace that this router serves. If it is null, locks taken through the router protect writes only in that keyspace.</summary>
    string? KeyspaceName => null;

    /// <summary>Reads one record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="consistency">Linearizable, or from the local replica as it is.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout);

    /// <summary>Reads one record on terms that <see cref="ReadAsync(StoreKey, ReadConsistency, TimeSpan)"/> cannot name.</summary>
    /// <param name="key">The key.</param>
    /// <param name="terms">What the read may miss, and what it must show.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) => throw new NotSupportedException("This router does not know what callers have seen.");

    /// <summary>Performs a transaction. When the status is <see cref="WriteStatus.Applied"/> it is durable on a majority of the bucket's voters.</summary>
    /// <param name="transaction">What to do.</param>
    /// <param name="callersId">The id of the write, the same in all its copies.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout);

    /// <summary>Reads a page of records in key order over all buckets.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout);

    /// <summary>Reads a page on terms that the request alone cannot name.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="terms">What the page may miss, and what it must show; the level of the request does not count.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) => throw new NotSupportedException("This router does not know what callers have seen.");

    /// <summary>Removes all records whose keys begin alike, or counts them: as many as half of the time allows. The answer says how many, and with what to go on.</summary>
    /// <param name="request">What is removed, and on which conditions.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) => throw new NotSupportedException("This router removes no records by prefix.");

    /// <summary>Gives keep-alives of many leases, with one question for each of their homes.</summary>
    /// <param name="leases">The values of their ids; at most <see cref="StoreLimits.MaxKeptLeases"/>.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    /// <returns>For each the time to live that it has again: zero where it has ended, null where its home has not answered.</returns>
    ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) => throw new NotSupportedException("This router keeps no leases.");

    /// <summary>Settles what became of a write: after the answer it can no longer change.</summary>
    /// <param name="key">A key of the write.</param>
    /// <param name="requestId">The id of the write.</param>
    /// <param name="firstSent">When the first copy of a write under a caller's own id was sent; null if that is not known.</param>
    /// <param name="timeout">How long the answer may take; above zero, at most 60 s.</param>
    ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout);

    /// <summary>Follows a key, or a range over all buckets, as it changes. Nothing is missed silently: the last event says why the watch ended, and the last token where another router goes on.</summary>
    /// <param name="request">What is watched.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) => throw new NotSupportedException("This router serves no watches.");

    /// <summary>The router of another keyspace. Whether there is one, its answers say.</summary>
    /// <param name="name">The name of the keyspace.</param>
    IStoreRouter InKeyspace(string name) => throw new NotSupportedException("This router has one keyspace only.");
}
