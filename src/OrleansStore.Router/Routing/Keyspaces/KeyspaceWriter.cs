using System.Runtime.CompilerServices;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Routing.Transactions;
using OrleansStore.Service.Routing.Writes;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Performs a planned write, in one bucket or as a transaction over several. Safe for concurrent use.</summary>
internal sealed class KeyspaceWriter(
    RouterEnvironment environment, KeyspaceRoutes routes, QuotaKeeper quotas, BucketWriter buckets, TransactionCoordinator transactions,
    FormerResults formerResults)
{
    /// <summary>Performs a write whose plan names the router of this keyspace.</summary>
    /// <remarks>
    /// Cancellation does not end the current attempt of a transaction over several buckets. Otherwise its keys would stay locked until the buckets presume
    /// this router dead.
    /// </remarks>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<StoreReply<WriteResult>> WriteAsync(
        WritePlan plan, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken)
    {
        if (plan is { NeedsOneBucket: true, Split: not null })
        {
            return new(plan.Bucket, callersId.Id, new WriteResult(WriteStatus.NotLeader, Revision.None));
        }

        callersId = RouterEnvironment.LimitToSlots(callersId, plan.Split?.Grows ?? plan.Map.Grows);
        using var clock = environment.StartClock(context, plan.Split is null ? cancellationToken : CancellationToken.None);
        await (plan.Keyspaces is { } keyspaces ? RefreshSizesAsync(keyspaces, context) : quotas.RefreshSizesAsync(plan.Transaction, context));
        try
        {
            var (id, result) = await (plan.Split is { } split
                ? transactions.TransactAsync(split, callersId, context, clock, cancellationToken)
                : buckets.WriteAsync(new PendingWrite(plan.Transaction, routes.ToLeader(plan.Map, plan.Bucket), context, clock), callersId));
            result = plan.HidesRevision && result.Status is WriteStatus.Applied or WriteStatus.NotFound ? result with { Revision = Revision.None } : result;
            return new(routes.Map == plan.Map && plan.Keyspaces is null ? plan.Bucket : FindPresentBucket(plan), id, result);
        }
        catch (BucketSplitException)
        {
            var divided = WritePlanner.PlanInKeyspace(plan.Router, plan.Transaction) with { NeedsOneBucket = plan.NeedsOneBucket };
            return await WriteAsync(divided, callersId, context.After(environment.Now - clock.Started), cancellationToken);
        }
    }

    /// <summary>Returns the result that a write had before a split divided its keys, or else a mismatch. It changes nothing.</summary>
    public async ValueTask<StoreReply<WriteResult>> RecallAsync(WritePlan plan, RequestId id, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);
        var identity = RouterEnvironment.LimitToSlots(new(RequestScope.Of(context.Principal).Apply(id)), plan.Map.Grows);
        var result = plan.Split is { } split ? await formerResults.FindAsync(split, identity, context, clock) : null;
        return new(plan.Bucket, id, result ?? new WriteResult(WriteStatus.IdempotencyMismatch, Revision.None));
    }

    // The revision of a write that has followed its keys to a child is a revision of that child.
    private BucketId FindPresentBucket(WritePlan plan) => plan.Split is null ? OrderedPlacement.FindBucket(routes.Map, plan.Transaction) ?? plan.Bucket
        : plan.Split.OnlyWriter is not null && plan.Split.PlanAgain() is { OnlyWriter: { } writer } present ? present.Shares[writer].Bucket
        : plan.Bucket;

    private static Task RefreshSizesAsync((KeyspaceRouter Router, Transaction Steps)[] keyspaces, RequestContext context) =>
        Task.WhenAll(keyspaces.Select(part => part.Router.Quotas.RefreshSizesAsync(part.Steps, context)));
}
