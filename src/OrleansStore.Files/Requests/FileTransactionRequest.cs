using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Uploads;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Performs a transaction on files and records. The result has one outcome for each of the caller's steps, as for records.</summary>
/// <remarks>
/// A commit or a move needs further guards and steps. They follow those of the caller, so the caller's indexes stay valid. They would also choose the second
/// branch, which is why such a transaction cannot have one.
/// </remarks>
/// <param name="guards">The guards. One with a key in <see cref="NamespaceId.Files"/> compares the existence or a number of a name.</param>
/// <param name="steps">The steps.</param>
/// <param name="otherwise">The second branch; the default value for none.</param>
/// <param name="identity">The caller's id for all attempts, or the default value.</param>
/// <param name="maxValueBytes">The maximum length of a record's value.</param>
internal sealed class FileTransactionRequest(
    ImmutableArray<Guard> guards, ImmutableArray<FileStep> steps, ImmutableArray<FileStep> otherwise, RequestIdentity identity, int maxValueBytes)
    : FileRequest<StoreReply<WriteResult>>
{
    private const int MaxAttempts = 8;

    private readonly RecordAccess _records = new(guards.RemoveAll(IsOnFile), OnRecords(steps), otherwise.IsDefault ? default : OnRecords(otherwise));
    private readonly Dictionary<FileStep, (StoreFileInfo File, bool IsCommitted)> _uploads = new(ReferenceEqualityComparer.Instance);
    private readonly List<(StoreAction Action, StoreKey Name)> _names = [];

    /// <summary>The request that the router has planned this transaction for. That request then also answers its repetitions.</summary>
    public Intent? Intent { get; init; }

    public override string OperationName => "file-transaction";

    private bool ReadsFirst => steps.Any(static step => step is FileStep.Commit or FileStep.Move);

    public override void RequireEntry(AccessCheck access)
    {
        base.RequireEntry(access);
        _records.RequireEntry(access);
    }

    public override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        _records.RequireAccess(access);
        foreach (var (action, name) in _names)
        {
            access.File(action, name);
        }

        foreach (var step in steps)
        {
            if (step is FileStep.Commit { Lease: { } lease })
            {
                access.Attach(lease);
            }
        }
    }

    public override string StatusOf(StoreReply<WriteResult> result) => result.Result.Status.ToString();

    protected override async ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        if (!otherwise.IsDefault && (ReadsFirst || otherwise.Any(static step => step is FileStep.Commit or FileStep.Move)))
        {
            throw new StoreException(ErrorCode.BadRequest, "A transaction that commits or moves a file cannot have a second branch.");
        }

        foreach (var guard in guards.Where(IsOnFile))
        {
            _names.Add(guard is { Keyspace: null } and ({ Kind: not (GuardKind.ValueEquals or GuardKind.Compare or GuardKind.CompareRange) }
                or { Kind: GuardKind.Compare, Field: not CompareField.Value })
                ? (StoreAction.Read, guard.Key)
                : throw new StoreException(
                    ErrorCode.BadRequest, "A transaction can compare only whether a file of its own keyspace exists, and its revisions."));
        }

        foreach (var commits in steps.OfType<FileStep.Commit>().Chunk(StoreLimits.MaxOperations))
        {
            var reads = commits.Select(commit => new UploadName(commit.Upload).FindOpenOrCommittedAsync(scope.Records, cancellationToken).AsTask());
            foreach (var (commit, upload) in commits.Zip(await Task.WhenAll(reads)))
            {
                _uploads[commit] = upload;
            }
        }

        foreach (var step in otherwise.IsDefault ? steps : steps.AddRange(otherwise))
        {
            switch (step)
            {
                case FileStep.Commit:
                    _names.Add((StoreAction.Write, FileLimits.KeyOf(_uploads[step].File.Path)));
                    break;
                case FileStep.Move move:
                    var source = FileLimits.KeyOf(move.Source);
                    _names.AddRange((StoreAction.Read, source), (StoreAction.Write, source), (StoreAction.Write, FileLimits.KeyOf(move.Target)));
                    break;
                case FileStep.Delete delete:
                    _names.Add((StoreAction.Write, FileLimits.KeyOf(delete.Path)));
                    break;
            }
        }

        await _records.ValidateAsync(scope, cancellationToken);
    }

    protected override async ValueTask<StoreReply<WriteResult>> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        foreach (var (_, name) in _names.Where(static each => each.Action == StoreAction.Write))
        {
            await LockRemoval.CancelAsync(scope, name, cancellationToken);
        }

        var hasId = identity.Id != RequestId.None && Intent is null;
        for (var attempt = 1; ; attempt++)
        {
            var plan = new FilePlan();
            StoreReply<WriteResult> reply;
            try
            {
                reply = await scope.Router.Service.WriteAsync(
                    await PlanAsync(plan, scope, cancellationToken), identity, scope.Records.Context, cancellationToken);
            }
            catch (StoreException refusal) when (hasId && refusal.Code is ErrorCode.NotFound or ErrorCode.UploadNotFound)
            {
                if (await FindFirstAnswerAsync(scope, cancellationToken) is { } first)
                {
                    return first;
                }

                throw;
            }

            if (reply.Result.Status == WriteStatus.IdempotencyMismatch && ReadsFirst && Intent is null)
            {
                // The attempts of one request differ in what they have read.
                return await FindFirstAnswerAsync(scope, cancellationToken) ?? reply;
            }

            if (reply.Result is not { Status: WriteStatus.PreconditionFailed, FailedGuard: { } failed } || failed < guards.Length)
            {
                // The result of another plan, or of one bucket, cannot be divided between the caller's steps and the others.
                var isForeign = Intent is not null && reply.Result.Operations.Length != steps.Length + plan.Steps.Count;
                return isForeign ? reply with { Result = reply.Result with { Operations = [], Steps = [] } } : ForCaller(reply);
            }

            if (plan.FailureOf(failed - guards.Length) is var failure && (failure is not null || hasId || attempt == MaxAttempts))
            {
                throw failure ?? Changed();
            }
        }
    }

    private static bool IsOnFile(Guard guard) => guard.Key.Namespace == NamespaceId.Files;

    private static ImmutableArray<Operation> OnRecords(ImmutableArray<FileStep> branch) =>
        [.. branch.OfType<FileStep.OnRecords>().Select(step => step.Operation)];

    private static StoreException Changed() => new(ErrorCode.FileChanged, "Another write changed a file of the transaction meanwhile. Nothing changed.");

    private async ValueTask<Transaction> PlanAsync(FilePlan plan, FileScope scope, CancellationToken cancellationToken)
    {
        var (first, second) = (await TranslateAsync(steps), otherwise.IsDefault ? default : await TranslateAsync(otherwise));
        try
        {
            return new Transaction([.. guards, .. plan.Guards], [.. first, .. plan.Steps], second, maxValueBytes).WithPurpose(Intent, drains: false);
        }
        catch (ArgumentException mistake)
        {
            const string message = "The transaction changes a file twice, or is too large. A commit or a move counts as several steps and conditions.";
            throw new StoreException(ErrorCode.BadRequest, $"{message} {mistake.Message}", innerException: mistake);
        }

        async ValueTask<ImmutableArray<Operation>> TranslateAsync(ImmutableArray<FileStep> branch)
        {
            var operations = ImmutableArray.CreateBuilder<Operation>();
            foreach (var chunk in branch.Chunk(StoreLimits.MaxOperations))
            {
                foreach (var (operation, own) in await Task.WhenAll(chunk.Select(step => PlanStepAsync(step, scope, cancellationToken))))
                {
                    operations.Add(operation);
                    plan.Add(own);
                }
            }

            return operations.DrainToImmutable();
        }
    }

    /// <summary>Gives a step a plan of its own, so that all steps can read at once and still keep their order.</summary>
    private async Task<(Operation Step, FilePlan Plan)> PlanStepAsync(FileStep step, FileScope scope, CancellationToken cancellationToken)
    {
        var plan = new FilePlan();
        var operation = step switch
        {
            FileStep.Commit commit => (await new UploadCommit(new UploadName(commit.Upload)) { Parts = commit.Parts, Crc32C = commit.Crc32C }.PlanAsync(
                plan, scope, _uploads[step].File, new FileTerms { Expiry = commit.Expiry, Lease = commit.Lease }, cancellationToken)).Step,
            FileStep.Move(var source, var target) => (await FileMove.PlanAsync(
                plan, scope, FileLimits.KeyOf(source), sourceRevision: null, target, FileTerms.None, cancellationToken)).Step,
            FileStep.Delete(var path) => Operation.Delete(FileLimits.KeyOf(path)),
            _ => ((FileStep.OnRecords)step).Operation,
        };
        return (operation, plan);
    }

    /// <summary>Returns the answer to an earlier attempt; null if there was none. No attempt that is still under way takes effect afterwards.</summary>
    private async ValueTask<StoreReply<WriteResult>?> FindFirstAnswerAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var keys = steps.Select(KeysOf).ToList();
        var shape = new Transaction(guards, [.. keys.Select(static each => each[0]), .. keys.SelectMany(static each => each[1..])], maxValueBytes);
        return await TransactionReplay.FindAsync(scope, shape, identity.Id, cancellationToken) is not { } first ? null
            : first.Result.FailedGuard >= guards.Length ? throw Changed()
            : ForCaller(first);
    }

    /// <summary>
    /// Returns a step on each key that a caller's step changes, in the order of its plan. The first is the one whose outcome the caller gets.
    /// </summary>
    private Operation[] KeysOf(FileStep step) => step switch
    {
        FileStep.Commit =>
            [Operation.Delete(FileLimits.KeyOf(_uploads[step].File.Path)), .. UploadCommit.KeysOf(_uploads[step].File.Content).Select(Operation.Delete)],
        FileStep.Move(var source, var target) => [Operation.Delete(FileLimits.KeyOf(target)), Operation.Delete(FileLimits.KeyOf(source))],
        FileStep.Delete(var path) => [Operation.Delete(FileLimits.KeyOf(path))],
        _ => [((FileStep.OnRecords)step).Operation],
    };

    private StoreReply<WriteResult> ForCaller(StoreReply<WriteResult> reply) => !ReadsFirst ? reply : reply with
    {
        Result = reply.Result with { Operations = [.. reply.Result.Operations.Take(steps.Length)], Steps = [.. reply.Result.Steps.Take(steps.Length)] },
    };
}
