using System.Runtime.CompilerServices;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Transactions;
using OrleansStore.Service.Routing.Writes;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Performs a planned write, in one bucket or as a transaction over several. Safe for concurrent use.</summary>
internal sealed class KeyspaceWriter(
    RouterEnvironment environment, KeyspaceRoutes routes, QuotaKeeper quotas, BucketWriter buckets, TransactionCoordinator transactions)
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
        using var clock = environment.StartClock(context, plan.Split is null ? cancellationToken : CancellationToken.None);
        await (plan.Keyspaces is { } keyspaces ? RefreshSizesAsync(keyspaces, context) : quotas.RefreshSizesAsync(plan.Transaction, context));
        var (id, result) = await (plan.Split is { } split
            ? transactions.TransactAsync(split, callersId, context, clock, cancellationToken)
            : buckets.WriteAsync(new PendingWrite(plan.Transaction, routes.ToLeader(plan.Bucket), context, clock), callersId));
        return new(plan.Bucket, id, result);
    }

    private static Task RefreshSizesAsync((KeyspaceRouter Router, Transaction Steps)[] keyspaces, RequestContext context) =>
        Task.WhenAll(keyspaces.Select(part => part.Router.Quotas.RefreshSizesAsync(part.Steps, context)));
}
