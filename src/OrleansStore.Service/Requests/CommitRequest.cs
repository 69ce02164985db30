using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Performs a transaction. A put, a delete and an increment are transactions of one step.</summary>
/// <param name="transaction">The transaction.</param>
/// <param name="identity">The caller's id for all attempts, or the default value to have an id assigned.</param>
internal sealed class CommitRequest(Transaction transaction, RequestIdentity identity) : DataRequest<StoreReply<WriteResult>>
{
    private WritePlan _plan;

    public Transaction Transaction => transaction;

    public RequestIdentity Identity => identity;

    public override string OperationName => "write";

    public override bool OutlivesCaller => _plan.Split is not null;

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await base.ValidateAsync(router, context, cancellationToken);
        _plan = await router.PlanWriteAsync(transaction, cancellationToken);
    }

    public override void RequireAccess(AccessCheck access)
    {
        if (_plan.Keyspaces is null)
        {
            RequireAccess(access.In(_plan.Router.Map.Keyspace), _plan.Transaction);
        }

        foreach (var (router, steps) in _plan.Keyspaces ?? [])
        {
            RequireAccess(access.In(router.Map.Keyspace), steps);
        }
    }

    public override ValueTask<StoreReply<WriteResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        _plan.Router.WriteAsync(_plan, identity, context, cancellationToken);

    public override string StatusOf(StoreReply<WriteResult> result) => result.Result.Status.ToString();

    protected override bool TryTakeQuota(KeyspaceRouter router) => _plan.Keyspaces is { } keyspaces
        ? Array.TrueForAll(keyspaces, static part => part.Router.TryTakeQuota(part.Steps))
        : _plan.Router.TryTakeQuota(_plan.Transaction);

    protected override StoreReply<WriteResult> Throttled(KeyspaceRouter router) => new(_plan.Bucket, identity.Id, router.ThrottledWrite());

    private static void RequireAccess(AccessCheck access, Transaction steps)
    {
        foreach (var guard in steps.Guards)
        {
            access.Records(guard.Kind == GuardKind.CompareRange ? StoreAction.Scan : StoreAction.Read, guard.Key);
        }

        foreach (var step in steps.AllOperations)
        {
            if (!step.IsRead && step.Key.Namespace == NamespaceId.System && !LockToken.IsPlace(step.Key) && !LeaseId.IsLease(step.Key))
            {
                throw new StoreException(ErrorCode.Forbidden, "Only the store can change its system records.");
            }

            var action = step.Kind switch
            {
                OperationKind.Get => StoreAction.Read,
                OperationKind.GetRange => StoreAction.Scan,
                OperationKind.DeleteRange => StoreAction.DeleteRange,
                _ => StoreAction.Write,
            };
            access.Records(action, step.Key);
            if (step.Kind == OperationKind.Increment)
            {
                // The result reveals the previous value.
                access.Records(StoreAction.Read, step.Key);
            }
        }
    }
}
