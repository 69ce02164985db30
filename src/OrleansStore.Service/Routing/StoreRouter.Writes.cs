using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing;

/// <content>Writes and outcome queries (invariants "exactly once" and "unknown is not failed").</content>
public sealed partial class StoreRouter
{
    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreReply<WriteResult>> WriteAsync(
        Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        CheckTimeout(context);
        transaction = transaction.UsesLocks ? await LocateLocksAsync(transaction, cancellationToken) : transaction;
        if (transaction.NamesKeyspaces)
        {
            return await WriteSpanningAsync(transaction, callersId, context, cancellationToken);
        }

        Demand(transaction, context);
        var map = _map;
        var split = ShareBucket(map, transaction, out var bucket, out _) ? null : SplitTransaction.Create(map, transaction);
        return !TryAdmit(transaction) ? Throttle(bucket, callersId)
            : split is null ? await PerformAsync(transaction, bucket, split: null, WeighAsync(transaction, context), callersId, context, cancellationToken)
            : await PerformOverBucketsAsync(split, bucket, WeighAsync(transaction, context), callersId, context, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("An outcome query needs a key.", nameof(key));
        }

        if (requestId.Form == RequestIdForm.None)
        {
            throw new ArgumentException("A request without identity has no outcome to ask for.", nameof(requestId));
        }

        if (firstSent is { IsStorable: false })
        {
            throw new ArgumentOutOfRangeException(nameof(firstSent), firstSent, "The time cannot be sent.");
        }

        CheckTimeout(context);
        Demand(context.Principal, new AccessRequest(StoreAction.SettleOutcome, key.Namespace, key.Bytes));
        var map = _map;
        var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
        if (!_inFlight.TryEnter())
        {
            _metrics.CountRequest("outcome", nameof(OutcomeStatus.Throttled), TimeSpan.Zero);
            return new(bucket, requestId, new OutcomeResult(OutcomeStatus.Throttled));
        }

        var started = _client.Now;
        var status = GaveUp;
        try
        {
            using var clock = StartClock(started, context, cancellationToken);
            var plan = PlanFor(map, bucket, ReadConsistency.Linearizable);
            var outcome = await _caller.CallAsync(plan, new OutcomeFate(requestId, firstSent, _options), context, clock);
            status = outcome.Status.ToString();
            return new(bucket, requestId, outcome);
        }
        finally
        {
            _inFlight.Exit();
            _metrics.CountRequest("outcome", status, _client.Now - started);
        }
    }

