using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>
/// Calls the router grains of a cluster. A failed silo never responds, so each call waits only slightly longer than the router's own timeout.
/// </summary>
internal sealed class ClusterRouter(IGrainFactory grains, TimeProvider time, string? keyspace = null) : IStoreRouter
{
    /// <summary>The allowance for a response to travel from the router to this process.</summary>
    public static readonly TimeSpan AnswerGrace = TimeSpan.FromMilliseconds(100);

    private readonly IRouterGrain _router = grains.GetGrain<IRouterGrain>(0);
    private readonly IKeyspaceRouterGrain? _inKeyspace = keyspace is null ? null : grains.GetGrain<IKeyspaceRouterGrain>(keyspace);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.ReadAsync(key, consistency, timeout) ?? _router.ReadAsync(key, consistency, timeout), timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.ReadOnTermsAsync(key, terms, timeout) ?? _router.ReadOnTermsAsync(key, terms, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.ScanOnTermsAsync(request, terms, timeout) ?? _router.ScanOnTermsAsync(request, terms, timeout), timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.WriteAsync(transaction, callersId, timeout) ?? _router.WriteAsync(transaction, callersId, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.ScanAsync(request, timeout) ?? _router.ScanAsync(request, timeout), timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.DeletePrefixAsync(request, timeout) ?? _router.DeletePrefixAsync(request, timeout), timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.KeepLeasesAsync(leases, timeout) ?? _router.KeepLeasesAsync(leases, timeout), timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        BoundAsync(_inKeyspace?.GetOutcomeAsync(key, requestId, firstSent, timeout) ?? _router.GetOutcomeAsync(key, requestId, firstSent, timeout), timeout);

    public async ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class
    {
        try
        {
            if (FindGrain<IEnvelopeGrain>(grains, KeyspaceName) is { } grain)
            {
                return await BoundAsync(grain.ExecuteAsync(request, timeout), timeout);
            }
        }
        catch (TypeLoadException)
        {
            // During an upgrade, the gateway may still run release 0.2. It could not decode the envelope, so the request had no effect.
        }

        return await request.SendWithoutEnvelopeAsync(this, timeout);
    }

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        grains.GetGrain<IWatchGrain>(Guid.NewGuid()) is var watch && keyspace is null
            ? watch.WatchAsync(request, cancellationToken)
            : watch.WatchInAsync(keyspace!, request, cancellationToken);

    public string KeyspaceName => keyspace ?? StoreKeyspace.DefaultName;

    public IStoreRouter InKeyspace(string name) => new ClusterRouter(grains, time, name);

    public IStoreRouter WithToken(string token) => new TokenClusterRouter(grains, time, KeyspaceName, new SecretToken(token));

    /// <summary>Returns null if all silos run release 0.2. Do not cache that result, because silos can be upgraded at any time.</summary>
    public static TGrain? FindGrain<TGrain>(IGrainFactory grains, string keyspace)
        where TGrain : class, IGrainWithStringKey
    {
        try
        {
            return grains.GetGrain<TGrain>(keyspace);
        }
        catch (ArgumentException)
        {
            // Orleans found no implementation of the interface in the cluster.
            return null;
        }
    }

    private async ValueTask<RouterAnswer<T>> BoundAsync<T>(ValueTask<RouterAnswer<T>> call, TimeSpan timeout)
        where T : class => await call.AsTask().WaitAsync(timeout + AnswerGrace, time);
}
