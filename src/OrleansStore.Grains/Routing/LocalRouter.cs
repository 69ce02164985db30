using System.Diagnostics;
using System.Runtime.CompilerServices;
using OrleansStore.Files.Requests;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Requests;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Files;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Steps;
using OrleansStore.Service.Tracing;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Routing;

/// <summary>The front for grains. It translates their calls into requests to this silo's pipeline, and returns caller errors as values.</summary>
/// <param name="engine">The store of this silo.</param>
/// <param name="keyspace">The name of the keyspace.</param>
/// <param name="credential">The caller's token; null for none.</param>
internal sealed class LocalRouter(StoreEngine engine, string keyspace, GrainCredential? credential) : IStoreRouter
{
    private const string DefaultKeyspace = global::OrleansStore.Placement.Keyspace.DefaultName;

    // The results of a silo that has not started its store yet. They are values because our exceptions lose their type when they cross a process boundary.
    private static readonly ReadResult NoRead = new(ReadStatus.Unavailable, null, Revision.None, LogIndex.None);
    private static readonly WriteResult NoWrite = new(WriteStatus.Unavailable, Revision.None);
    private static readonly PrefixDeletionResult NoDeletion = new(WriteStatus.Unavailable, 0);
    private static readonly ScanAnswer NoPage = new() { Status = ReadStatus.Unavailable };
    private static readonly OutcomeResult NoOutcome = new(OutcomeStatus.Unavailable);

    // How long a watch with an unknown token waits for the table of users. A client waits 7 s for the first event.
    private static readonly TimeSpan WatchEntryTimeout = TimeSpan.FromSeconds(2);

    // The terms of a request whose answer has the position that the caller has seen after it.
    private static readonly ReadTerms Tracked = new();

    public LocalRouter(StoreEngine engine)
        : this(engine, DefaultKeyspace, credential: null)
    {
    }

    public string KeyspaceName => keyspace;

    public IStoreRouter InKeyspace(string name) => new LocalRouter(engine, name, credential);

