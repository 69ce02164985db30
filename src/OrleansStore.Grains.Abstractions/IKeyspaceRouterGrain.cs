namespace OrleansStore.Grains.Abstractions;

/// <summary>The counterpart of <see cref="IRouterGrain"/> for a keyspace other than the default one. The grain key is the name of the keyspace.</summary>
[Alias("orleansstore.keyspace-router")]
public interface IKeyspaceRouterGrain : IGrainWithStringKey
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
