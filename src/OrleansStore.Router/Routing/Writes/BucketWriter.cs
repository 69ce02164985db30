using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Placement;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Leases;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Service.Routing.Writes;

/// <summary>Writes to one bucket of a keyspace, and queries outcomes. Safe for concurrent use.</summary>
/// <remarks>It upholds the invariants "exactly once" and "unknown is not failed".</remarks>
internal sealed class BucketWriter(RouterEnvironment environment, KeyspaceRoutes routes, FormerResults formerResults)
{
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(5);

    private readonly SessionPools _sessions = new(environment.Options, environment.Random, environment.Metrics);
    private readonly LeaseRegistrar _leases = new(environment, routes);

    /// <summary>Performs a write under the caller's id, or in a session of this router if the caller has none.</summary>
    /// <returns>The id by which the caller can query the outcome, and the result.</returns>
    /// <exception cref="BucketSplitException">A split has divided the keys of the write, which has had no effect.</exception>
    public ValueTask<(RequestId Id, WriteResult Result)> WriteAsync(in PendingWrite write, RequestIdentity callersId) =>
        callersId.Id == RequestId.None ? WriteInSessionAsync(write) : WriteWithIdAsync(write, callersId);

    /// <summary>Performs a write of the store itself, without an id and without the limits for callers. The write must be idempotent.</summary>
    /// <returns>The result; <see cref="WriteStatus.Unavailable"/> if the bucket belongs to another keyspace.</returns>
    /// <remarks>Only an outbox message may ignore which keys the bucket has. Other writes name the map that has chosen it.</remarks>
    public ValueTask<WriteResult> DeliverAsync(BucketId target, Transaction delivery, CancellationToken cancellationToken) =>
        DeliverAsync(routes.Map, target, delivery, cancellationToken);

    /// <summary>Performs such a write in a bucket of the given map.</summary>
    /// <exception cref="BucketSplitException">The bucket has split since.</exception>
    public async ValueTask<WriteResult> DeliverAsync(PlacementMap map, BucketId target, Transaction delivery, CancellationToken cancellationToken)
    {
        if (target.Keyspace != map.Keyspace || !map.Contains(target))
        {
            return new WriteResult(WriteStatus.Unavailable, Revision.None);
        }

        var context = new RequestContext(DeliveryTimeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, cancellationToken);
        return await environment.Caller.CallAsync(
            routes.ToLeader(map, target), new WriteTracker(delivery, default(RequestIdentity), environment.Options), context, clock);
    }

