using OrleansStore.Client.Retries;
using OrleansStore.Contract.Jobs;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Calls the router of one keyspace through the retry loop. A null timeout means the client's default.</summary>
internal sealed class RouterClient(RouterSource routers, RetryLoop retries, WriteWindow? window)
{
    private readonly WriteTickets _tickets = new(retries);

    public RouterSource Routers => routers;

    public RetryLoop Retries => retries;

    public StoreProbe Probe { get; } = new(routers, retries);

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
        CommitAsync(new Write(transaction, idempotencyKey, seen, IsGroup: false), timeout, cancellationToken);

    /// <summary>Runs one <see cref="PutGroup"/> of a batch in the same way.</summary>
    public ValueTask<WriteOutcome> PutGroupAsync(Transaction puts, TimeSpan? timeout, StorePosition? seen, CancellationToken cancellationToken) =>
        CommitAsync(new Write(puts, IdempotencyKey: null, seen, IsGroup: true), timeout, cancellationToken);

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

    /// <summary>Runs an operation on a queue, and returns the body of its answer.</summary>
    public ValueTask<byte[]> CallQueueAsync(QueueCall call, CancellationToken cancellationToken)
    {
        var message = new CallQueue((int)call.Action, call.Name, call.Schedule, QueueJson.Write(call.Body), retries.CreateKey());
        return QueueRetries.RunAsync(_tickets, retries, call, (ticket, left) => RunAsync(
            (Message: message, call.Wait, Ticket: ticket),
            static (router, sent, time) => router.ExecuteAsync(sent.Message with { Identity = sent.Ticket?.Identity ?? default }, time + sent.Wait),
            static (_, answer) => Attempt<byte[]>.Answered(answer.Body),
            left, seen: null, timeToLive: null, ticket, cancellationToken), cancellationToken);
    }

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

    private ValueTask<WriteOutcome> CommitAsync(Write write, TimeSpan? timeout, CancellationToken cancellationToken) =>
        window is null || write.Transaction.Weight < WriteWindow.MinCountedBytes
            ? SendAsync(write, timeout, cancellationToken)
            : SendInWindowAsync(window, write, timeout, cancellationToken);

    private ValueTask<WriteOutcome> SendInWindowAsync(WriteWindow limit, Write write, TimeSpan? timeout, CancellationToken cancellationToken) =>
        limit.RunAsync(write.Transaction.Weight, timeout, left => SendAsync(write, left, cancellationToken), cancellationToken);

    private ValueTask<WriteOutcome> SendAsync(Write write, TimeSpan? timeout, CancellationToken cancellationToken) =>
        _tickets.CommitAsync(write.IdempotencyKey, timeout, (ticket, left) => RunAsync(
            (write.Transaction, write.IsGroup, Ticket: ticket),
            static (router, sent, time) => sent.IsGroup ? router.ExecuteAsync(new PutGroup(sent.Transaction, sent.Ticket.Identity), time)
                : sent.Transaction.UsesFiles ? router.ExecuteAsync(new CommitFiles(sent.Transaction, sent.Ticket.Identity), time)
                : router.WriteAsync(sent.Transaction, sent.Ticket.Identity, time),
            static (sent, result) => Verdicts.OfWrite(sent.Transaction.Guards.Length, sent.Ticket.Id, result),
            left, write.Seen, timeToLive: null, ticket, cancellationToken), write.Transaction);

    private readonly record struct Write(Transaction Transaction, string? IdempotencyKey, StorePosition? Seen, bool IsGroup);
}
