using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>
/// Calls the router grains of a cluster. A failed silo never responds, so each call waits only slightly longer than the router's own timeout.
/// </summary>
internal sealed class ClusterRouter(IGrainFactory grains, TimeProvider time, string? keyspace = null) : IStoreRouter
{
    /// <summary>The allowance for a response to travel from the router to this process.</summary>
    public static readonly TimeSpan AnswerGrace = TimeSpan.FromMilliseconds(100);

    // The grains are resolved at the first call, because a silo that has not joined its cluster does not know their classes yet.
    private IRouterGrain Router => field ??= grains.GetGrain<IRouterGrain>(0);

    private IKeyspaceRouterGrain? Keyed => keyspace is null ? null : field ??= grains.GetGrain<IKeyspaceRouterGrain>(keyspace);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        BoundAsync(Keyed?.ReadAsync(key, consistency, timeout) ?? Router.ReadAsync(key, consistency, timeout), timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(Keyed?.ReadOnTermsAsync(key, terms, timeout) ?? Router.ReadOnTermsAsync(key, terms, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(Keyed?.ScanOnTermsAsync(request, terms, timeout) ?? Router.ScanOnTermsAsync(request, terms, timeout), timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        BoundAsync(Keyed?.WriteAsync(transaction, callersId, timeout) ?? Router.WriteAsync(transaction, callersId, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        BoundAsync(Keyed?.ScanAsync(request, timeout) ?? Router.ScanAsync(request, timeout), timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        BoundAsync(Keyed?.DeletePrefixAsync(request, timeout) ?? Router.DeletePrefixAsync(request, timeout), timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) =>
        BoundAsync(Keyed?.KeepLeasesAsync(leases, timeout) ?? Router.KeepLeasesAsync(leases, timeout), timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        BoundAsync(Keyed?.GetOutcomeAsync(key, requestId, firstSent, timeout) ?? Router.GetOutcomeAsync(key, requestId, firstSent, timeout), timeout);

    public async ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class
    {
        if (ClusterTransfers.Handles(request))
        {
            return await new ClusterTransfers(grains, time, KeyspaceName, Token: null).ExecuteAsync(request, this, timeout);
        }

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
