using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Jobs;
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

    /// <inheritdoc cref="WritePlan.NeedsOneBucket"/>
    public bool NeedsOneBucket { get; init; }

    /// <summary>Whether the request only asks for the result that it had before a split divided its keys.</summary>
    public bool OnlyRecalls { get; init; }

    /// <summary>Whether the request does the same if its keys turn out not to share a bucket and a slot.</summary>
    public bool RecallsIfDivided { get; init; }

    public override string OperationName => "write";

    public override bool OutlivesCaller => _plan.Split is not null;

    protected override (WorkKind Kind, int Cost) Work => WorkKind.Of(transaction, spansBuckets: _plan.Split is not null);

    /// <remarks>Validation opens the keyspaces that the steps name. The refusal must be the same whether or not they exist.</remarks>
    public override void RequireEntry(AccessCheck access)
    {
        base.RequireEntry(access);
        if (transaction is not ({ NamesKeyspaces: true } or { UsesLocks: true }))
        {
            return;
        }

        foreach (var guard in transaction.Guards)
        {
            if (guard.Keyspace is not null)
            {
                RequireAccess(access.InUnopened(guard.Keyspace), guard);
            }
            else if (guard.Kind == GuardKind.HoldsLock)
            {
                access.LockOfOtherKeyspace(LockToken.OfKey(guard.Key));
            }
        }

        foreach (var step in transaction.AllOperations)
        {
            if (step.Keyspace is not null)
            {
                RequireAccess(access.InUnopened(step.Keyspace), step);
            }
        }
    }

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await base.ValidateAsync(router, context, cancellationToken);
        _plan = await WritePlanner.PlanAsync(router, RawJobs.Admit(transaction), cancellationToken) with { NeedsOneBucket = NeedsOneBucket };
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        if (_plan.Keyspaces is null)
        {
            RequireAccess(access.In(_plan.Router.CheckedKeyspace), _plan.Transaction);
        }

        foreach (var (router, steps) in _plan.Keyspaces ?? [])
        {
            RequireAccess(access.In(router.CheckedKeyspace), steps);
        }
    }

    public override void RequireOpen(KeyspaceRouter router)
    {
        if (_plan.Keyspaces is null)
        {
            _plan.Router.RequireOpen();
        }

        foreach (var part in _plan.Keyspaces ?? [])
        {
            part.Router.RequireOpen();
        }
    }

    /// <remarks>A batch is not checked for twins, because an import must restore both.</remarks>
    public override ValueTask<StoreReply<WriteResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        NeedsOneBucket || OnlyRecalls || !transaction.AllOperations.Any(TwinCheck.AppliesTo)
            ? WriteAsync(context, cancellationToken)
            : CheckAndWriteAsync(router, context, cancellationToken);

    public override StoreReply<WriteResult> Mask(StoreReply<WriteResult> result, KeyspaceRouter router, in RequestContext context)
    {
        // The refusal does not name its keyspace.
        foreach (var (keyspace, steps) in result.Result.Refusal is null ? [] : _plan.Keyspaces ?? [(_plan.Router, _plan.Transaction)])
        {
            result = IsRefusedIn(steps, result.Result) ? result with { Result = RefusalMask.Apply(result.Result, keyspace, context) } : result;
        }

        return result;

        static bool IsRefusedIn(Transaction steps, WriteResult refused) => steps.AllOperations.Any(step => step.Key == refused.Refusal!.Document);
    }

    public override string StatusOf(StoreReply<WriteResult> result) => Enum.GetName(result.Result.Status)!;

    protected override bool TryTakeQuota(KeyspaceRouter router) => _plan.Keyspaces is { } keyspaces
        ? Array.TrueForAll(keyspaces, static part => part.Router.Quotas.TryTake(part.Steps))
        : _plan.Router.Quotas.TryTake(_plan.Transaction);

    protected override StoreReply<WriteResult> Throttled(KeyspaceRouter router) => new(_plan.Bucket, identity.Id, router.Environment.ThrottledWrite());

    private async ValueTask<StoreReply<WriteResult>> CheckAndWriteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var started = router.Now;
        return await TwinCheck.FindRefusalAsync(router, transaction, context, cancellationToken) is { } refusal
            ? new(_plan.Bucket, identity.Id, refusal)
            : await WriteAsync(context.After(router.Now - started), cancellationToken);
    }

    private ValueTask<StoreReply<WriteResult>> WriteAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var noted = context.MovesJobs ? Task.CompletedTask : NoteQueuesAsync(context.Timeout / 10);
        var reply = OnlyRecalls || (RecallsIfDivided && (_plan.Split is not null || _plan.SpansSlots))
            ? _plan.Router.Writer.RecallAsync(_plan, identity.Id, context, cancellationToken)
            : _plan.Router.Writer.WriteAsync(_plan, identity, context with { OmitsRevision = transaction.OmitsRevision }, cancellationToken);
        return noted.IsCompleted ? reply : AfterAsync(noted, reply);

        static async ValueTask<StoreReply<WriteResult>> AfterAsync(Task noted, ValueTask<StoreReply<WriteResult>> reply)
        {
            await noted;
            return await reply;
        }
    }

    private Task NoteQueuesAsync(TimeSpan patience) =>
        _plan.Keyspaces is { } keyspaces ? NoteQueuesAsync(keyspaces, patience) : _plan.Router.QueueNames.NoteAsync(_plan.Transaction, patience);

    private static Task NoteQueuesAsync((KeyspaceRouter Router, Transaction Steps)[] keyspaces, TimeSpan patience) =>
        Task.WhenAll(keyspaces.Select(part => part.Router.QueueNames.NoteAsync(part.Steps, patience)));

    private static void RequireAccess(AccessCheck access, Transaction steps)
    {
        foreach (var guard in steps.Guards)
        {
            RequireAccess(access, guard);
        }

        foreach (var step in steps.AllOperations)
        {
            RequireAccess(access, step);
        }
    }

    private static void RequireAccess(AccessCheck access, Guard guard)
    {
        switch (guard.Kind)
        {
            case var _ when guard.Role == StepRole.Planned:
                break;
            case GuardKind.HoldsLock:
                access.HeldLock(guard.Key);
                break;
            case GuardKind.CompareRange:
                access.Records(StoreAction.Scan, guard.Keys);
                break;
            default:
                access.Record(StoreAction.Read, guard.Key);
                break;
        }
    }

    /// <summary>Requires the rights for one step on records.</summary>
    public static void RequireAccess(AccessCheck access, Operation step)
    {
        if (step.Role == StepRole.Planned)
        {
            return;
        }

        if (!step.IsRead && step.Key.Namespace == NamespaceId.System && !LockToken.IsPlace(step.Key) && !LeaseId.IsLease(step.Key))
        {
            access.ChangeSystemRecord();
            return;
        }

        if (step.Kind is OperationKind.GetRange or OperationKind.DeleteRange)
        {
            access.Records(step.IsRead ? StoreAction.Scan : StoreAction.DeleteRange, step.Keys);
            return;
        }

        access.Record(step.IsRead ? StoreAction.Read : StoreAction.Write, step.Key);
        if (step.Kind == OperationKind.Increment)
        {
            // The result reveals the previous value.
            access.Record(StoreAction.Read, step.Key);
        }

        if (step.Owner is { Kind: RecordOwnerKind.Lease } lease)
        {
            access.Attach(new LeaseId(lease.Id));
        }
    }
}
