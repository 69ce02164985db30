using System.Text;
using OrleansStore.Buckets.Identity;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Commits the plans of one request under the caller's id, so that at most one is applied and a repetition gets its result.</summary>
/// <remarks>
/// From feature level 10 on, each plan has an <see cref="Intent"/>. Before that, the buckets remember the failure of a plan, so a request has only one.
/// </remarks>
internal sealed class StepCommitter
{
    private static readonly WriteResult Unknown = new(WriteStatus.OutcomeUnknown, Revision.None);

    private readonly StepScope _scope;
    private readonly IStepTarget _target;
    private readonly Transaction _request;
    private readonly RequestIdentity _identity;
    private readonly Dictionary<int, string> _tokens = [];
    private readonly UInt128 _content;

    // Invariant: every plan has a step or a guard on this key, so its bucket decides between them, and knows the outcome.
    private readonly (string? Keyspace, StoreKey Key) _anchor;
    private readonly bool _isAnchoredInQueue;

    public StepCommitter(StepScope scope, IStepTarget target, Transaction request, RequestIdentity identity)
    {
        (_scope, _target, _request, _identity) = (scope, target, request, identity);
        _content = HasId ? StepContent.Of(request) : 0;
        UsesIntent = HasId && scope.Entry.Environment.KnowsIntents;
        var first = request.AllOperations.FirstOrDefault(static step => !step.Key.Namespace.BelongsToFiles);
        var guard = request.Guards.FirstOrDefault(static guard => guard.Role != StepRole.Record);
        _isAnchoredInQueue = first?.Role == StepRole.Job;
        _anchor = first is null ? (guard!.Keyspace, guard.Key) : (first.Keyspace, _isAnchoredInQueue && HasId ? AnchorOf(first) : first.Key);
    }

    public bool UsesIntent { get; }

    /// <summary>Whether another plan may follow one whose guard has failed.</summary>
    public bool MayPlanAgain => UsesIntent || !HasId;

    private bool HasId => _identity.Id.Form != RequestIdForm.None;

    /// <summary>Returns the token of the job that a step adds. With an id, it is the same in all attempts, and in the group of the queue's anchor.</summary>
    public string TokenOf(bool succeeded, int index)
    {
        var place = succeeded ? index : _request.Operations.Length + index;
        if (!_tokens.TryGetValue(place, out var token))
        {
            var step = _request.AllOperations[place];
            _tokens[place] = token = HasId ? DeriveToken(step, place) : _scope.RouterOf(step.Keyspace).Queues.CreateToken();
        }

        return token;
    }

    /// <summary>Returns the result of the caller's steps; null if the plan is outdated.</summary>
    /// <exception cref="StoreException">A step is refused.</exception>
    public async Task<StoreReply<WriteResult>?> TryCommitAsync(StepPlan plan, StepNote note)
    {
        var (guards, operations) = (plan.Guards, note.Refusal is null ? plan.Operations : []);
        note = note with { Operations = operations.Count, Splits = UsesIntent ? await CountSplitsAsync(plan.Fixed) : default };
        var refusesAt = note.Refusal is null || MayPlanAgain ? -1 : guards.Count;
        if (refusesAt >= 0)
        {
            // Without a note, only a failed guard makes the bucket remember a rejection.
            guards.Add(OnAnchor(Guard.RevisionIn(_anchor.Key, Revision.None)));
        }

        var reply = await WriteAsync(guards, operations, note);
        return reply.Result switch
        {
            { Status: WriteStatus.Applied or WriteStatus.NotFound } => await TranslateAsync(reply, note),
            { Status: WriteStatus.IdempotencyMismatch } => reply with { Result = await ExplainMismatchAsync(reply.Result, note) },
            { Status: not WriteStatus.PreconditionFailed } => reply with { Result = WithCallersStep(reply.Result, note) },
            { FailedGuard: var failed } when failed == refusesAt => reply with { Result = Translate(note, reply.Result) },
            { FailedGuard: var failed } when !_request.HasOtherwise && plan.CallersIndexOf(failed) is { } index => await RejectAsync(reply, index),
            _ => MayPlanAgain ? null : reply with { Result = reply.Result with { FailedGuard = null } },
        };
    }

