using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Calls the router of one keyspace through the retry loop. A null timeout means the client's default.</summary>
internal sealed class RouterClient(RouterSource routers, RetryLoop retries, WriteWindow? window)
{
    private readonly WriteTickets _tickets = new(retries);

    public RouterSource Routers => routers;

    public RetryLoop Retries => retries;

    /// <summary>The limit on the bytes in flight; null for the router of this silo, which gets no message.</summary>
    public WriteWindow? Window => window;

    /// <summary>Returns the client of another keyspace, which shares the limit on the bytes in flight.</summary>
    public RouterClient InKeyspace(string name) => new(routers.InKeyspace(name), retries, window);

    /// <summary>Runs one call. <see cref="GrainAttempts{TState, TAnswer, TResult}"/> and <see cref="RetryLoop"/> describe the parameters.</summary>
    public ValueTask<TResult> RunAsync<TState, TAnswer, TResult>(
        TState state,
        Func<IStoreRouter, TState, TimeSpan, ValueTask<RouterAnswer<TAnswer>>> send,
        Func<TState, TAnswer, Attempt<TResult>> classify,
        TimeSpan? timeout,
        StorePosition? seen = null,
        TimeSpan? timeToLive = null,
        WriteTicket? ticket = null,
        CancellationToken cancellationToken = default)
        where TAnswer : class =>
        retries.RunAsync<GrainAttempts<TState, TAnswer, TResult>, TResult>(
            new(routers, state, send, classify, seen, ticket), timeout, timeToLive, cancellationToken);

    /// <summary>Runs a write whose attempts all carry the same request id.</summary>
    public ValueTask<WriteOutcome> CommitAsync(
        Transaction transaction, string? idempotencyKey, TimeSpan? timeout, StorePosition? seen, CancellationToken cancellationToken) =>
        window is null || transaction.Weight < WriteWindow.MinCountedBytes
            ? SendAsync(transaction, idempotencyKey, timeout, seen, cancellationToken)
            : SendInWindowAsync(window, transaction, idempotencyKey, timeout, seen, cancellationToken);

    /// <summary>Runs a write in an envelope, which is created for each attempt from the identity of the write.</summary>
    public ValueTask<WriteOutcome> WriteAsync(
        Func<RequestIdentity, RouterRequest<WriteResult>> createRequest, TimeSpan? timeout, CancellationToken cancellationToken) =>
        WriteAsync(createRequest, static result => result, timeout, cancellationToken);

    /// <summary>Runs a write in an envelope whose answer has more than the result of the write.</summary>
    public ValueTask<WriteOutcome> WriteAsync<TAnswer>(
        Func<RequestIdentity, RouterRequest<TAnswer>> createRequest, Func<TAnswer, WriteResult> read, TimeSpan? timeout, CancellationToken cancellationToken)
        where TAnswer : class =>
        _tickets.CommitAsync(key: null, timeout, (ticket, left) => RunAsync(
            ticket,
            (router, write, time) => router.ExecuteAsync(createRequest(write.Identity), time),
            (write, answer) => Verdicts.OfWrite(guardCount: 0, write.Id, read(answer)),
            left, seen: null, timeToLive: null, ticket, cancellationToken));

    /// <summary>Reads one page of a scan.</summary>
    public ValueTask<ScanAnswer> ReadPageAsync(ScanRequest request, CallOptions? options, TimeSpan? maxStaleness, CancellationToken cancellationToken) =>
        RunAsync(
            request,
            (router, scan, time) =>
                TermsOf(scan.Consistency, maxStaleness, options?.Seen) is { } terms ? router.ScanAsync(scan, terms, time) : router.ScanAsync(scan, time),
            Verdicts.OfPage, options?.Timeout, options?.Seen, cancellationToken: cancellationToken);

    /// <summary>Returns the position and staleness bound of a read; null if the consistency level alone is enough.</summary>
    public static ReadTerms? TermsOf(ReadConsistency consistency, TimeSpan? maxStaleness, StorePosition? seen, bool prefersNearby = false) =>
        seen is null && !prefersNearby && consistency != ReadConsistency.Bounded ? null : new ReadTerms
        {
            Consistency = consistency,
            PrefersNearby = prefersNearby,
            After = seen?.ToString(),
            MaxStaleness = consistency == ReadConsistency.Bounded ? maxStaleness ?? ReadOptions.DefaultStaleness : TimeSpan.Zero,
        };

    private ValueTask<WriteOutcome> SendInWindowAsync(
        WriteWindow limit, Transaction transaction, string? idempotencyKey, TimeSpan? timeout, StorePosition? seen, CancellationToken cancellationToken) =>
        limit.RunAsync(transaction.Weight, timeout, left => SendAsync(transaction, idempotencyKey, left, seen, cancellationToken), cancellationToken);

    private ValueTask<WriteOutcome> SendAsync(
        Transaction transaction, string? idempotencyKey, TimeSpan? timeout, StorePosition? seen, CancellationToken cancellationToken) =>
        _tickets.CommitAsync(idempotencyKey, timeout, (ticket, left) => RunAsync(
            (transaction, ticket),
            static (router, write, time) => write.transaction.UsesFiles
                ? router.ExecuteAsync(new CommitFiles(write.transaction, write.ticket.Identity), time)
                : router.WriteAsync(write.transaction, write.ticket.Identity, time),
            static (write, result) => Verdicts.OfWrite(write.transaction.Guards.Length, write.ticket.Id, result),
            left, seen, timeToLive: null, ticket, cancellationToken), transaction);
}
