using System.Collections.Immutable;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Plans a transaction from reads and the clock, and commits it. It plans again until the timeout if another write came between.</summary>
/// <remarks>A failed pin must not select the second branch. So the router chooses the branch, and commits it with guards that prove its choice.</remarks>
internal sealed class StepRun(StepScope scope, IStepTarget target, Transaction request, RequestIdentity identity)
{
    private const int MaxPauseMilliseconds = 100;

    private readonly StepCommitter _committer = new(scope, target, request, identity);

    public required int MaxValueBytes { get; init; }

    public required string? Trace { get; init; }

    public async Task<StoreReply<WriteResult>> RunAsync()
    {
        if (request.HasOtherwise && !_committer.MayPlanAgain)
        {
            // Without a note, an outcome query could not tell which branch was applied.
            throw new StoreException(
                ErrorCode.NotUpgraded,
                "A transaction with a request id can combine 'else' with a patch, a job or an id with escapes only from feature level 10 on. "
                + "Finalize the upgrade first.");
        }

        for (var round = 0; ; round++)
        {
            // The failure of an earlier plan is not remembered, so a delayed copy of that plan could still find its guards true.
            var isInDoubt = round > 0 && _committer.UsesIntent;
            try
            {
                if (await TryRoundAsync(round) is { } reply)
                {
                    var isTransient = reply.Result.Status is WriteStatus.Unavailable or WriteStatus.Throttled;
                    return isInDoubt && isTransient ? reply with { Result = reply.Result with { Status = WriteStatus.OutcomeUnknown } } : reply;
                }

                await PauseAsync(round);
            }
            catch (StoreException failure) when (failure.IsTransient && isInDoubt)
            {
                throw RecordFailures.Of(WriteStatus.OutcomeUnknown);
            }
            catch (StoreException failure) when (failure.Code is ErrorCode.NotFound or ErrorCode.UploadNotFound && request.UsesFiles)
            {
                // An earlier attempt may have moved the file.
                if (await _committer.RecallAsync() is { } first)
                {
                    return first;
                }

                throw;
            }
        }
    }

    private async Task<StoreReply<WriteResult>?> TryRoundAsync(int round)
    {
        var plan = new StepPlan();
        var (documents, jobs) = (new DocumentPlanner(scope, plan, MaxValueBytes), new JobPlanner(scope, plan, Trace, round > 0 || !_committer.MayPlanAgain));
        await Task.WhenAll(documents.LoadAsync(request.Operations, request.Guards), jobs.LoadAsync(request.Operations, request.Guards));
        foreach (var (index, guard) in request.Guards.Index())
        {
            if (guard.Role switch { StepRole.Document => documents.Translate(guard), StepRole.Job => jobs.Translate(guard), _ => guard } is { } translated)
            {
                plan.Require(translated, index);
            }
        }

        if (await ChooseBranchAsync(plan) is not { } succeeded)
        {
            return null;
        }

        var branch = request.BranchOf(succeeded);
        await (succeeded ? Task.CompletedTask : Task.WhenAll(documents.LoadAsync(branch, []), jobs.LoadAsync(branch, [])));
        var note = await AddStepsAsync(plan, documents, jobs, succeeded);
        await (note.Refusal is null ? ImplicitCollections.CreateAsync(scope, branch) : default);
        return await _committer.TryCommitAsync(plan, note);
    }

    private async Task<StepNote> AddStepsAsync(StepPlan plan, DocumentPlanner documents, JobPlanner jobs, bool succeeded)
    {
        var choices = ImmutableArray.CreateBuilder<StepChoice>();
        foreach (var (index, step) in request.BranchOf(succeeded).Index())
        {
            if (step.Role == StepRole.Record)
            {
                plan.Fixed.Add(step);
                choices.Add(default);
                continue;
            }

            var (choice, refusal) = step.Role switch
            {
                StepRole.Job => await jobs.AddAsync(step, () => _committer.TokenOf(succeeded, index)),
                StepRole.NamedJob => (default, jobs.AddNamed(step)),
                _ => documents.Add(step),
            };
            if (refusal is not null)
            {
                return new StepNote(succeeded, []) { Refusal = refusal, Index = index };
            }

            choices.Add(choice);
        }

        return new StepNote(succeeded, choices.DrainToImmutable());
    }

    /// <summary>Returns whether the first branch is to be planned; null if the plan is already outdated.</summary>
    private async Task<bool?> ChooseBranchAsync(StepPlan plan)
    {
        var guards = plan.Guards;
        if (!request.HasOtherwise || await ProbeAsync(StepRequest.Create(guards, [])) is not { Status: WriteStatus.PreconditionFailed } probe)
        {
            return true;
        }

        if (plan.CallersIndexOf(probe.FailedGuard) is null)
        {
            return null;
        }

        var failed = guards[probe.FailedGuard!.Value];
        var proof = GuardInversion.TryNegate(failed);
        if (proof is null && await ProbeAsync(GuardInversion.ProbeOf(failed)) is { Succeeded: false, Steps: [{ IsCompacted: false }] } state)
        {
            proof = GuardInversion.Unchanged(failed, state);
        }

        plan.Invert(proof ?? []);
        return proof is null ? null : false;
    }

    private async Task<WriteResult> ProbeAsync(Transaction probe)
    {
        var result = (await scope.ExecuteAsync(target.CreateCommit(probe, identity: default))).Result;
        return result.Status switch
        {
            WriteStatus.Throttled => throw RecordFailures.Of(result),
            WriteStatus.Unavailable or WriteStatus.OutcomeUnknown => throw RecordFailures.Of(ReadStatus.Unavailable),
            WriteStatus.RangeTooLarge => throw new StoreException(
                ErrorCode.RangeTooLarge, $"A condition covers more than {StoreLimits.MaxRangeRecords} records. Nothing changed."),
            _ => result,
        };
    }

    // Writers of one document that all plan again at once would keep failing together.
    private Task PauseAsync(int round)
    {
        var pause = TimeSpan.FromMilliseconds(scope.Entry.Environment.Random.NextUInt64() % (ulong)Math.Min(1 + (round * round), MaxPauseMilliseconds));
        return scope.Remaining > 2 * pause ? Task.Delay(pause, scope.Entry.Time, scope.CancellationToken) : throw RecordFailures.Of(WriteStatus.Throttled);
    }
}
