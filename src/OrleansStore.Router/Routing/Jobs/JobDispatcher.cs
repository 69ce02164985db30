using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Hands the due jobs of one queue to claims. The claims also end expired attempts and fire schedules, so nothing runs without a worker.</summary>
/// <remarks>A claim that does not wait has a dispatcher of its own. Waiting claims share that of a <see cref="QueueWatch"/>. Safe for concurrent use.</remarks>
/// <param name="keys">The queue.</param>
/// <param name="capacity">How many waiting jobs it remembers.</param>
/// <param name="isShared">Whether it outlives its first claim.</param>
internal sealed class JobDispatcher(QueueKeys keys, int capacity, bool isShared)
{
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(1);

    private readonly JobBacklog _backlog = new(keys, capacity);
    private readonly Chore _expiry = new();
    private readonly Chore _schedules = new();

    /// <summary>Returns the dispatcher for one claim. It reads a few more keys than that needs, because other claims may take some.</summary>
    public static JobDispatcher For(QueueKeys keys, ClaimBody claim) => new(keys, 2 * ((claim.Limit ?? 1) + 16), isShared: false);

    /// <summary>Takes note of a change. Returns whether a waiting claim should look again.</summary>
    public bool Apply(RecordChange change)
    {
        if (change is not { Kind: RecordChangeKind.Put, Record: { } record })
        {
            if (QueueKeys.IsIn(keys.Waiting, change.Key))
            {
                _backlog.Remove(change.Key);
            }

            return false;
        }

        if (QueueKeys.IsIn(keys.Waiting, change.Key))
        {
            _backlog.Add(change.Key, record.ValueBytes);
            return true;
        }

        // A later version of a running job is a renewal, which only postpones the deadline in its key.
        return QueueKeys.IsIn(keys.Running, change.Key) ? record.Version == 1 && _expiry.Advance(QueueKeys.TimeOf(keys.Running, change.Key))
            : QueueKeys.IsIn(keys.Schedules, change.Key) && _schedules.Advance(WallTime.Zero);
    }

    /// <summary>Returns when a claim that has found no job should look again.</summary>
    public WallTime FindNextTime(WallTime now) => new[] { _backlog.FindNextTime(now), _expiry.Due, _schedules.Due }.Min();

    /// <summary>Claims due jobs. Returns null if there are none.</summary>
    public async Task<ClaimAnswer?> TryClaimAsync(QueueSteps steps, ClaimBody claim, WallTime now)
    {
        var (terms, environment) = (ClaimTerms.Of(claim, now), steps.Queues.Environment);
        await Task.WhenAll(
            _expiry.RunIfDueAsync(now, () => EndExpiredAsync(steps, terms, now)),
            _schedules.RunIfDueAsync(now, () => ScheduleFiring.FireDueAsync(steps, now, Offer)),
            _backlog.FillAsync(steps).AsTask());
        if (claim.Limit == 0)
        {
            return _backlog.TryAnnounce(now, environment.Now) ? new ClaimAnswer([], Due: true) : null;
        }

        while (_backlog.Take(claim.Limit ?? 1, claim.Through, now, environment.Now) is [_, ..] taken)
        {
            try
            {
                if (await StartAsync(steps, taken, terms, claim.Busy, now) is { } answer)
                {
                    return answer;
                }
            }
            finally
            {
                taken.ForEach(_backlog.Add);
            }

            await _backlog.FillAsync(steps);
        }

        return null;
    }

    private static bool MustRunAlone(StoredJob job, ClaimTerms terms) => job.Job is { Lost: true } && job.Attempts + 1 >= terms.MaxAttempts;

    private void Offer(Operation put)
    {
        if (QueueKeys.IsIn(keys.Waiting, put.Key))
        {
            _backlog.Add(put.Key, put.Value.Length);
        }
    }

    /// <summary>Starts jobs, and leaves those in <paramref name="taken"/> that may still be waiting. Returns null if none has started.</summary>
    private async Task<ClaimAnswer?> StartAsync(QueueSteps steps, List<Candidate> taken, ClaimTerms terms, bool isBusy, WallTime now)
    {
        var read = await Task.WhenAll(taken.Select(each => steps.PeekAsync(each.Key).AsTask()));
        var found = taken.Zip(read).Where(static each => each.Second is not null).Select(static each => (Candidate: each.First, Job: each.Second!)).ToList();
        Keep(found.Select(static each => each.Candidate));
        var isAlone = found is [var first, ..] && MustRunAlone(first.Job, terms);
        if (isAlone && isBusy)
        {
            return new ClaimAnswer([], Drain: true);
        }

        var jobs = found.Select(static each => each.Job).TakeWhile((job, index) => index == 0 || !(isAlone || MustRunAlone(job, terms))).ToList();
        var records = jobs.ConvertAll(each => each.Job is not { } job ? null
            : job with { Attempts = job.Attempts + 1, EnqueuedAt = job.EnqueuedAt ?? QueueKeys.ToDate(now), Reserves = false, Lost = false, Claim = terms });
        var moves = jobs.Zip(records, (job, next) => steps.MoveTo(job, next is null ? keys.Dead : keys.Running, next is null ? now : terms.Deadline, next))
            .ToList();
        var statuses = await steps.MoveAsync(moves);
        Keep(found.Where((_, i) => i >= statuses.Length || statuses[i] is not (WriteStatus.Applied or WriteStatus.PreconditionFailed))
            .Select(static each => each.Candidate));
        if (statuses.Contains(WriteStatus.PreconditionFailed))
        {
            _backlog.NoteContention(steps.Queues.Environment.Now, steps.Queues.Environment.Random.NextUInt64());
        }

        List<ClaimedJob> claimed = [];
        for (var i = 0; i < jobs.Count; i++)
        {
            if (statuses[i] == WriteStatus.Applied && records[i] is { } job)
            {
                claimed.Add(new ClaimedJob(moves[i].Put!.Key, jobs[i].Token, job.Id!, job.Attempts!.Value, job.EnqueuedAt!.Value, job.Value, job.Trace));
            }
        }

        // The failure of one move matters only if the claim gets no job.
        Array.ForEach(claimed.Count > 0 ? [] : statuses, static status => QueueSteps.IsApplied(status));
        return claimed.Count > 0 ? new ClaimAnswer(claimed, isAlone) : null;

        void Keep(IEnumerable<Candidate> candidates)
        {
            taken.Clear();
            taken.AddRange(candidates);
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
