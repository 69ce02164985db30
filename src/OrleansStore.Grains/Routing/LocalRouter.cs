using System.Runtime.CompilerServices;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Routing;

/// <summary>The store's interface for the grains of this silo. It calls the router directly and returns caller errors as values.</summary>
/// <param name="engine">The store of this silo.</param>
/// <param name="keyspace">The keyspace; null for the default one.</param>
internal sealed class LocalRouter(StoreEngine engine, string? keyspace) : IStoreRouter
{
    // The results of a silo that has not started its store yet. They are values because our exceptions lose their type when they cross a process boundary.
    private static readonly ReadResult NoRead = new(ReadStatus.Unavailable, null, Revision.None, LogIndex.None);
    private static readonly WriteResult NoWrite = new(WriteStatus.Unavailable, Revision.None);
    private static readonly PrefixDeletionResult NoDeletion = new(WriteStatus.Unavailable, 0);
    private static readonly ScanAnswer NoPage = new() { Status = ReadStatus.Unavailable };
    private static readonly OutcomeResult NoOutcome = new(OutcomeStatus.Unavailable);

    public LocalRouter(StoreEngine engine)
        : this(engine, keyspace: null)
    {
    }

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        ReadAsync(key, consistency, () => ContextOf(timeout));

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(terms);
        return ReadAsync(key, terms.Consistency, () => ContextOf(timeout, terms));
    }

    private async ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, Func<RequestContext> createContext)
    {
        try
        {
            var context = createContext();
            var reply = await (await OpenAsync()).ReadAsync(key, consistency, context, CancellationToken.None);
            return new RouterAnswer<ReadResult>
            {
                Result = reply.Result,
                Bucket = reply.Bucket,
                RequestId = reply.RequestId,
                Position = context.Seen?.ToString()
            };
        }
        catch (Exception reason) when (AnswerTo(reason, NoRead) is { } answer)
        {
            return answer;
        }
    }

    public async ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout)
    {
        if (FindTooLarge(transaction) is { } refusal)
        {
            return refusal;
        }

        try
        {
            var context = ContextOf(timeout) with { Seen = new StorePosition() };
            var reply = await (await OpenAsync()).WriteAsync(transaction, callersId, context, CancellationToken.None);
            return new RouterAnswer<WriteResult>
            {
                Result = reply.Result,
                Bucket = reply.Bucket,
                RequestId = reply.RequestId,
                Position = context.Seen.ToString()
            };
        }
        catch (Exception reason) when (AnswerTo(reason, NoWrite) is { } answer)
        {
            return answer;
        }
    }

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) => ScanAsync(request, () => ContextOf(timeout));

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(terms);
        return ScanAsync(request.At(terms.Consistency), () => ContextOf(timeout, terms));
    }

    private async ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, Func<RequestContext> createContext)
    {
        try
        {
            var context = createContext();
            var reply = await (await OpenAsync()).ScanAsync(request, context, CancellationToken.None);
            if (reply.LostBuckets > 0)
            {
                // These answers have no way to report a gap, so there must be none.
                return new RouterAnswer<ScanAnswer> { Result = NoPage };
            }

            var answer = new ScanAnswer
            {
                Status = reply.Status,
                Records = reply.Records,
                Next = reply.Next?.ToArray(),
                RetryAfter = reply.RetryAfter,
                OldestRevision = reply.Oldest.Revision,
                OldestTime = reply.Gap?.CompleteSince ?? reply.Oldest.Time,
                IncompleteBuckets = reply.Gap?.Buckets ?? 0,
            };
            return new RouterAnswer<ScanAnswer> { Result = answer, Position = context.Seen?.ToString() };
        }
        catch (Exception reason) when (AnswerTo(reason, NoPage) is { } answer)
        {
            return answer;
        }
    }

    public async ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout)
    {
        try
        {
            var context = ContextOf(timeout) with { Seen = new StorePosition() };
            var result = await (await OpenAsync()).DeletePrefixAsync(request, context, CancellationToken.None);
            return new RouterAnswer<PrefixDeletionResult> { Result = result, Position = context.Seen.ToString() };
        }
        catch (Exception reason) when (AnswerTo(reason, NoDeletion) is { } answer)
        {
            return answer;
        }
    }

    public async ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout)
    {
        try
        {
            return new RouterAnswer<TimeSpan?[]>
            {
                Result = [.. await (await OpenAsync()).KeepLeasesAsync(
                    [.. leases.Select(static lease => new LeaseId(lease))], ContextOf(timeout), CancellationToken.None)]
            };
        }
        catch (Exception reason) when (AnswerTo(reason, new TimeSpan?[leases.Length]) is { } answer)
        {
            return answer;
        }
    }

    public async ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout)
    {
        try
        {
            var context = ContextOf(timeout) with { Seen = new StorePosition() };
            var reply = await (await OpenAsync()).GetOutcomeAsync(key, requestId, firstSent, context, CancellationToken.None);
            return new RouterAnswer<OutcomeResult>
            {
                Result = reply.Result,
                Bucket = reply.Bucket,
                RequestId = reply.RequestId,
                Position = context.Seen.ToString()
            };
        }
        catch (Exception reason) when (AnswerTo(reason, NoOutcome) is { } answer)
        {
            return answer;
        }
    }

    public async IAsyncEnumerable<RouterAnswer<WatchEvent>> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (events, refusal) = await BeginAsync(request, cancellationToken);
        if (events is null)
        {
            yield return refusal!;
            yield break;
        }

        await using (events)
        {
            for (var answer = AnswerOf(events.Current); answer is not null; answer = await NextAsync(events))
            {
                yield return answer;
            }
        }
    }

    private static RouterAnswer<WatchEvent> AnswerOf(WatchEvent change) => new() { Result = change, Bucket = change.Bucket };

    /// <returns>The next event, the refusal that ends the watch permanently, or null at the end.</returns>
    private static async ValueTask<RouterAnswer<WatchEvent>?> NextAsync(IAsyncEnumerator<WatchEvent> events)
    {
        try
        {
            return await events.MoveNextAsync() ? AnswerOf(events.Current) : null;
        }
        catch (StoreException reason)
        {
            return AnswerTo(reason, new WatchEvent(WatchEventKind.Unavailable) { Detail = reason.Message });
        }
    }

    /// <summary>Starts a watch and reads its first event, so that an invalid request is detected here.</summary>
    private async ValueTask<(IAsyncEnumerator<WatchEvent>? Events, RouterAnswer<WatchEvent>? Refusal)> BeginAsync(
        WatchRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var events = (await OpenAsync()).WatchAsync(request, StoreCaller.Current, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await events.MoveNextAsync();
            return (events, null);
        }
        catch (Exception reason) when (AnswerTo(reason, new WatchEvent(WatchEventKind.Unavailable) { Detail = reason.Message }) is { } answer)
        {
            return (null, answer);
        }
    }

    public string KeyspaceName => keyspace ?? global::OrleansStore.Placement.Keyspace.DefaultName;

    public IStoreRouter InKeyspace(string name) => new LocalRouter(engine, name);

    private ValueTask<IStoreService> OpenAsync() => keyspace is null ? new(engine.Store) : engine.Store.OpenKeyspaceAsync(keyspace, CancellationToken.None);

    internal static RequestContext ContextOf(TimeSpan timeout) => new(timeout, StoreCaller.Current);

    /// <exception cref="ArgumentException">The position in the terms is invalid.</exception>
    private static RequestContext ContextOf(TimeSpan timeout, ReadTerms terms)
    {
        var seen = new StorePosition();
        return string.IsNullOrEmpty(terms.After) || StorePosition.TryParse(terms.After, out seen)
            ? ContextOf(timeout) with { Seen = seen, MaxStaleness = terms.MaxStaleness }
            : throw new ArgumentException("What the caller has seen is no position of a store.", nameof(terms));
    }

    // The message may come from another process, so apply the same size limit as the other entry points, not the largest that a transaction can hold.
    private static RouterAnswer<WriteResult>? FindTooLarge(Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (operation.Value.Length > StoreLimits.DefaultMaxValueBytes)
            {
                return new RouterAnswer<WriteResult>
                {
                    Refusal = ErrorCode.ValueTooLarge,
                    Detail = $"The value has {operation.Value.Length} bytes; at most {StoreLimits.DefaultMaxValueBytes} are allowed.",
                };
            }
        }

        return null;
    }

    /// <summary>Converts an exception to a response, or returns null if the exception indicates a bug.</summary>
    private static RouterAnswer<T>? AnswerTo<T>(Exception reason, T notServed)
        where T : class => reason switch
    {
        StoreException { IsTransient: true } => new RouterAnswer<T> { Result = notServed },
        StoreException refused => new RouterAnswer<T> { Refusal = refused.Code, Detail = refused.Message },
        ArgumentException => new RouterAnswer<T> { Refusal = ErrorCode.BadRequest, Detail = reason.Message },
        _ => null,
    };
}
