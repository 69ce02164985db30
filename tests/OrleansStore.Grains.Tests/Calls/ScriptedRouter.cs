using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>A router that answers what a test says, in order, the last one again and again, and remembers what it was asked.</summary>
internal sealed class ScriptedRouter(params Func<object>[] answers) : IStoreRouter
{
    private int _calls;

    public List<RequestId> Ids { get; } = [];

    public int Calls => _calls;

    /// <summary>How long each call was given.</summary>
    public List<TimeSpan> Timeouts { get; } = [];

    /// <summary>The tokens that the client has bound to the router, in order.</summary>
    public List<string> Tokens { get; } = [];

    /// <summary>Answers watches.</summary>
    public Func<WatchRequest, CancellationToken, IAsyncEnumerable<RouterAnswer<WatchEvent>>>? Watch { get; init; }

    public string KeyspaceName => "default";

    public IStoreRouter InKeyspace(string name) => throw new NotSupportedException();

    public IStoreRouter WithToken(string token)
    {
        Tokens.Add(token);
        return this;
    }

    public IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, CancellationToken cancellationToken) =>
        Watch!(request, cancellationToken);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) => Next<ReadResult>(timeout);

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout)
    {
        Ids.Add(callersId.Id);
        return Next<WriteResult>(timeout);
    }

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) => Next<ScanAnswer>(timeout);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        Next<OutcomeResult>(timeout);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout) => Next<ReadResult>(timeout);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout) => Next<ScanAnswer>(timeout);

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) => Next<PrefixDeletionResult>(timeout);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) => Next<TimeSpan?[]>(timeout);

    public ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class => Next<TResult>(timeout);

    private ValueTask<RouterAnswer<T>> Next<T>(TimeSpan timeout)
        where T : class
    {
        Timeouts.Add(timeout);
        var answer = answers[Math.Min(_calls++, answers.Length - 1)]();
        return new(answer as RouterAnswer<T> ?? new RouterAnswer<T> { Result = (T)answer });
    }
}