    /// <summary>Returns the result of an earlier attempt; null if there is none. Its transaction always fails, so it decides nothing.</summary>
    public async Task<StoreReply<WriteResult>?> RecallAsync() =>
        UsesIntent && await AskAsync(_anchor.Keyspace, _anchor.Key, []) is { Result.Note: not null } reply ? await TranslateAsync(reply, sent: null) : null;

    private StoreKey AnchorOf(Operation job) => QueueIntent.AnchorOf(JobStep.Of(job).Queue, _identity.Id, _scope.Principal);

    private string DeriveToken(Operation step, int place)
    {
        var source = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{_content}:{place}"));
        var own = QueueKeys.TokenFrom([.. CoordinationSteps.BitsOf(_identity.Id, _scope.Principal), .. source]);
        return QueueKeys.InGroupOf(QueueKeys.TokenOf(_isAnchoredInQueue ? _anchor.Key : AnchorOf(step)), own);
    }

    private Guard OnAnchor(Guard guard) => guard.In(_anchor.Keyspace).As(StepRole.Planned);

    private WriteResult Translate(StepNote note, WriteResult result) => note.Translate(_request, result, index => TokenOf(note.Succeeded, index));

    private async Task<StoreReply<WriteResult>> WriteAsync(List<Guard> guards, List<Operation> operations, StepNote note)
    {
        var hasAnchor = guards.Exists(guard => (guard.Keyspace, guard.Key) == _anchor) || operations.Exists(step => (step.Keyspace, step.Key) == _anchor);
        if (!hasAnchor && (HasId || !_isAnchoredInQueue || guards.Count + operations.Count == 0))
        {
            // No record has revision 0, so this always holds.
            guards.Add(OnAnchor(Guard.RevisionNotIn(_anchor.Key, Revision.None)));
        }

        var transaction = StepRequest.Create(guards, operations).WithPurpose(UsesIntent ? new Intent(_content, note.Encode()) : null, drains: false);
        var reply = await _scope.ExecuteAsync(_target.CreateCommit(_request.OmitsRevision ? transaction.WithoutRevision() : transaction, _identity));

        // An outcome query could not find the bucket of a job from an id that the router has assigned.
        return HasId || !_isAnchoredInQueue ? reply : reply with { RequestId = RequestId.None };
    }

    /// <summary>Makes the failure of a caller's guard final. The failure of a plan is not remembered, so a delayed attempt could still be applied.</summary>
    private async Task<StoreReply<WriteResult>> RejectAsync(StoreReply<WriteResult> failure, int guard)
    {
        var note = new StepNote(Succeeded: true, []) { Refusal = StepRefusal.Guard, Index = guard };
        var reply = UsesIntent ? await WriteAsync([], [], note) : failure;
        return reply.Result.Status switch
        {
            WriteStatus.Applied or WriteStatus.NotFound => await TranslateAsync(reply, note),
            WriteStatus.Unavailable or WriteStatus.Throttled or WriteStatus.OutcomeUnknown => reply with { Result = Unknown },
            _ => failure with { Result = Translate(note, failure.Result) },
        };
    }

    /// <summary>Translates the result of the plan that was applied, which may be that of an earlier attempt, and only the share of one bucket.</summary>
    private async Task<StoreReply<WriteResult>> TranslateAsync(StoreReply<WriteResult> reply, StepNote? sent)
    {
        var result = reply.Result;
        var note = StepNote.TryDecode(result.Note) ?? sent!;
        var steps = note.FixedOperationsOf(_request);
        var isOwn = result.Note is null || (sent is not null && result.Note.AsSpan().SequenceEqual(sent.Encode()));
        var isWhole = isOwn ? result.Operations.Length == note.Operations : IsWhole(result, note) && !steps.Any(static step => step.IsRead);
        var whole = isWhole || note.Refusal is not null ? result : await CollectAsync(note, steps, result);
        return reply with { Result = whole is null ? Unknown : Translate(note, whole) };
    }

