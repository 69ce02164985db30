using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Indexes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Performs a transaction that names documents or jobs, by translating it into one on records.</summary>
/// <remarks>It authorizes the steps and guards that have a role. The request for the translated transaction authorizes the others.</remarks>
/// <param name="transaction">The transaction.</param>
/// <param name="identity">The caller's id for all attempts, or the default value.</param>
/// <param name="target">Performs the translated transaction.</param>
internal sealed class StepRequest(Transaction transaction, RequestIdentity identity, IStepTarget target) : StoreRequest<StoreReply<WriteResult>>
{
    private const int MaxJobIds = 100;

    private readonly Dictionary<string, KeyspaceRouter> _keyspaces = [];

    public Transaction Transaction => transaction;

    /// <summary>The longest document that a patch may produce.</summary>
    public int MaxValueBytes { get; init; } = StoreLimits.DefaultMaxValueBytes;

    /// <summary>The W3C trace parent that new jobs keep; null for none.</summary>
    public string? Trace { get; init; }

    public override string? OperationName => null;

    public override string AuditName => "write";

    public override bool UsesRecords => true;

    private IEnumerable<Operation> Steps => transaction.AllOperations.Where(static step => step.Role != StepRole.Record);

    private IEnumerable<Guard> Guards => transaction.Guards.Where(static guard => guard.Role != StepRole.Record);

    /// <summary>Creates a translated transaction.</summary>
    /// <exception cref="StoreException">It exceeds a limit, or changes a key twice.</exception>
    public static Transaction Create(List<Guard> guards, List<Operation> operations)
    {
        try
        {
            return new Transaction([.. guards], [.. operations], StoreLimits.MaxValueBytes);
        }
        catch (ArgumentException mistake)
        {
            const string Message = "The transaction changes a document twice, or is too large. A step on a document or a job can count as two.";
            throw new StoreException(ErrorCode.BadRequest, $"{Message} {mistake.Message}", innerException: mistake);
        }
    }

    public override void RequireEntry(AccessCheck access)
    {
        access.Client();
        foreach (var keyspace in Steps.Select(static step => step.Keyspace).Concat(Guards.Select(static guard => guard.Keyspace)).OfType<string>())
        {
            // Validation opens the keyspace. The refusal must be the same whether or not it exists.
            access.Enter(keyspace);
        }
    }

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(context.Timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(context.Timeout, router.Options.MaxTimeout);
        var ids = 0;
        foreach (var step in Steps)
        {
            ids += JobPlanner.IdOf(step) is not null && step.Role == StepRole.Job ? 1 : 0;
            Check(step);
            await OpenAsync(step.Keyspace);
        }

        foreach (var guard in Guards)
        {
            Check(guard);
            await OpenAsync(guard.Keyspace);
        }

        if (ids > MaxJobIds)
        {
            // The note of the plan may need a token for each.
            throw Invalid($"The transaction has {ids} steps that name a job by its id. At most {MaxJobIds} are allowed.");
        }

        async ValueTask OpenAsync(string? keyspace)
        {
            if (keyspace is not null)
            {
                _keyspaces[keyspace] = await router.Directory.OpenAsync(keyspace, cancellationToken);
            }
        }
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        foreach (var guard in Guards)
        {
            RequireOnAllKeys(In(access, guard.Keyspace), StoreAction.Read, guard.Role, guard.Key);
        }

        foreach (var step in Steps)
        {
            RequireAccess(In(access, step.Keyspace), step);
        }

        // A plan has only one branch, but a transaction needs the rights of both.
        foreach (var step in transaction.HasOtherwise ? transaction.AllOperations : [])
        {
            if (step is { Role: StepRole.Record, Key.Namespace.BelongsToFiles: false })
            {
                CommitRequest.RequireAccess(step.Keyspace is null ? access : access.InUnopened(step.Keyspace), step);
            }
        }
    }

    public override void RequireOpen(KeyspaceRouter router)
    {
        foreach (var keyspace in Steps.Select(static step => step.Keyspace))
        {
            (keyspace is null ? router : _keyspaces[keyspace]).RequireOpen();
        }
    }

