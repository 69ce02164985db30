using System.Collections.Concurrent;
using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Cross-bucket transactions. If this router abandons one, the leaders of its buckets commit or abort it themselves.</content>
internal sealed partial class KeyspaceRouter
{
    // The timeout for sending the decision to all participants. A participant that misses it queries the others.
    private static readonly TimeSpan DecisionTimeout = TimeSpan.FromSeconds(5);

    // Notifications of finished attempts are collected for this long and sent in one batch.
    private static readonly TimeSpan FinishDelay = TimeSpan.FromSeconds(1);

    private static readonly WriteResult NoKeyspace = new(WriteStatus.Unavailable, Revision.None);

    private readonly ConcurrentDictionary<BucketId, FinishedParts> _finishedParts = new();

    // How far each bucket's time is ahead of the local clock. Set only for buckets that refused the local time.
    private readonly ConcurrentDictionary<BucketId, TimeSpan> _bucketLeads = new();

    /// <inheritdoc/>
    public async ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(settlement);
        if (bucket.Keyspace != _map.Keyspace)
        {
            await (FindKeyspace(bucket.Keyspace)?.SettleAsync(bucket, settlement, cancellationToken) ?? ValueTask.CompletedTask);
            return;
        }

        var context = new RequestContext(DecisionTimeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        ImmutableArray<(BucketId Bucket, PartId Id)> all =
            [(bucket, settlement.Id), .. settlement.Others.Select(other => (other.Bucket, settlement.Id with { Made = other.Made }))];
        var verdict = settlement.IsCommitted ? PartVerdict.Commit : await FindVerdictAsync(all, settlement.IsLate, context, clock);
        if (verdict is { } found)
        {
            await SendDecisionAsync(all, found, context, clock);
        }
    }

    /// <summary>Queries the votes of the other participants of a transaction.</summary>
    /// <returns>The decision; null if there is none yet.</returns>
    private async ValueTask<PartVerdict?> FindVerdictAsync(
        ImmutableArray<(BucketId Bucket, PartId Id)> all, bool isLate, RequestContext context, RequestClock clock)
    {
        // Use ascending order, like a sequential prepare. If that is still waiting at one bucket, the later ones are not prepared yet and must not be forced to
        // vote no.
        var (query, verdict) = (isLate ? PartVerdict.Settle : PartVerdict.Ask, (PartVerdict?)PartVerdict.Commit);
        foreach (var (bucket, id) in all.Skip(1))
        {
            var vote = await ResolveAsync(bucket, new ResolveCommand(WallTime.Zero, id, query), context, clock);
            if (vote.Status == VoteStatus.No)
            {
                return PartVerdict.Abort;
            }

            if (vote.Status == VoteStatus.None)
            {
                (query, verdict) = (PartVerdict.Ask, null);
            }
        }

        return verdict;
    }

    private ValueTask<Vote> AskAsync(BucketId bucket, BucketCommand command, bool waits, RequestContext context, RequestClock clock) =>
        FindPlan(bucket) is { } plan
            ? _caller.CallAsync(plan, new VoteTracker(command, waits, _options), context, clock)
            : new(new Vote(VoteStatus.None, NoKeyspace));

    private RoutePlan? FindPlan(BucketId bucket) => RouterOf(bucket) is { } router ? router.PlanFor(router._map, bucket, ReadConsistency.Linearizable) : null;

