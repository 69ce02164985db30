using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Hands the due jobs of one queue to claims. The claims also end expired attempts and fire schedules, so nothing runs without a worker.</summary>
/// <remarks>A claim that does not wait has a dispatcher of its own. Waiting claims share that of a <see cref="QueueWatch"/>. Safe for concurrent use.</remarks>
/// <param name="keys">The queue.</param>
/// <param name="backlog">The waiting jobs that it remembers.</param>
/// <param name="isShared">Whether it outlives its first claim.</param>
internal sealed class JobDispatcher(QueueKeys keys, JobBacklog backlog, bool isShared)
{
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(1);

    private readonly Chore _expiry = new();
    private readonly Chore _schedules = new();

    /// <summary>Returns the dispatcher for one claim. It reads a few more keys than that needs, because other claims may take some.</summary>
    public static JobDispatcher For(QueueKeys keys, ClaimBody claim) => new(keys, new JobBacklog(keys, () => 2 * ((claim.Limit ?? 1) + 16)), isShared: false);

    /// <summary>Takes note of a change. Returns whether a waiting claim should look again.</summary>
    public bool Apply(RecordChange change)
    {
        if (change is not { Kind: RecordChangeKind.Put, Record: { } record })
        {
            if (QueueKeys.IsIn(keys.Waiting, change.Key))
            {
                backlog.Remove(change.Key);
            }

            return false;
        }

        if (QueueKeys.IsIn(keys.Waiting, change.Key))
        {
            backlog.Add(change.Key, record.ValueBytes);
            return true;
        }

        // A later version of a running job is a renewal, which only postpones the deadline in its key.
        return QueueKeys.IsIn(keys.Running, change.Key) ? record.Version == 1 && _expiry.Advance(QueueKeys.TimeOf(keys.Running, change.Key))
            : QueueKeys.IsIn(keys.Schedules, change.Key) && _schedules.Advance(WallTime.Zero);
    }

    /// <summary>Returns when a claim that has found no job should look again.</summary>
    public WallTime FindNextTime(WallTime now) => new[] { backlog.FindNextTime(now), _expiry.Due, _schedules.Due }.Min();

    /// <summary>Claims due jobs. Returns null if there are none.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="claim">The claim.</param>
    /// <param name="now">The time.</param>
    /// <param name="onTaken">Is called when the claim has chosen its jobs, so that other claims can take the rest meanwhile.</param>
    public async Task<ClaimAnswer?> TryClaimAsync(QueueSteps steps, JobClaim claim, WallTime now, Action? onTaken = null)
    {
        var environment = steps.Queues.Environment;
        await Task.WhenAll(
            _expiry.RunIfDueAsync(now, () => EndExpiredAsync(steps, ClaimTerms.Of(claim.Body, now), now)),
            _schedules.RunIfDueAsync(now, () => ScheduleFiring.FireDueAsync(steps, now, Offer)),
            backlog.FillAsync(steps).AsTask());
        if (claim.Limit == 0)
        {
            return backlog.TryAnnounce(now, environment.Now) ? new ClaimAnswer([], Due: true, Now: now) : null;
        }

        // A claim with a last key would not reach the jobs that get a later one.
        if (claim.Body.Through is null && backlog.TakeUntimed(claim.Limit, now) is [_, ..] untimed)
        {
            await UseAsync(steps, untimed, mayBeStale: true, now, (jobs, gone) => MoveAsync(steps, jobs, keys.Waiting, now, gone));
            await backlog.FillAsync(steps);
        }

        ClaimAnswer? answer = null;
        var hasLost = false;
        while (answer is null && backlog.Take(claim.Limit, claim.Body.Through, now, environment.Now) is [_, ..] taken)
        {
            onTaken?.Invoke();
            await UseAsync(steps, taken, mayBeStale: !hasLost, now, async (jobs, gone) => (answer, hasLost) = await claim.StartAsync(steps, jobs, now, gone));
            if (hasLost)
            {
                backlog.NoteContention(environment.Now, environment.Random.NextUInt64());
            }

            if (answer is null)
            {
                await backlog.FillAsync(steps);
            }
        }

        return answer;
    }

    private void Offer(Operation put)
    {
        if (QueueKeys.IsIn(keys.Waiting, put.Key))
        {
            backlog.Add(put.Key, put.Value.Length);
        }
    }

    /// <summary>Reads candidates, and passes their jobs to a function. Those that it does not report as gone return to the backlog.</summary>
    /// <remarks>A record that is no job becomes a dead letter instead.</remarks>
    private async Task UseAsync(QueueSteps steps, List<Candidate> taken, bool mayBeStale, WallTime now, Func<List<StoredJob>, List<StoreKey>, Task> useAsync)
    {
        List<StoreKey> gone = [];
        try
        {
            var read = new StoredJob?[taken.Count];
            await steps.Queues.Environment.FanOut.ForEachAsync(taken.Count, async i => read[i] = await steps.PeekAsync(taken[i].Key, mayBeStale));
            gone.AddRange(taken.Where((_, i) => read[i] is null).Select(static each => each.Key));
            var found = read.OfType<StoredJob>().ToLookup(static each => each.Job is not null);
            await MoveAsync(steps, [.. found[false]], keys.Dead, now, gone);
            if (found.Contains(true))
            {
                await useAsync([.. found[true]], gone);
            }
        }
        finally
        {
            taken.ExceptBy(gone, static each => each.Key).ToList().ForEach(backlog.Add);
        }
    }

    private async Task MoveAsync(QueueSteps steps, List<StoredJob> jobs, byte[] state, WallTime now, List<StoreKey> gone)
    {
        var moves = jobs.ConvertAll(job => steps.MoveTo(job, state, now, job.Job));
        foreach (var (move, status) in moves.Zip(await steps.MoveAsync(moves)))
        {
            if (QueueSteps.IsApplied(status))
            {
                Offer(move.Put!);
            }

            gone.Add(move.Guard.Key);
        }
    }

    /// <summary>Ends the attempts whose claims have expired, and returns the next deadline.</summary>
    private async Task<WallTime> EndExpiredAsync(QueueSteps steps, ClaimTerms defaults, WallTime now)
    {
        var (end, next) = (QueueKeys.EndOfDue(keys.Running, now), new List<WallTime> { WallTime.Max });
        await foreach (var page in steps.ScanAllAsync(keys.Running, end))
        {
            var jobs = page.Select(static record => new StoredJob(record)).ToLookup(job => job.TermsOr(keys, defaults).Deadline <= now);
            next.AddRange(jobs[false].Select(job => job.TermsOr(keys, defaults).Deadline).Order().Take(1));
            var moves = jobs[true].Select(Expire).ToList();
            foreach (var (move, status) in moves.Zip(await steps.MoveAsync(moves)))
            {
                if (QueueSteps.IsApplied(status))
                {
                    Offer(move.Put!);
                }
                else
                {
                    // The claim may have been renewed.
                    next.Add(now + RecheckDelay);
                }
            }
        }

        if (isShared && await steps.FindFirstAsync(keys.Running, end) is { } later)
        {
            next.AddRange(new[] { QueueKeys.TimeOf(keys.Running, later) }.Where(time => time > now));
        }

        return next.Min();

        JobMove Expire(StoredJob job)
        {
            var terms = job.TermsOr(keys, defaults);
            var isLost = !(terms.EndsAt <= terms.Deadline);
            var error = isLost ? "The worker died or lost its claim during the last attempt." : "The attempt exceeded its time limit.";
            return steps.Fail(job, job.Job is { } record ? record with { Error = error, Lost = isLost } : null, terms, now);
        }
    }
}