    public override async ValueTask<StoreReply<WriteResult>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var scope = new StepScope(router, _keyspaces, context, cancellationToken);
        if (!NeedsPlan(router))
        {
            await ImplicitCollections.CreateAsync(scope, transaction.AllOperations);
            var commit = target.CreateCommit(transaction, identity);
            var reply = await scope.ExecuteAsync(commit);
            Refusal = commit.Refusal;
            return reply;
        }

        if (!router.Environment.KnowsIntents && router.Status.NotReadyReason is not null)
        {
            // A new silo learns the feature level of the store before its first read succeeds.
            _ = await scope.ReadAsync(keyspace: null, Steps.FirstOrDefault()?.Key ?? Guards.First().Key);
        }

        // A transaction that only reads can run again. Only an idempotency key lets its caller ask for the outcome later.
        var needsId = !transaction.IsReadOnly || identity.Id.Form != RequestIdForm.Session;
        var planned = await new StepRun(scope, target, transaction, needsId ? identity : default) { MaxValueBytes = MaxValueBytes, Trace = Trace }.RunAsync();
        return needsId ? planned : planned with { RequestId = identity.Id };
    }

    public override string StatusOf(StoreReply<WriteResult> result) => Enum.GetName(result.Result.Status)!;

    private static void RequireAccess(AccessCheck access, Operation step)
    {
        if (step.Role == StepRole.Job)
        {
            var (queue, job) = JobStep.Of(step);
            access.Queue(queue.All, onlyEnqueues: job is { Action: QueueAction.Enqueue, Id: null });
            return;
        }

        RequireOnAllKeys(access, step.IsRead ? StoreAction.Read : StoreAction.Write, step.Role, step.Key);
        if (step.Role == StepRole.Patch)
        {
            // The errors of a patch reveal something about the document.
            RequireOnAllKeys(access, StoreAction.Read, step.Role, step.Key);
        }

        if (step.Owner is { Kind: RecordOwnerKind.Lease } lease)
        {
            access.Attach(new LeaseId(lease.Id));
        }
    }

    private static void RequireOnAllKeys(AccessCheck access, StoreAction action, StepRole role, StoreKey key)
    {
        access.Record(action, key);
        if (role is StepRole.Document or StepRole.Patch && DocumentIds.TwinOf(key) is { } twin)
        {
            access.Record(action, twin);
        }
    }

    private static void Check(Operation step)
    {
        if (step.Role is StepRole.Job or StepRole.NamedJob)
        {
            return;
        }

        CheckDocument(step.Key, step.Kind == OperationKind.Put || (step.Role, step.Kind) is (StepRole.Document, OperationKind.Get or OperationKind.Delete));
        if (step.Kind == OperationKind.Put)
        {
            using var json = DocumentJson.TryParse(step.Value) ?? throw DocumentStepJson.NotAnObject(step);
        }
    }

    private static void Check(Guard guard)
    {
        if (guard.Role != StepRole.Job)
        {
            CheckDocument(guard.Key, guard is { Role: StepRole.Document, Kind: not (GuardKind.CompareRange or GuardKind.HoldsLock) });
        }
        else if (guard.Kind is not (GuardKind.Exists or GuardKind.NotExists) || JobStep.IdOf(guard) is null)
        {
            throw Invalid("A condition on a job can only test whether one with an id exists.");
        }
    }

    private static void CheckDocument(StoreKey key, bool isSupported)
    {
        if (!isSupported || CollectionName.OfDocument(key) is not { IsEmpty: false } name || DocumentIds.KeyOf(name.Span, DocumentIds.Of(key)) != key)
        {
            throw Invalid($"The key '{key}' does not stand for the id of a document, or the step is not one for documents.");
        }
    }

    private static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);

    // At feature level 9, the put of a job stays as it is, because its repetition may reach a silo of release 0.9.
    private bool NeedsPlan(KeyspaceRouter router) => Guards.Any(static guard => guard.Role == StepRole.Job || DocumentIds.TwinOf(guard.Key) is not null)
        || Steps.Any(step => step.Role == StepRole.NamedJob ? router.Environment.KnowsIntents : step.Role == StepRole.Job || DocumentPlanner.NeedsPlan(step));

    private AccessCheck In(AccessCheck access, string? keyspace) => keyspace is null ? access : access.In(_keyspaces[keyspace].CheckedKeyspace);
}