    /// <summary>Performs a read-only ordered transaction in one bucket as a linearizable read, without the log.</summary>
    public async ValueTask<StoreReply<WriteResult>> QueryAsync(Transaction transaction, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);
        var tracker = new QueryTracker(transaction, since: null, environment.Options);
        while (true)
        {
            try
            {
                var map = routes.Map;
                var bucket = OrderedPlacement.BucketOf(map, transaction.Ordered!);
                return new(bucket, RequestId.None, await environment.Caller.CallAsync(routes.ToLeader(map, bucket), tracker, context, clock));
            }
            catch (BucketSplitException)
            {
                // The next plan knows the split.
            }
        }
    }

    /// <summary>Queries the outcome of an earlier write to the bucket of a key.</summary>
    public async ValueTask<StoreReply<OutcomeResult>> GetOutcomeAsync(
        StoreKey key, RequestId requestId, WallTime? firstSent, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);
        var outcome = await SettleAsync(requestId);
        if (routes.Map.Grows && outcome.Status is OutcomeStatus.NeverApplied or OutcomeStatus.Expired)
        {
            // The write may have been a put of a batch.
            var ofBatch = await SettleAsync(RequestScope.OfSlot(key).Apply(requestId));
            outcome = ofBatch.Status == OutcomeStatus.NeverApplied ? outcome : ofBatch;
        }

        return new(routes.BucketOf(key), requestId, outcome);

        ValueTask<OutcomeResult> SettleAsync(RequestId id)
        {
            var tracker = new OutcomeTracker(RequestScope.Of(context.Principal).Apply(id), firstSent, environment.Options)
            {
                Slots = RouterEnvironment.LimitToSlots(new(id), routes.Map.Grows).IsPerSlot ? SlotSet.Of(SlotSet.NumberOf(key)) : null,
            };
            return routes.CallOwnerAsync(key, tracker, context, clock);
        }
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<(RequestId Id, WriteResult Result)> WriteWithIdAsync(PendingWrite write, RequestIdentity callersId)
    {
        var identity = RequestScope.Of(write.Context.Principal).Apply(callersId);
        var tracker = new WriteTracker(write.Transaction, identity, environment.Options);
        return (callersId.Id, await SendAsync(write, tracker, identity));
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<(RequestId Id, WriteResult Result)> WriteInSessionAsync(PendingWrite write)
    {
        var scope = RequestScope.Of(write.Context.Principal);
        var now = environment.Now;
        var sessions = _sessions.Of(write.Plan.Bucket, scope, now);
        for (var renewals = 0; !sessions.AreRefused(now); renewals++)
        {
            if (sessions.TryTake(now, environment.Wall, limitsAge: routes.Map.Grows) is not { } ticket)
            {
                if (scope.UserId != 0)
                {
                    // Other users may have used up the allowance for new sessions.
                    break;
                }

                return (RequestId.None, environment.ThrottledWrite());
            }

            var tracker = new WriteTracker(write.Transaction, ticket, environment.Options);
            WriteResult? result = null;
            var isIdSpent = false;
            try
            {
                result = await SendAsync(write, tracker, new RequestIdentity(ticket.Id));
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

            now = environment.Now;
            if (renewals == environment.Options.MaxSessionRenewals)
            {
                sessions.MarkRefused(now);
            }
        }

        // No session is available, or the local clock or that of a former leader is off by minutes. An idempotency key contains no timestamp.
        return await WriteWithIdAsync(write, RouterEnvironment.LimitToSlots(new(environment.CreateRequestKey()), routes.Map.Grows));
    }

    /// <summary>Sends a write until its result is final. It follows its keys through splits under the same id, whose result follows them too.</summary>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<WriteResult> SendAsync(PendingWrite write, WriteTracker tracker, RequestIdentity id)
    {
        try
        {
            if (write.Transaction.UsesLeases)
            {
                await _leases.AnticipateAsync(write);
            }

            var result = await environment.Caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
            if (LeaseRegistrar.NeedsFollowUp(result))
            {
                result = await _leases.FollowUpAsync(write, tracker, result);
            }

            if (result.Status == WriteStatus.ClaimsNeeded)
            {
                result = await RetryWithTicketsAsync(write, tracker, result);
            }

            return tracker.IsAnswerUncertain ? await ConfirmRejectionAsync(write, id, result) : result;
        }
        catch (BucketSplitException)
        {
            if (routes.Map is var map && OrderedPlacement.FindBucket(map, write.Transaction) is { } heir)
            {
                return await SendAsync(write with { Plan = routes.ToLeader(map, heir) }, tracker, id);
            }

            if (tracker.MayBeInFlight && await FindLostResultAsync(write, id) is { } lost)
            {
                return lost;
            }

            throw;
        }
    }

    /// <summary>Claims the unique values that a write gains, and repeats it under the same id. The bucket has not remembered its refusal.</summary>
    private async Task<WriteResult> RetryWithTicketsAsync(PendingWrite write, WriteTracker tracker, WriteResult result)
    {
        var (claims, steps) = (new ClaimRun(), new StepSender(environment, routes, write.Context, write.Clock));
        while (result.Status == WriteStatus.ClaimsNeeded)
        {
            var needed = NeededClaims.Of(result);
            if (await claims.TryAcquireAsync(steps, needed, key => ClaimRun.Writes(write.Transaction, needed.Succeeded, key)) is { } failure)
            {
                return tracker.MayBeInFlight ? tracker.GiveUp() : failure;
            }

            tracker.UseTickets(claims.Tickets);
            result = await environment.Caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
            result = LeaseRegistrar.NeedsFollowUp(result) ? await _leases.FollowUpAsync(write, tracker, result) : result;
        }

        return result;
    }

    /// <summary>Returns null if no attempt was decided before the split. None can be afterwards, because all carry the older number of splits.</summary>
    private async Task<WriteResult?> FindLostResultAsync(PendingWrite write, RequestIdentity id) =>
        write.Transaction.Ordered is null && write.Transaction.AllOperations.All(static step => step.IsRead || step.Key.Namespace != NamespaceId.System)
            ? await formerResults.FindAsync(SplitTransaction.Create(routes, write.Transaction), id, write.Context, write.Clock)
            : new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);

    /// <summary>Queries the final outcome of a write that a leader rejected without the log while another attempt may be in flight.</summary>
    /// <param name="write">The write.</param>
    /// <param name="id">Its id.</param>
    /// <param name="rejection">The leader's rejection.</param>
    private async ValueTask<WriteResult> ConfirmRejectionAsync(PendingWrite write, RequestIdentity id, WriteResult rejection)
    {
        var tracker = new OutcomeTracker(id.Id, firstSent: null, environment.Options) { Slots = id.IsPerSlot ? SlotSet.Of(write.Transaction) : null };
        var outcome = await environment.Caller.CallAsync(write.Plan, tracker, write.Context, write.Clock);
        return outcome.Status switch
        {
            OutcomeStatus.Applied or OutcomeStatus.Rejected when outcome.Result is { } result => result,

            // All other attempts are refused from now on, so the rejection is final.
            OutcomeStatus.NeverApplied => rejection,
            _ => new WriteResult(WriteStatus.OutcomeUnknown, Revision.None),
        };
    }
}
