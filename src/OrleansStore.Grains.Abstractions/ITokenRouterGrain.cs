namespace OrleansStore.Grains.Abstractions;

/// <summary>The router of a silo for callers with a token, as a stateless worker. The grain key is the name of the keyspace.</summary>
/// <remarks>
/// The token is an argument because Orleans passes its request context on to every later grain. A silo of release 0.2 lacks this grain, so it cannot ignore
/// a token and serve the call anonymously. The methods are those of <see cref="IStoreRouter"/>; null terms select the overload that has none.
/// </remarks>
[Alias("orleansstore.token-router")]
internal interface ITokenRouterGrain : IGrainWithStringKey
{
    [Alias("read"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(
        SecretToken token, [Immutable] StoreKey key, ReadConsistency consistency, ReadTerms? terms, TimeSpan timeout);

    [Alias("write"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<WriteResult>> WriteAsync(SecretToken token, [Immutable] Transaction transaction, RequestIdentity callersId, TimeSpan timeout);

    [Alias("scan"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(SecretToken token, [Immutable] ScanRequest request, ReadTerms? terms, TimeSpan timeout);

    [Alias("delete-prefix"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(SecretToken token, [Immutable] PrefixDeletion request, TimeSpan timeout);

    [Alias("keep-leases"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(SecretToken token, [Immutable] UInt128[] leases, TimeSpan timeout);

    [Alias("outcome"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(
        SecretToken token, [Immutable] StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout);

    [Alias("execute"), ResponseTimeout(RouterLimits.ResponseTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(SecretToken token, [Immutable] RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class;
}