    public IStoreRouter WithToken(string token)
    {
        ArgumentNullException.ThrowIfNull(token);
        return new LocalRouter(engine, keyspace, new GrainCredential(token));
    }

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadConsistency consistency, TimeSpan timeout) =>
        RunAsync(new GetRequest(key, consistency), timeout, terms: null, static reply => reply, NoRead);

    public ValueTask<RouterAnswer<ReadResult>> ReadAsync(StoreKey key, ReadTerms terms, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(terms);
        return RunAsync(new GetRequest(key, terms.Consistency), timeout, terms, static reply => reply, NoRead);
    }

    public ValueTask<RouterAnswer<WriteResult>> WriteAsync(Transaction transaction, RequestIdentity callersId, TimeSpan timeout)
    {
        // Steps on files have a message of their own.
        var request = transaction is { UsesFiles: false } ? TransactionRequests.Of(transaction, callersId) : new CommitRequest(transaction, callersId);
        return RunAsync(request, timeout, Tracked, static reply => reply, NoWrite);
    }

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, TimeSpan timeout) =>
        RunAsync(PageRequestOf(request), timeout, terms: null, PageOf, NoPage);

    public ValueTask<RouterAnswer<ScanAnswer>> ScanAsync(ScanRequest request, ReadTerms terms, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(terms);
        return RunAsync(PageRequestOf(request.At(terms.Consistency)), timeout, terms, PageOf, NoPage);
    }

    public ValueTask<RouterAnswer<PrefixDeletionResult>> DeletePrefixAsync(PrefixDeletion request, TimeSpan timeout) =>
        RunAsync(new DeletePrefixRequest(request), timeout, Tracked, WithoutBucket, NoDeletion);

    public ValueTask<RouterAnswer<TimeSpan?[]>> KeepLeasesAsync(UInt128[] leases, TimeSpan timeout) => RunAsync(
        new KeepLeasesRequest([.. leases.Select(static lease => new LeaseId(lease))]),
        timeout,
        terms: null,
        static times => WithoutBucket(times.ToArray()),
        new TimeSpan?[leases.Length]);

    public ValueTask<RouterAnswer<OutcomeResult>> GetOutcomeAsync(StoreKey key, RequestId requestId, WallTime? firstSent, TimeSpan timeout) =>
        RunAsync(new GetOutcomeRequest(key, requestId, firstSent), timeout, Tracked, static reply => reply, NoOutcome);

    public async ValueTask<RouterAnswer<TResult>> ExecuteAsync<TResult>(RouterRequest<TResult> request, TimeSpan timeout)
        where TResult : class
    {
        try
        {
            return (RouterAnswer<TResult>)await TranslateAsync(request, timeout);
        }
        catch (ArgumentException reason)
        {
            return new RouterAnswer<TResult> { Refusal = ErrorCode.BadRequest, Detail = reason.Message };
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
            var (store, context) = await EnterAsync("watch", WatchEntryTimeout);
            var events = store.WatchAsync(request, context, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await events.MoveNextAsync();
            return (events, null);
        }
        catch (Exception reason) when (AnswerTo(reason, new WatchEvent(WatchEventKind.Unavailable) { Detail = reason.Message }) is { } answer)
        {
            return (null, answer);
        }
    }

    /// <summary>Executes the request of the pipeline that matches an envelope, and returns the <see cref="RouterAnswer{T}"/> of its result type.</summary>
    private async ValueTask<object> TranslateAsync(object envelope, TimeSpan timeout)
    {
        return envelope switch
        {
            CountRecords count => await RunAsync(new ScanPageRequest(count.Scan.ToCount()), timeout, count.Terms, CountOf, new CountedRecords(NoPage)),
            GetGrouping => await RunAsync(
                new GroupCountRequest(), timeout, terms: null, static count => WithoutBucket(new Grouping(count)), new Grouping(0)),
            PutGroup group => await RunAsync(
                new CommitRequest(group.Transaction, group.Identity) { NeedsOneBucket = true, RecallsIfDivided = true },
                timeout, Tracked, static reply => reply, NoWrite),
            GetRecords get => await RunAsync(RequestOf(get), timeout, get.Terms, WithoutBucket, notServed: []),
            AcquireLock acquire => await WriteStepAsync(
                new AcquireLockRequest(KeyspaceName, acquire.Name, acquire.TimeToLive, acquire.Identity, TimeProvider.System)
                {
                    Nonce = acquire.Nonce,
                    Permits = acquire.Permits,
                    IsQueued = acquire.Waits,
                    Value = acquire.Value,
                }),
            KeepLock keep => await ReadStepAsync(new KeepLockRequest(keep.Token)),
            GetLock get => await ReadStepAsync(new GetLockRequest(get.Name)),
            ReleaseLock release => await WriteStepAsync(new ReleaseLockRequest(release.Token, release.Identity)),
            ListLocks list => await ListAsync(
                new ListLocksRequest(list.Prefix, list.Position, ScanRequest.MaxLimit, TimeProvider.System),
                static state => new LockSummary(state.First.Name, state.First.Fence, state.Value.ToArray(), state.Since, state.Holders, state.Waiters)),
            GrantLease grant => await RunAsync(
                new GrantLeaseRequest(grant.TimeToLive, grant.Identity) { Lease = grant.Lease },
                timeout,
                Tracked,
                static reply => new StoreReply<GrantedLease>(reply.Bucket, reply.RequestId, new GrantedLease(reply.Write!, reply.Value.Value)),
                new GrantedLease(NoWrite, UInt128.Zero)),
            KeepLease keep => await ReadStepAsync(new KeepLeaseRequest(keep.Lease)),
            GetLease get => await ReadStepAsync(new GetLeaseRequest(get.Lease)),
            RevokeLease revoke => await WriteStepAsync(new RevokeLeaseRequest(revoke.Lease, revoke.Identity)),
            ListLeases list => await ListAsync(
                new ListLeasesRequest(list.Position, ScanRequest.MaxLimit), static lease => new LeaseSummary(lease.Id.Value, lease.TimeToLive)),
            CallQueue queue => await QueueMessageCall.AnswerAsync(queue, timeout, left => EnterAsync("queue", left)),
            _ => await new CollectionCall(EnterOnTermsAsync, engine.CallMemory).TranslateAsync(envelope)
                ?? await new FileCall(EnterOnTermsAsync, engine.CallMemory).TranslateAsync(envelope)
                ?? throw new ArgumentException($"This silo does not support the request {envelope?.GetType().Name}.", nameof(envelope)),
        };

        async ValueTask<(IStoreService, RequestContext)> EnterOnTermsAsync(string operation, ReadTerms terms)
        {
            var (store, context) = await EnterAsync(operation, timeout);
            return (store, WithTerms(context, terms));
        }

        ValueTask<RouterAnswer<WriteResult>> WriteStepAsync<T>(StoreRequest<CoordinationReply<T>> request) =>
            RunAsync(request, timeout, Tracked, static reply => new StoreReply<WriteResult>(reply.Bucket, reply.RequestId, reply.Write!), NoWrite);

        ValueTask<RouterAnswer<ReadResult>> ReadStepAsync<T>(StoreRequest<CoordinationReply<T>> request) =>
            RunAsync(request, timeout, terms: null, static reply => new StoreReply<ReadResult>(reply.Bucket, reply.RequestId, reply.Read!), NoRead);

        ValueTask<RouterAnswer<ListingPage<TItem>>> ListAsync<T, TItem>(StoreRequest<CoordinationPage<T>> request, Func<T, TItem> describe) => RunAsync(
            request,
            timeout,
            terms: null,
            page => WithoutBucket(new ListingPage<TItem>(page.Status, [.. page.Items.Select(describe)], page.Next, page.RetryAfter)),
            new ListingPage<TItem>(ReadStatus.Unavailable, []));
    }

    private static GetManyRequest RequestOf(GetRecords get) =>
        get.Keys is { Length: > 0 and <= GetRecords.MaxKeys } keys
        && Array.TrueForAll(keys, static key => !key.IsDefault && key.Namespace == NamespaceId.Default)
            ? new([.. keys], StoreLimits.MaxValueBytes)
            : throw new ArgumentException($"A batch of gets needs from 1 to {GetRecords.MaxKeys} keys of the default namespace.", nameof(get));

    /// <summary>Executes a request for the current caller.</summary>
    /// <param name="request">The request.</param>
    /// <param name="timeout">Its time limit.</param>
    /// <param name="terms">The position that the caller has seen, and its staleness limit; null if the answer needs no position.</param>
    /// <param name="translate">Converts the reply.</param>
    /// <param name="notServed">The result if the store cannot serve the request now.</param>
    private async ValueTask<RouterAnswer<T>> RunAsync<TReply, T>(
        StoreRequest<TReply> request, TimeSpan timeout, ReadTerms? terms, Func<TReply, StoreReply<T>> translate, T notServed)
        where T : class
    {
        TraceSpan? span = null;
        try
        {
            span = StoreActivities.IsOn ? StartSpan() : null;
            var (store, context) = await EnterAsync(request.OperationName ?? (request is StepRequest ? "write" : "lock-or-lease"), timeout);
            context = (terms is null ? context : WithTerms(context, terms)) with { Trace = span };
            if (((request as CommitRequest)?.Transaction ?? (request as StepRequest)?.Transaction) is { } transaction)
            {
                ValueSizes.Checked(transaction);
            }

            var (bucket, id, result) = translate(await store.ExecuteAsync(request, context, CancellationToken.None));
            return new RouterAnswer<T> { Result = result, Bucket = bucket, RequestId = id, Position = context.Seen?.ToString() };
        }
        catch (Exception reason) when (AnswerTo(reason, notServed) is { } answer)
        {
            return answer;
        }
        finally
        {
            span?.End(status: null, isError: false);
        }
    }

    private ScanPageRequest PageRequestOf(ScanRequest scan) => new(scan) { Reserve = () => scan.CutTo(engine.CallMemory.PageBytes) };

    private TraceSpan? StartSpan() => TraceSpan.StartRequest(
        "grain call", ActivityKind.Server, StoreActivities.ParentOf(TraceParent.Current), engine.Store.Datacenter, isExplained: false, TimeProvider.System);

    private static StoreReply<T> WithoutBucket<T>(T result) => new(default, RequestId.None, result);

    private static StoreReply<CountedRecords> CountOf(ScanReply reply) =>
        WithoutBucket(new CountedRecords(PageOf(reply with { Records = [] }).Result, reply.Totals?.Count ?? 0, reply.CountedAt));

    // A scan answer cannot report a gap, so a page with lost buckets counts as not served.
    private static StoreReply<ScanAnswer> PageOf(ScanReply reply) => WithoutBucket(reply.LostBuckets > 0 ? NoPage : new ScanAnswer
    {
        Status = reply.Status,
        Records = reply.Records,
        Next = reply.Next?.ToArray(),
        RetryAfter = reply.RetryAfter,
        OldestRevision = reply.Oldest.Revision,
        OldestTime = reply.Gap?.CompleteSince ?? reply.Oldest.Time,
        IncompleteBuckets = reply.Gap?.Buckets ?? 0,
    });

    /// <summary>Authenticates the caller and opens the keyspace. A caller that is refused does not learn whether the keyspace exists.</summary>
    private async ValueTask<(IStoreService Store, RequestContext Context)> EnterAsync(string operation, TimeSpan timeout)
    {
        var (store, access) = (engine.Store, engine.Access!);
        var caller = credential is null ? GrainCredential.WithoutToken(access) : await credential.AuthenticateAsync(access.Authenticator, timeout);
        var context = new RequestContext(timeout, caller);
        await store.RequireEntryAsync(operation, KeyspaceName, context, CancellationToken.None);
        return (keyspace == DefaultKeyspace ? store : await store.OpenKeyspaceAsync(keyspace, CancellationToken.None), context);
    }

    /// <exception cref="ArgumentException">The position in the terms is invalid.</exception>
    private static RequestContext WithTerms(RequestContext context, ReadTerms terms)
    {
        var seen = new StorePosition();
        return string.IsNullOrEmpty(terms.After) || StorePosition.TryParse(terms.After, out seen)
            ? context with { Seen = seen, MaxStaleness = terms.MaxStaleness, PrefersNearby = terms.PrefersNearby }
            : throw new ArgumentException("The position in the read terms is not a position that a store returned.", nameof(terms));
    }

    /// <summary>Converts an exception to a response, or returns null if the exception indicates a bug.</summary>
    private static RouterAnswer<T>? AnswerTo<T>(Exception reason, T notServed)
        where T : class => reason switch
    {
        // Not a refusal, which a client would not retry.
        StoreException { Code: ErrorCode.AccessStale } => new() { Result = notServed, TransientError = ErrorCode.AccessStale, Detail = reason.Message },
        StoreException { IsTransient: true } => new RouterAnswer<T> { Result = notServed },
        StoreException refused => new RouterAnswer<T> { Refusal = refused.Code, Detail = refused.Message },
        ArgumentException => new RouterAnswer<T> { Refusal = ErrorCode.BadRequest, Detail = reason.Message },
        _ => null,
    };
}
