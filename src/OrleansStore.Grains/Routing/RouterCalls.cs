using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Routing;

/// <summary>The base class of the router grains, which forward their calls to the silo's router.</summary>
internal abstract class RouterCalls : Grain
{
    /// <summary>The router, in the keyspace of the grain.</summary>
    protected abstract IStoreRouter Router { get; }

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        Router.ReadAsync(key, consistency, timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        Router.WriteAsync(transaction, callersId, timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) => Router.ScanAsync(request, timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadOnTermsAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) => Router.ReadAsync(key, terms, timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanOnTermsAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) =>
        Router.ScanAsync(request, terms, timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        Router.DeletePrefixAsync(request, timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) => Router.KeepLeasesAsync(leases, timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        Router.GetOutcomeAsync(key, requestId, firstSent, timeout);
}