    /// <remarks>Cancellation ends the wait but not the attempt. Otherwise its keys would stay locked until the buckets presume this router dead.</remarks>
    private Task<StoreReply<WriteResult>> PerformOverBucketsAsync(
        SplitTransaction split, BucketId bucket, Task weighing, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken) =>
        PerformAsync(split.Whole, split.OnlyWriter is { } writer ? split.Shares[writer].Bucket : bucket, split, weighing, callersId, context, cancellationToken)
            .AsTask().WaitAsync(cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<StoreReply<WriteResult>> PerformAsync(
        Transaction transaction, BucketId bucket, SplitTransaction? split, Task weighing, RequestIdentity callersId, RequestContext context,
        CancellationToken cancellationToken)
    {
        if (!_inFlight.TryEnter())
        {
            return Throttle(bucket, callersId);
        }

        var started = _client.Now;
        var status = GaveUp;
        try
        {
            using var clock = StartClock(started, context, split is null ? cancellationToken : CancellationToken.None);
            await weighing;
            var write = new PendingWrite(transaction, PlanFor(_map, bucket, ReadConsistency.Linearizable), context, clock);
            var (id, result) = split is not null ? await TransactAsync(split, callersId, context, clock, cancellationToken)
                : callersId.Id == RequestId.None
                ? await WriteInSessionAsync(write)
                : (callersId.Id, await WriteAsync(write, callersId));
            status = result.Status.ToString();
            return new(bucket, id, result);
        }
        finally
        {
            _inFlight.Exit();
            _metrics.CountRequest("write", status, _client.Now - started);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<WriteResult> WriteAsync(PendingWrite write, RequestIdentity identity)
    {
        var fate = new WriteFate(write.Transaction, identity, _options);
        var result = await CallAsync(write, fate);
        return fate.IsAnswerUncertain ? await SettleAsync(write, identity.Id, result) : result;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(RequestId Id, WriteResult Result)> WriteInSessionAsync(PendingWrite write)
    {
        var sessions = _sessions.Of(write.Plan.Bucket);
        for (var renewals = 0; !sessions.AreRefused(_client.Now); renewals++)
        {
            if (sessions.TryTake(_client.Now, _client.Wall) is not { } ticket)
            {
                return (RequestId.None, ThrottledWrite());
            }

            var fate = new WriteFate(write.Transaction, ticket, _options);
            WriteResult? result = null;
            var isIdSpent = false;
            try
            {
                result = await CallAsync(write, fate);
                result = fate.IsAnswerUncertain ? await SettleAsync(write, ticket.Id, result) : result;
                isIdSpent = fate.IsIdSpent;
            }
            finally
            {
                // After an exception, the caller never learns the id and so cannot query the outcome.
                ticket.End(result, isIdSpent);
            }

            if (!isIdSpent)
            {
                return (ticket.Id, result);
            }

            if (renewals == _options.MaxSessionRenewals)
            {
                sessions.MarkRefused(_client.Now);
            }
        }

        // The local clock, or that of a former leader, is off by minutes. Use an idempotency key, which contains no timestamp.
        var id = sessions.MakeKey();
        return (id, await WriteAsync(write, new RequestIdentity(id)));
    }

    /// <summary>Queries the final outcome of a write that a leader rejected without the log while another attempt may be in flight.</summary>
    /// <param name="write">The write.</param>
    /// <param name="id">Its id.</param>
    /// <param name="rejection">The leader's rejection.</param>
    private async ValueTask<WriteResult> SettleAsync(PendingWrite write, RequestId id, WriteResult rejection)
    {
        var outcome = await _caller.CallAsync(write.Plan, new OutcomeFate(id, firstSent: null, _options), write.Context, write.Clock);
        return outcome.Status switch
        {
            OutcomeStatus.Applied or OutcomeStatus.Rejected when outcome.Result is { } result => result,

            // All other attempts are refused from now on, so the rejection is final.
            OutcomeStatus.NeverApplied => rejection,
            _ => new WriteResult(WriteStatus.OutcomeUnknown, Revision.None),
        };
    }

    private void Demand(Transaction transaction, RequestContext context)
    {
        foreach (var guard in transaction.Guards)
        {
            Demand(
                context.Principal,
                new AccessRequest(guard.Kind == GuardKind.CompareRange ? StoreAction.Scan : StoreAction.Read, guard.Key.Namespace, guard.Key.Bytes));
        }

        foreach (var operation in transaction.AllOperations)
        {
            if (!operation.IsRead && operation.Key.Namespace == NamespaceId.System && !LockToken.IsPlace(operation.Key) && !LeaseId.IsLease(operation.Key))
            {
                throw new StoreException(ErrorCode.Forbidden, "Only the store itself changes its own records.");
            }

            var action = operation.Kind switch
            {
                OperationKind.Get => StoreAction.Read,
                OperationKind.GetRange => StoreAction.Scan,
                OperationKind.DeleteRange => StoreAction.DeleteRange,
                _ => StoreAction.Write
            };
            Demand(context.Principal, new AccessRequest(action, operation.Key.Namespace, operation.Key.Bytes));
            if (operation.Kind == OperationKind.Increment)
            {
                // The result reveals the previous value, so an increment also needs read access.
                Demand(context.Principal, new AccessRequest(StoreAction.Read, operation.Key.Namespace, operation.Key.Bytes));
            }
        }
    }

    /// <summary>Whether all keys of a transaction are in one bucket.</summary>
    /// <param name="map">The placement of the keys.</param>
    /// <param name="transaction">The transaction.</param>
    /// <param name="first">The bucket of the first key.</param>
    /// <param name="other">Another one, if the result is false.</param>
    /// <exception cref="StoreException">A range lies in several buckets.</exception>
    private static bool ShareBucket(PlacementMap map, Transaction transaction, out BucketId first, out BucketId other)
    {
        BucketId? bucket = null;
        BucketId? second = null;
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
        other = second ?? first;
        return second is null;

        void Join(StoreKey key, bool isPrefix)
        {
            // Keys are spread by hash: without a partition key a range lies in all buckets.
            if (isPrefix && map.BucketCount.Value > 1 && !PartitionKey.IsNamedBy(key.Bytes.Span))
            {
                throw new StoreException(
                    ErrorCode.CrossBucket,
                    "The keys of a range are spread over all buckets, unless their prefix names a partition key in braces, as {cart-7}/ does.");
            }

            var own = map.BucketOf(key.Namespace, key.Bytes.Span);
            bucket ??= own;
            second = own != bucket ? own : second;
        }
    }

    private StoreReply<WriteResult> Throttle(BucketId bucket, RequestIdentity callersId)
    {
        _metrics.CountRequest("write", nameof(WriteStatus.Throttled), TimeSpan.Zero);
        return new(bucket, callersId.Id, ThrottledWrite());
    }

    private WriteResult ThrottledWrite() => new(WriteStatus.Throttled, Revision.None) { RetryAfter = _options.ThrottleDelay };

    private readonly record struct PendingWrite(Transaction Transaction, RoutePlan Plan, RequestContext Context, RequestClock Clock);
}
