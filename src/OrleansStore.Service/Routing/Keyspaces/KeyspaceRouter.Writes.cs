using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Writes and outcome queries (invariants "exactly once" and "unknown is not failed").</content>
internal sealed partial class KeyspaceRouter
{
    /// <summary>Finds the keyspaces and buckets of a transaction.</summary>
    /// <exception cref="StoreException">A keyspace does not exist, or a range lies in several buckets.</exception>
    public ValueTask<WritePlan> PlanWriteAsync(Transaction transaction, CancellationToken cancellationToken) =>
        transaction.UsesLocks || transaction.NamesKeyspaces ? PlanWithKeyspacesAsync(transaction, cancellationToken) : new(PlanInKeyspace(transaction));

    /// <summary>Finds the bucket of an ordered transaction.</summary>
    /// <exception cref="StoreException">The store is below feature level 3, or the transaction uses several buckets.</exception>
    public async ValueTask<WritePlan> PlanOrderedAsync(OrderedTransaction transaction, CancellationToken cancellationToken)
    {
        await RequireLevel3Async("A transaction with ranges or ordered steps", cancellationToken);
        return new WritePlan(this, new Transaction(transaction), OrderedPlacement.BucketOf(_map, transaction), split: null, keyspaces: null);
    }

    /// <summary>Performs a read-only transaction in one bucket as a linearizable read, without the log.</summary>
    public async ValueTask<StoreReply<WriteResult>> QueryAsync(WritePlan plan, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var tracker = new QueryTracker(plan.Transaction, since: null, _options);
        return new(plan.Bucket, RequestId.None, await _caller.CallAsync(PlanFor(_map, plan.Bucket, ReadConsistency.Linearizable), tracker, context, clock));
    }

