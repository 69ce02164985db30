using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The counterpart of <see cref="ClusterRouter"/> for a caller with a token.</summary>
/// <remarks>It never falls back to the grains of release 0.2, which would run the call anonymously, and a lock as a write of a system key.</remarks>
internal sealed class TokenClusterRouter(IGrainFactory grains, TimeProvider time, string keyspace, SecretToken token) : IStoreRouter
{
    private ITokenRouterGrain? _grain;

    public string KeyspaceName => keyspace;

    public IStoreRouter InKeyspace(string name) => new TokenClusterRouter(grains, time, name, token);

    public IStoreRouter WithToken(string token) => new TokenClusterRouter(grains, time, keyspace, new SecretToken(token));

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        SendAsync(grain => grain.ReadAsync(token, key, consistency, terms: null, timeout), timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) =>
        SendAsync(grain => grain.ReadAsync(token, key, terms.Consistency, terms, timeout), timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        SendAsync(grain => grain.WriteAsync(token, transaction, callersId, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        SendAsync(grain => grain.ScanAsync(token, request, terms: null, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) =>
        SendAsync(grain => grain.ScanAsync(token, request, terms, timeout), timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        SendAsync(grain => grain.DeletePrefixAsync(token, request, timeout), timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) =>
        SendAsync(grain => grain.KeepLeasesAsync(token, leases, timeout), timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        SendAsync(grain => grain.GetOutcomeAsync(token, key, requestId, firstSent, timeout), timeout);

    public ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class => ClusterTransfers.Handles(request)
            ? new ClusterTransfers(grains, time, keyspace, token).ExecuteAsync(request, this, timeout)
            : SendAsync(grain => grain.ExecuteAsync(token, request, timeout), timeout);

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) => FindGrain() is null
        ? new[] { NotUpgraded<WatchEvent>() }.ToAsyncEnumerable()
        : grains.GetGrain<ITokenWatchGrain>(Guid.NewGuid()).WatchAsync(token, keyspace, request, cancellationToken);

    private static RouterAnswer<T> NotUpgraded<T>()
        where T : class => new()
        {
            Refusal = ErrorCode.NotUpgraded,
            Detail = "The silo runs a release that does not accept tokens. Upgrade all silos of the cluster before you give the client a token.",
        };

    private ITokenRouterGrain? FindGrain() => _grain ??= ClusterRouter.FindGrain<ITokenRouterGrain>(grains, keyspace);

    private async ValueTask<RouterAnswer<T>> SendAsync<T>(Func<ITokenRouterGrain, ValueTask<RouterAnswer<T>>> call, TimeSpan timeout)
        where T : class
    {
        try
        {
            return FindGrain() is { } grain ? await call(grain).AsTask().WaitAsync(timeout + ClusterRouter.AnswerGrace, time) : NotUpgraded<T>();
        }
        catch (TypeLoadException)
        {
            // The gateway could not decode the message, so the request had no effect.
            return NotUpgraded<T>();
        }
    }
}
