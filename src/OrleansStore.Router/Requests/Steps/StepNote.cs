using System.Collections.Immutable;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>The decisions of a plan, from which the result of its operations is translated back into that of the caller's steps.</summary>
/// <remarks>
/// It is the note of the plan's <see cref="Intent"/>, and so a stored format:
/// <code>
/// status 1 (WriteStatus) | branch 1 (1 = first, 2 = second) | refusal 1 (0 = none) | index 1 | operations 1 | splits 1 | choice of each step
/// choice  0 | 1 (IsOther) | 2, holder 16
/// </code>
/// The note of a request on a queue has <c>{</c> or nothing in place of the branch.
/// </remarks>
/// <param name="Succeeded">Whether the plan is for the first branch.</param>
/// <param name="Choices">One for each step of the branch; none if the plan is refused.</param>
internal sealed record StepNote(bool Succeeded, ImmutableArray<StepChoice> Choices)
{
    private const int HeaderBytes = 6;
    private const int TokenBytes = 16;

    public StepRefusal? Refusal { get; init; }

    /// <summary>The index of the guard or the step that is refused.</summary>
    public int Index { get; init; }

    /// <summary>The number of operations of the plan. Those on jobs are last.</summary>
    public int Operations { get; init; }

    /// <summary>How often the buckets of the other operations had been split, modulo 256.</summary>
    public byte Splits { get; init; }

    private WriteStatus Status => Refusal switch
    {
        null => WriteStatus.Applied,
        StepRefusal.Guard or StepRefusal.Taken => WriteStatus.PreconditionFailed,
        StepRefusal.Missing => WriteStatus.NotFound,
        StepRefusal.Lost => WriteStatus.LockLost,
        _ => WriteStatus.InvalidDocument,
    };

    /// <summary>Returns null for the note of another kind of request.</summary>
    public static StepNote? TryDecode(byte[]? note)
    {
        if (note is not [_, (1 or 2) and var branch, var refusal, var index, var operations, var splits, ..])
        {
            return null;
        }

        var choices = ImmutableArray.CreateBuilder<StepChoice>();
        for (var at = HeaderBytes; at < note.Length; at += note[at] == 2 ? 1 + TokenBytes : 1)
        {
            choices.Add(new StepChoice(note[at] != 0, note[at] == 2 ? Convert.ToHexStringLower(note, at + 1, TokenBytes) : null));
        }

        return new StepNote(branch == 1, choices.DrainToImmutable())
        {
            Refusal = refusal == 0 ? null : (StepRefusal)refusal,
            Index = index,
            Operations = operations,
            Splits = splits,
        };
    }

    /// <summary>Corrects the outcome of a planned transaction, whose bucket has seen neither its refusal nor its second branch.</summary>
    public static OutcomeResult Explain(OutcomeResult outcome) => TryDecode(outcome.Result?.Note) switch
    {
        null => outcome,
        { Refusal: null } note => outcome with { Result = outcome.Result! with { Status = WriteStatus.Applied, Succeeded = note.Succeeded } },
        var note => new(OutcomeStatus.Rejected, note.ToRejection(outcome.Result!)),
    };

    public byte[] Encode() =>
    [
        (byte)Status, Succeeded ? (byte)1 : (byte)2, (byte)(Refusal ?? 0), (byte)Index, (byte)Operations, Splits,
        .. Choices.SelectMany(static choice => choice.Holder is { } token ? [2, .. Convert.FromHexString(token)] : new[] { (byte)(choice.IsOther ? 1 : 0) }),
    ];

    /// <summary>Returns the operations with which the plan begins.</summary>
    public Operation[] FixedOperationsOf(Transaction request) =>
        [.. request.BranchOf(Succeeded).Zip(Choices).SelectMany(static each => each.Second.OperationsOf(each.First))];

    /// <summary>Returns the result of the caller's steps.</summary>
    /// <param name="request">The caller's transaction.</param>
    /// <param name="result">A result that begins with those of <see cref="FixedOperationsOf"/>.</param>
    /// <param name="tokenOf">Returns the token of the job that a step adds.</param>
    /// <exception cref="StoreException">A step is refused.</exception>
    public WriteResult Translate(Transaction request, WriteResult result, Func<int, string> tokenOf)
    {
        var branch = request.BranchOf(Succeeded);
        if (Refusal is { } refusal)
        {
            return refusal == StepRefusal.Guard ? ToRejection(result) : throw ErrorOf(branch[Index]);
        }

        var (outcomes, steps, at) = (new OperationOutcome[branch.Length], new StepResult[branch.Length], 0);
        for (var i = 0; i < branch.Length; i++)
        {
            var count = Choices[i].OperationsOf(branch[i]).Length;
            var decisive = count == 2 && result.Operations[at] == OperationOutcome.Missing ? at + 1 : at;
            (outcomes[i], steps[i]) = count == 0 ? ResultOfJob(branch[i], Choices[i], () => tokenOf(i))
                : (result.Operations[decisive], result.Steps.IsEmpty ? default : result.Steps[decisive]);
            at += count;
        }

        return result with
        {
            Status = request.IsNotFound(outcomes) ? WriteStatus.NotFound : WriteStatus.Applied,
            Succeeded = Succeeded,
            Operations = [.. outcomes],
            Steps = steps.Any(static step => step != default) || outcomes.Any(StepResult.IsGivenWith) ? [.. steps] : [],
            Note = null,
        };
    }

    private static (OperationOutcome, StepResult) ResultOfJob(Operation operation, StepChoice choice, Func<string> getToken)
    {
        var (queue, step) = JobStep.Of(operation);
        if (step.Action != QueueAction.Enqueue)
        {
            return (choice.IsOther ? OperationOutcome.Missing : OperationOutcome.Deleted, default);
        }

        // The key only carries the token.
        var key = QueueKeys.JobAt(queue.All, start: "", choice.Holder ?? getToken());
        var job = new StoreRecord { Key = key, ValueBytes = 0, CreateRevision = Revision.None, ModifyRevision = Revision.None, Version = 0 };
        return (choice.IsOther ? OperationOutcome.Waiting : OperationOutcome.Created, new StepResult { Records = [job] });
    }

    private WriteResult ToRejection(WriteResult result) =>
        new(Status, result.Revision) { FailedGuard = Refusal switch { StepRefusal.Guard => Index, StepRefusal.Taken => 0, _ => null } };

    private StoreException ErrorOf(Operation step) => Refusal switch
    {
        StepRefusal.Lost => new(
            ErrorCode.LockLost,
            $"Step {Index} completes a job whose attempt is over. It has ended, or the job was cancelled or given to another worker. Nothing changed."),
        StepRefusal.Taken => new(
            ErrorCode.PreconditionFailed,
            $"Step {Index} puts a job whose id belongs to one that is waiting. Nothing changed. The step 'enqueue' would skip such a job."),
        StepRefusal.Missing => new(ErrorCode.NotFound, $"The {DocumentStepJson.Describe(step.Key)} does not exist, so it cannot be patched. Nothing changed."),
        StepRefusal.NotAnObject => new(
            ErrorCode.InvalidDocument, $"The {DocumentStepJson.Describe(step.Key)} is not a JSON object, so it can only be replaced. Nothing changed."),
        StepRefusal.TooLarge => new(
            ErrorCode.ValueTooLarge, $"The patch would make the {DocumentStepJson.Describe(step.Key)} larger than a value may be. Nothing changed."),
        _ => new(ErrorCode.BadRequest, LayerName.InvalidId),
    };
}