    /// <remarks>
    /// Cancellation does not end the current attempt of a transaction over several buckets. Otherwise its keys would stay locked until the buckets presume
    /// this router dead.
    /// </remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply<WriteResult>> WriteAsync(
        WritePlan plan, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = StartClock(_client.Now, context, plan.Split is null ? cancellationToken : CancellationToken.None);
        await (plan.Keyspaces is { } keyspaces
            ? RefreshByteQuotasAsync(keyspaces, context)
            : RefreshByteQuotaAsync(plan.Transaction, context));
        var write = new PendingWrite(plan.Transaction, PlanFor(_map, plan.Bucket, ReadConsistency.Linearizable), context, clock);
        var (id, result) = plan.Split is { } split ? await TransactAsync(split, callersId, context, clock, cancellationToken)
            : callersId.Id == RequestId.None ? await WriteInSessionAsync(write)
            : (callersId.Id, await WriteAsync(write, RequestScope.Of(context.Principal).Apply(callersId)));
        return new(plan.Bucket, id, result);
    }

    public async ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken)
    {
        var bucket = BucketOf(key);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        var plan = PlanFor(_map, bucket, ReadConsistency.Linearizable);
        var tracker = new OutcomeTracker(RequestScope.Of(context.Principal).Apply(requestId), firstSent, _options);
        return new(bucket, requestId, await _caller.CallAsync(plan, tracker, context, clock));
    }

    public WriteResult ThrottledWrite() => new(WriteStatus.Throttled, Revision.None) { RetryAfter = _options.ThrottleDelay };

    private WritePlan PlanInKeyspace(Transaction transaction)
    {
        var map = _map;
        var split = ShareBucket(map, transaction, out var bucket) ? null : SplitTransaction.Create(map, transaction);
        return new WritePlan(this, transaction, bucket, split, keyspaces: null);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteResult> WriteAsync(PendingWrite write, RequestIdentity identity)
    {
        var tracker = new WriteTracker(write.Transaction, identity, _options);
        var result = await CallAsync(write, tracker);
        return tracker.IsAnswerUncertain ? await SettleAsync(write, identity.Id, result) : result;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(RequestId Id, WriteResult Result)> WriteInSessionAsync(PendingWrite write)
    {
        var scope = RequestScope.Of(write.Context.Principal);
        var sessions = _sessions.Of(write.Plan.Bucket, scope, _client.Now);
        for (var renewals = 0; !sessions.AreRefused(_client.Now); renewals++)
        {
            if (sessions.TryTake(_client.Now, _client.Wall) is not { } ticket)
            {
                if (scope.UserId != 0)
                {
                    // Other users may have used up the allowance for new sessions.
                    break;
                }

                return (RequestId.None, ThrottledWrite());
            }

            var tracker = new WriteTracker(write.Transaction, ticket, _options);
            WriteResult? result = null;
            var isIdSpent = false;
            try
            {
                result = await CallAsync(write, tracker);
                result = tracker.IsAnswerUncertain ? await SettleAsync(write, ticket.Id, result) : result;
                isIdSpent = tracker.IsIdSpent;
            }
            finally
            {
                // After an exception, the caller never learns the id and so cannot query the outcome.
                ticket.End(result, isIdSpent);
            }

            if (!isIdSpent)
            {
                return (ticket.CallersId, result);
            }

            if (renewals == _options.MaxSessionRenewals)
            {
                sessions.MarkRefused(_client.Now);
            }
        }

        // No session is available, or the local clock or that of a former leader is off by minutes. An idempotency key contains no timestamp.
        var id = sessions.MakeKey();
        return (id, await WriteAsync(write, new RequestIdentity(scope.Apply(id))));
    }

    /// <summary>Queries the final outcome of a write that a leader rejected without the log while another attempt may be in flight.</summary>
    /// <param name="write">The write.</param>
    /// <param name="id">Its id.</param>
    /// <param name="rejection">The leader's rejection.</param>
    private async ValueTask<WriteResult> SettleAsync(PendingWrite write, RequestId id, WriteResult rejection)
    {
        var outcome = await _caller.CallAsync(write.Plan, new OutcomeTracker(id, firstSent: null, _options), write.Context, write.Clock);
        return outcome.Status switch
        {
            OutcomeStatus.Applied or OutcomeStatus.Rejected when outcome.Result is { } result => result,

            // All other attempts are refused from now on, so the rejection is final.
            OutcomeStatus.NeverApplied => rejection,
            _ => new WriteResult(WriteStatus.OutcomeUnknown, Revision.None),
        };
    }

    /// <summary>Whether all keys of a transaction are in one bucket.</summary>
    /// <param name="map">The placement of the keys.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="first">The bucket of the first key.</param>
    /// <exception cref="StoreException">A range lies in several buckets.</exception>
    private static bool ShareBucket(PlacementMap map, Transaction transaction, out BucketId first)
    {
        BucketId? bucket = null;
        var isShared = true;
        foreach (var guard in transaction.Guards)
        {
            Join(guard.Key, guard.Kind == GuardKind.CompareRange);
        }

        foreach (var operation in transaction.AllOperations)
        {
            Join(operation.Key, operation.Kind is OperationKind.GetRange or OperationKind.DeleteRange);
        }

        // A transaction has at least one guard or operation.
        first = bucket!.Value;
        return isShared;

        void Join(StoreKey key, bool isPrefix)
        {
            // Keys are spread by hash: without a partition key a range lies in all buckets.
            if (isPrefix && map.BucketCount.Value > 1 && !KeyHash.IsFixedBy(key.Namespace, key.Bytes.Span))
            {
                throw new StoreException(
                    ErrorCode.CrossBucket,
                    "The keys of a range are spread over all buckets, unless their prefix names a partition key in braces, such as {cart-7}/.");
            }

            var own = map.BucketOf(key.Namespace, key.Bytes.Span);
            bucket ??= own;
            isShared &= own == bucket;
        }
    }

    private readonly record struct PendingWrite(Transaction Transaction, RoutePlan Plan, RequestContext Context, RequestClock Clock);
}
