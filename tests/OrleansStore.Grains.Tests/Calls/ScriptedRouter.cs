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

    private ValueTask<RouterAnswer<T>> Next<T>(TimeSpan timeout)
        where T : class
    {
        Timeouts.Add(timeout);
        var answer = answers[Math.Min(_calls++, answers.Length - 1)]();
        return new(answer as RouterAnswer<T> ?? new RouterAnswer<T> { Result = (T)answer });
    }
}