    /// <summary>Asks each bucket for the results of its steps in a plan that was applied. Returns null if they cannot be told apart any more.</summary>
    private async Task<WriteResult?> CollectAsync(StepNote note, Operation[] steps, WriteResult first)
    {
        var (outcomes, results) = (new OperationOutcome[steps.Length], new StepResult[steps.Length]);
        var isDivided = !IsWhole(first, note);
        var revision = isDivided ? Revision.None : first.Revision;
        if (isDivided && await CountSplitsAsync(steps) != note.Splits)
        {
            return null;
        }

        List<(int Index, Operation Step, BucketId Bucket)> places = [];
        foreach (var (index, step) in steps.Index())
        {
            var key = await _target.FindKeyAsync(step, _scope);
            var shape = step.IsRead || step.Kind == OperationKind.DeleteRange ? step : Operation.Delete(key).In(step.Keyspace);
            places.Add((index, shape, (await _scope.OpenAsync(step.Keyspace)).BucketOf(key)));
        }

        foreach (var share in places.GroupBy(each => isDivided ? each.Bucket : default).Select(static group => group.ToList()))
        {
            var answer = (await AskAsync(share[0].Step.Keyspace, share[0].Step.Key, [.. share.Select(static each => each.Step)])).Result;
            if (answer.Note is null || answer.Operations.Length < (isDivided ? share.Count : note.Operations))
            {
                return null;
            }

            revision = IsWhole(answer, note) ? answer.Revision : revision;
            foreach (var (at, place) in share.Index())
            {
                (outcomes[place.Index], results[place.Index]) = (answer.Operations[at], answer.Steps.IsEmpty ? default : answer.Steps[at]);
            }
        }

        return first with { Revision = revision, Operations = [.. outcomes], Steps = [.. results] };
    }

    // A step on a file adds operations that the note does not count.
    private bool IsWhole(WriteResult remembered, StepNote note) => !_request.UsesFiles && remembered.Operations.Length == note.Operations;

    private ValueTask<StoreReply<WriteResult>> AskAsync(string? keyspace, StoreKey key, List<Operation> steps)
    {
        var question = StepRequest.Create([Guard.RevisionIn(key, Revision.None).In(keyspace)], steps).WithPurpose(new Intent(_content, []), drains: false);
        return _scope.Entry.Service.WriteAsync(question, _identity, _scope.Own, _scope.CancellationToken);
    }

    private async Task<byte> CountSplitsAsync(IEnumerable<Operation> steps)
    {
        var splits = 0;
        foreach (var step in steps)
        {
            var router = await _scope.OpenAsync(step.Keyspace);
            splits += router.Map.RangeOf(router.BucketOf(step.Key)).Splits;
        }

        return unchecked((byte)splits);
    }

    /// <summary>Answers the repetition of an attempt at feature level 9, which had another plan. Only its outcome is known.</summary>
    private async Task<WriteResult> ExplainMismatchAsync(WriteResult mismatch, StepNote note)
    {
        var id = _identity.Id;
        if (UsesIntent && id.Form != RequestIdForm.Session)
        {
            return mismatch;
        }

        var store = (await _scope.OpenAsync(_anchor.Keyspace)).Service;
        var outcome = (await store.GetOutcomeAsync(_anchor.Key, id, firstSent: null, _scope.Own, _scope.CancellationToken)).Result;
        if (outcome is { Status: OutcomeStatus.Rejected, Result: { Note: null } rejection })
        {
            return rejection with { FailedGuard = null };
        }

        // A key that a person has chosen may belong to a different request.
        var isUnique = id.Key is null || TimeBasedKey.MadeAt(id.Key) is not null;
        var steps = note.FixedOperationsOf(_request);
        if (!isUnique || outcome is not { Status: OutcomeStatus.Applied, Result: { Note: null } applied } || note.Refusal is not null
            || steps.Any(static step => step.Kind is not (OperationKind.Put or OperationKind.Delete)))
        {
            return Unknown;
        }

        var choices = note.Choices.Select((choice, i) => choice.Holder is not null && choice.Holder == TokenOf(succeeded: true, i) ? default : choice);
        var whole = applied.Operations.Length == note.Operations ? applied : applied with
        {
            Revision = Revision.None,
            Operations = [.. steps.Select(static step => step.IsDeletion ? OperationOutcome.Deleted : OperationOutcome.Replaced)],
        };
        return Translate(note with { Choices = [.. choices] }, whole);
    }

    private WriteResult WithCallersStep(WriteResult failure, StepNote note)
    {
        var origins = _request.BranchOf(note.Succeeded).Zip(note.Choices).SelectMany(static (each, i) => each.Second.OperationsOf(each.First).Select(_ => i));
        return failure.FailedStep is { } step ? failure with { FailedStep = origins.ElementAtOrDefault(step) } : failure;
    }
}
