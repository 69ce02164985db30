namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// The router of a silo, as a stateless worker with key 0. It maps a key to its bucket and to the datacenter and silo that lead the bucket, using leader hints
/// and safe retries.
/// </summary>
/// <remarks>
/// The members are those of <see cref="IStoreRouter"/>. They are repeated here because a response timeout must be declared on a method of a grain interface.
/// That timeout exceeds the longest request deadline, which the router enforces itself.
/// </remarks>
[Alias("orleansstore.router")]
public interface IRouterGrain : IGrainWithIntegerKey
{
    /// <inheritdoc cref="IStoreRouter.ReadAsync(StoreKey, ReadConsistency, TimeSpan)"/>
    [Alias("read")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ReadResult>> ReadAsync([Immutable] StoreKey key, ReadConsistency consistency, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.WriteAsync"/>
    [Alias("write")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<WriteResult>> WriteAsync([Immutable] Transaction transaction, RequestIdentity callersId, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.ScanAsync(ScanRequest, TimeSpan)"/>
    [Alias("scan")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync([Immutable] ScanRequest request, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.DeletePrefixAsync"/>
    [Alias("delete-prefix")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync([Immutable] PrefixDeletion request, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.KeepLeasesAsync"/>
    [Alias("keep-leases")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync([Immutable] UInt128[] leases, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.GetOutcomeAsync"/>
    [Alias("outcome")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync([Immutable] StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.ReadAsync(StoreKey, ReadTerms, TimeSpan)"/>
    [Alias("read-on-terms")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ReadResult>> ReadOnTermsAsync([Immutable] StoreKey key, [Immutable] ReadTerms terms, TimeSpan timeout);

    /// <inheritdoc cref="IStoreRouter.ScanAsync(ScanRequest, ReadTerms, TimeSpan)"/>
    [Alias("scan-on-terms")]
    [ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ScanAnswer>> ScanOnTermsAsync([Immutable] ScanRequest request, [Immutable] ReadTerms terms, TimeSpan timeout);
}