    private async Task SendDecisionAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict, RequestContext context, RequestClock clock)
    {
        var answers = await Task.WhenAll(
            all.Select(part => ResolveAsync(part.Bucket, new ResolveCommand(WallTime.Zero, part.Id, verdict), context, clock).AsTask()));

        // A participant forgets an attempt only after it has learned that all participants committed.
        if (verdict == PartVerdict.Commit
            && Array.TrueForAll(answers, static vote => vote.Status == VoteStatus.Committed || vote.Result.Status == WriteStatus.RequestExpired))
        {
            foreach (var (bucket, id) in all)
            {
                var finished = _finishedParts.GetOrAdd(bucket, static _ => new FinishedParts());
                if (finished.Add(id))
                {
                    // Not awaited. If the notification is lost, the bucket's leader finds out by itself.
                    _ = FinishAsync(bucket, finished);
                }
            }
        }
    }

    private async Task FinishAsync(BucketId bucket, FinishedParts finished)
    {
        await Task.Delay(FinishDelay, _time);
        while (finished.Take() is { IsEmpty: false } taken)
        {
            var context = new RequestContext(DecisionTimeout, InternalPrincipal.Store);
            using var clock = StartClock(_client.Now, context, CancellationToken.None);
            await AskAsync(bucket, new ResolveCommand(WallTime.Zero, taken[0], PartVerdict.Ask, taken), waits: false, context, clock);
        }
    }

    private async ValueTask<(RequestId Id, WriteResult Result)> TransactAsync(
        SplitTransaction split, RequestIdentity callersId, RequestContext context, RequestClock clock, CancellationToken cancellationToken)
    {
        // A caller may later query the outcome of its own id, so such a transaction must go through the logs.
        if (split.Whole.IsReadOnly && callersId.Id.Form != RequestIdForm.Opaque && await new InstantRead(split, QueryAsync).RunAsync() is { } read)
        {
            return (callersId.Id, read);
        }

        var port = new TransactionPort(this, context, clock);
        while (true)
        {
            // Use an idempotency key, because a session belongs to a single bucket.
            var identity = callersId.Id == RequestId.None ? new RequestIdentity(_sessions.Of(new BucketId(0)).MakeKey()) : callersId;
            var result = await new TransactionRun(split, RequestScope.Of(context.Principal).Apply(identity), port).RunAsync(cancellationToken);
            if (callersId.Id != RequestId.None || !split.Whole.IsReadOnly || !result.Steps.Any(static step => step.IsCompacted))
            {
                return (identity.Id, result);
            }

            // A response was lost, and the bucket has since compacted the records that were read. A read-only transaction can safely run again.
        }

        ValueTask<WriteResult> QueryAsync(TransactionShare share, Revision? since) =>
            FindPlan(share.Bucket) is { } plan
                ? _caller.CallAsync(plan, new QueryTracker(share.Transaction, since, _options), context, clock)
                : new(NoKeyspace);
    }

    private sealed class TransactionPort(KeyspaceRouter router, RequestContext context, RequestClock clock) : ITransactionPort
    {
        public WriteResult Throttled => router.ThrottledWrite();

        public UInt128 CreateAttempt() => new(router._random.NextUInt64(), router._random.NextUInt64());

        public WallTime TimeOf(BucketId bucket) => router._client.Wall + router._bucketLeads.GetValueOrDefault(bucket);

        public void LearnTime(BucketId bucket, WallTime time) => router._bucketLeads[bucket] = time - router._client.Wall;

        public bool IsInReach(BucketId bucket) =>
            router.RouterOf(bucket) is { } own && own._map is var map && map.Contains(bucket) && own.ReachesMajority(map, bucket);

        public ValueTask<Vote> AskAsync(BucketId bucket, BucketCommand command, bool waits) => router.AskAsync(bucket, command, waits, context, clock);

        public void SendDecision(SplitTransaction split, PartId[] ids, PartVerdict verdict) =>

            // Not awaited: the task has its own timeout, and a participant that misses the decision asks for it.
            _ = SendDecisionAsync([.. split.Shares.Select((share, i) => (share.Bucket, ids[i]))], verdict);

        public async ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share)
        {
            if (router.RouterOf(share.Bucket) is not { } own)
            {
                return NoKeyspace;
            }

            var write = new PendingWrite(share.Transaction, own.PlanFor(own._map, share.Bucket, ReadConsistency.Linearizable), context, clock);
            foreach (var lease in LeasesOf(share.Transaction))
            {
                var registered = await own.RegisterBucketAsync(lease, write);
                if (registered.Status != WriteStatus.Applied)
                {
                    return new WriteResult(
                        registered.Status == WriteStatus.PreconditionFailed ? WriteStatus.LeaseEnded
                            : registered.Status == WriteStatus.OutcomeUnknown ? WriteStatus.Unavailable
                            : registered.Status,
                        Revision.None)
                    {
                        RetryAfter = registered.RetryAfter,
                    };
                }
            }

            return null;
        }

        public async ValueTask<bool> PauseAsync(int attempt)
        {
            // A random backoff lets conflicting transactions finish before this one retries.
            var longest = router._options.FirstRetryDelay * Math.Min(1 << Math.Min(attempt, 5), 20);
            var pause = longest * ((1 + router._random.Next(1024)) / 1024.0);
            if (pause >= clock.LastAttempt - router._client.Now)
            {
                return false;
            }

            try
            {
                await Task.Delay(pause, router._time, clock.Token);
                return true;
            }
            catch (OperationCanceledException) when (clock.Token.IsCancellationRequested)
            {
                return false;
            }
        }

        private async Task SendDecisionAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict)
        {
            var own = new RequestContext(DecisionTimeout, InternalPrincipal.Store);
            using var time = router.StartClock(router._client.Now, own, CancellationToken.None);
            await router.SendDecisionAsync(all, verdict, own, time);
        }
    }
}
