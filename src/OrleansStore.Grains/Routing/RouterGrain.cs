using Orleans.Concurrency;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>Passes the calls of remote callers to this silo's router. It has no state, and keeps no token beyond its call.</summary>
/// <remarks>Requests wait inside the router, so one activation handles many concurrently. Clients keep the grain type across an upgrade of the silos.</remarks>
[StatelessWorker, Reentrant, GrainType("tokenrouter")]
internal sealed class RouterGrain(IStoreRouter router) : Grain, IRouterGrain
{
    private IStoreRouter? _inKeyspace;

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(SecretToken token, StoreKey key, ReadConsistency consistency, ReadTerms? terms, TimeSpan timeout) =>
        terms is null ? For(token).ReadAsync(key, consistency, timeout) : For(token).ReadAsync(key, terms, timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(SecretToken token, Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        For(token).WriteAsync(transaction, callersId, timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(SecretToken token, ScanRequest request, ReadTerms? terms, TimeSpan timeout) =>
        terms is null ? For(token).ScanAsync(request, timeout) : For(token).ScanAsync(request, terms, timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(SecretToken token, PrefixDeletion request, TimeSpan timeout) =>
        For(token).DeletePrefixAsync(request, timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(SecretToken token, UInt128[] leases, TimeSpan timeout) =>
        For(token).KeepLeasesAsync(leases, timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(
        SecretToken token, StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        For(token).GetOutcomeAsync(key, requestId, firstSent, timeout);

    public ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(SecretToken token, RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class => For(token).ExecuteAsync(request, timeout);

    private IStoreRouter For(SecretToken token) => token.BindTo(_inKeyspace ??= router.InKeyspace(this.GetPrimaryKeyString()));
}
