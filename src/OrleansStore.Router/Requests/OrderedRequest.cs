using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Performs an ordered transaction. One that cannot change anything is served as a linearizable read.</summary>
/// <param name="transaction">The transaction.</param>
/// <param name="identity">The caller's id for all attempts, or the default value to have an id assigned.</param>
internal sealed class OrderedRequest(OrderedTransaction transaction, RequestIdentity identity = default) : DataRequest<StoreReply<WriteResult>>
{
    private WritePlan _plan;

    public override string OperationName => transaction.IsReadOnly ? "read" : "write";

    public override string? ChangeDescription =>
        transaction.Steps is [{ Kind: OrderedStepKind.LiftRevision } lift] ? $"lift the revision to {lift.Revision.Value}" : null;

    protected override (WorkKind Kind, int Cost) Work => WorkKind.Of(_plan.Transaction, spansBuckets: false);

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await base.ValidateAsync(router, context, cancellationToken);
        _plan = WritePlanner.PlanInKeyspace(router, new Transaction(transaction));
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.InKeyspace();
        foreach (var step in transaction.AllSteps)
        {
            RequireAccess(access, step.Requires.AsSpan());
            RequireAccess(access, step.Conditions.AsSpan());
            RequireAccess(access, step);
        }
    }

    public override ValueTask<StoreReply<WriteResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        transaction.IsReadOnly
            ? router.BucketWriter.QueryAsync(_plan.Transaction, context, cancellationToken)
            : router.Writer.WriteAsync(_plan, identity, context, cancellationToken);

    public override StoreReply<WriteResult> Mask(StoreReply<WriteResult> result, KeyspaceRouter router, in RequestContext context) =>
        result with { Result = RefusalMask.Apply(result.Result, router, context) };

    public override string StatusOf(StoreReply<WriteResult> result) => result.Result.Status.ToString();

    public override ErrorCode? ErrorOf(StoreReply<WriteResult> result) => result.Result.Status switch
    {
        WriteStatus.Applied => null,
        WriteStatus.OutcomeUnknown => ErrorCode.OutcomeUnknown,
        _ => ErrorCode.Unavailable,
    };

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(_plan.Transaction);

    protected override StoreReply<WriteResult> Throttled(KeyspaceRouter router) => new(_plan.Bucket, identity.Id, router.Environment.ThrottledWrite());

    private static void RequireAccess(AccessCheck access, ReadOnlySpan<StepCondition> conditions)
    {
        foreach (var first in conditions)
        {
            for (var condition = first; condition is not null; condition = condition.Alternative)
            {
                RequireRange(access, condition.Range, StoreAction.Read, StoreAction.Scan);
            }
        }
    }

    private static void RequireAccess(AccessCheck access, OrderedStep step)
    {
        switch (step.Kind)
        {
            case OrderedStepKind.Put:
                RequirePut(access, step, step.Write!.Key);
                break;
            case OrderedStepKind.Delete:
                RequireRange(access, step.Range, StoreAction.Write, StoreAction.DeleteRange);
                if (step.Options == PutOptions.ReturnPrevious)
                {
                    RequireRange(access, step.Range, StoreAction.Read, StoreAction.Scan);
                }

                break;
            case OrderedStepKind.Read:
                RequireRange(access, step.Range, StoreAction.Read, StoreAction.Scan);
                break;
            case OrderedStepKind.EndLease:
                access.Revoke(step.Lease!.Value);
                break;
            case OrderedStepKind.EndLeasesOf:
                RequireRange(access, step.Range, StoreAction.Write, StoreAction.DeleteRange);
                break;
            case OrderedStepKind.Compact:
                // A compaction hides the past of every key.
                access.Records(StoreAction.DeleteRange, NamespaceId.Default, default);
                break;
            case OrderedStepKind.LiftRevision:
                access.Operate();
                break;
        }
    }

    private static void RequirePut(AccessCheck access, OrderedStep step, StoreKey key)
    {
        access.Record(StoreAction.Write, key);
        if ((step.Options & (PutOptions.ReturnPrevious | PutOptions.SkipIfEqual)) != 0)
        {
            // The result reveals the previous value, or whether it equals a guess.
            access.Record(StoreAction.Read, key);
        }

        if (step.Lease is { } lease)
        {
            access.Attach(lease);
        }
    }

    private static void RequireRange(AccessCheck access, KeyRange range, StoreAction forKey, StoreAction forRange)
    {
        if (range.IsOneKey)
        {
            access.Record(forKey, new StoreKey(range.Namespace, range.Start));
        }
        else if (!range.IsEmpty)
        {
            access.Records(forRange, range);
        }
    }
}
