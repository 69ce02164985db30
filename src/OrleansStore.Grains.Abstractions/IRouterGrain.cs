namespace OrleansStore.Grains.Abstractions;

/// <summary>The router of a silo for remote callers, as a stateless worker. The grain key is the name of the keyspace.</summary>
/// <remarks>
/// The methods are those of <see cref="IStoreRouter"/>; null terms select the overload that has none. The token is an argument because Orleans passes its
/// request context on to every later grain. The aliases must stay, because clients are upgraded before the silos.
/// </remarks>
[Alias("orleansstore.token-router")]
internal interface IRouterGrain : IGrainWithStringKey
{
    /// <summary>The response timeout of Orleans. It exceeds the longest request deadline (60 s), which the router enforces itself.</summary>
    const string AnswerTimeout = "00:01:05";

    [Alias("read"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ReadResult>> ReadAsync(
        SecretToken token, [Immutable] StoreKey key, ReadConsistency consistency, ReadTerms? terms, TimeSpan timeout);

    [Alias("write"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<WriteResult>> WriteAsync(SecretToken token, [Immutable] Transaction transaction, RequestIdentity callersId, TimeSpan timeout);

    [Alias("scan"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(SecretToken token, [Immutable] ScanRequest request, ReadTerms? terms, TimeSpan timeout);

    [Alias("delete-prefix"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(SecretToken token, [Immutable] PrefixDeletion request, TimeSpan timeout);

    [Alias("keep-leases"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(SecretToken token, [Immutable] UInt128[] leases, TimeSpan timeout);

    [Alias("outcome"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(
        SecretToken token, [Immutable] StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout);

    [Alias("execute"), ResponseTimeout(AnswerTimeout)]
    [return: Immutable]
    ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(SecretToken token, [Immutable] RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class;
}
