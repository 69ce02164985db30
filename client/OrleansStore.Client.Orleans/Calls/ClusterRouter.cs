using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Calls the router grain of a cluster. A failed silo never responds, so each call waits only slightly longer than the router's own timeout.</summary>
/// <param name="grains">The cluster.</param>
/// <param name="time">The clock.</param>
/// <param name="keyspace">The name of the keyspace.</param>
/// <param name="token">The caller's token; null for none.</param>
internal sealed class ClusterRouter(IGrainFactory grains, TimeProvider time, string keyspace = StoreKeyspace.DefaultName, SecretToken? token = null)
    : IStoreRouter
{
    /// <summary>The allowance for a response to travel from the router to this process.</summary>
    public static readonly TimeSpan AnswerGrace = TimeSpan.FromMilliseconds(100);

    public string KeyspaceName => keyspace;

    // The grain is resolved at the first call, because a silo that has not joined its cluster does not know its class yet.
    private IRouterGrain Grain => field ??= grains.GetGrain<IRouterGrain>(keyspace);

    private SecretToken Token => token ?? SecretToken.None;

    public IStoreRouter InKeyspace(string name) => new ClusterRouter(grains, time, name, token);

    public IStoreRouter WithToken(string token) =>
        new ClusterRouter(grains, time, keyspace, new SecretToken(token ?? throw new ArgumentNullException(nameof(token))));

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        BoundAsync(Grain.ReadAsync(Token, key, consistency, terms: null, timeout), timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(Grain.ReadAsync(Token, key, terms.Consistency, terms, timeout), timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout) =>
        BoundAsync(Grain.WriteAsync(Token, transaction, callersId, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        BoundAsync(Grain.ScanAsync(Token, request, terms: null, timeout), timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) =>
        BoundAsync(Grain.ScanAsync(Token, request, terms, timeout), timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        BoundAsync(Grain.DeletePrefixAsync(Token, request, timeout), timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) =>
        BoundAsync(Grain.KeepLeasesAsync(Token, leases, timeout), timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        BoundAsync(Grain.GetOutcomeAsync(Token, key, requestId, firstSent, timeout), timeout);

    public ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class => ClusterTransfers.Handles(request)
            ? new ClusterTransfers(grains, time, keyspace, token).ExecuteAsync(request, this, timeout)
            : BoundAsync(Grain.ExecuteAsync(Token, Pack(request), timeout), timeout);

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        grains.GetGrain<IWatchGrain>(Guid.NewGuid()).WatchAsync(Token, keyspace, request, cancellationToken);

    private static RouterRequest<T> Pack<T>(RouterRequest<T> request)
        where T : class => request is IHasBody { Body: var body } write ? (RouterRequest<T>)(object)write.With(body.Carrying(body.Pieces)) : request;

    private ValueTask<RouterAnswer<T>> BoundAsync<T>(ValueTask<RouterAnswer<T>> call, TimeSpan timeout)
        where T : class => new(call.AsTask().WaitAsync(timeout + AnswerGrace, time));
}
