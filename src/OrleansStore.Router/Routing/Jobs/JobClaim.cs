using System.Text;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Starts the jobs of one claim. With an id, that is one transaction, and a repetition finds the jobs by the common start of their receipts.</summary>
/// <param name="body">The request.</param>
/// <param name="intent">Remembers the claim; null if it has no id.</param>
internal sealed class JobClaim(ClaimBody body, QueueIntent? intent)
{
    public ClaimBody Body => body;

    /// <summary>The most jobs that the claim can start.</summary>
    public int Limit => Math.Min(body.Limit ?? 1, intent is null ? QueueLimits.MaxClaimedJobs : StoreLimits.MaxOperations / 2);

    /// <summary>Returns the jobs of an earlier attempt that are still running; null if no attempt has taken any.</summary>
    public async Task<ClaimAnswer?> RecallAsync(QueueSteps steps) =>
        intent is not null && await intent.RecallAsync<ClaimNote>(steps) is { Answer: { } note } ? await FindAsync(steps, note) : null;

    /// <summary>Starts the first of some waiting jobs.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="jobs">The jobs; at least one.</param>
    /// <param name="now">The time.</param>
    /// <param name="gone">Receives the keys that are certainly no longer waiting.</param>
    /// <returns>The answer, or null if no job has started; and whether another silo has taken a job first.</returns>
    public async Task<(ClaimAnswer? Answer, bool HasLost)> StartAsync(QueueSteps steps, List<StoredJob> jobs, WallTime now, ICollection<StoreKey> gone)
    {
        var terms = ClaimTerms.Of(body, now);
        var note = new ClaimNote(steps.Queues.CreateKeyStart(terms.Deadline), MustRunAlone(jobs[0], terms));
        if (note.Alone && body.Busy)
        {
            return (new ClaimAnswer([], Drain: true), false);
        }

        var writes = 0;
        var starts = jobs.TakeWhile((job, index) => index == 0 || !(note.Alone || MustRunAlone(job, terms))).Select(Plan)
            .TakeWhile(start => intent is null || (writes += start.Move.Writes.Length) <= StoreLimits.MaxOperations).ToList();
        return await (intent is null ? StartEachAsync(steps, starts, note, gone) : StartTogetherAsync(steps, intent, starts, note, gone));

        Start Plan(StoredJob from, int index)
        {
            var job = from.Job! with
            {
                Attempts = from.Attempts + 1,
                EnqueuedAt = from.Job.EnqueuedAt ?? QueueKeys.ToDate(now),
                Reserves = false,
                Lost = false,
                Claim = terms,
            };
            var receipt = QueueKeys.JobAt(steps.Keys.Running, FormattableString.Invariant($"{note.Start}{index:x2}"), from.Token);
            return new(from.Key, JobMove.Of(steps.Keys, from, receipt, job), Describe(receipt, job));
        }
    }

    private static bool MustRunAlone(StoredJob job, ClaimTerms terms) => job.Job is { Lost: true } && job.Attempts + 1 >= terms.MaxAttempts;

    private static ClaimedJob Describe(StoreKey receipt, JobRecord job) =>
        new(receipt, QueueKeys.TokenOf(receipt), job.Id!, job.Attempts!.Value, job.EnqueuedAt!.Value, job.Value, job.Trace, job.ScheduledFor);

    private static async Task<(ClaimAnswer?, bool)> StartEachAsync(QueueSteps steps, List<Start> starts, ClaimNote note, ICollection<StoreKey> gone)
    {
        var statuses = await steps.MoveAsync(starts.ConvertAll(static start => start.Move));
        List<ClaimedJob> claimed = [];
        foreach (var (start, status) in starts.Zip(statuses).Where(static each => each.Second is WriteStatus.Applied or WriteStatus.PreconditionFailed))
        {
            gone.Add(start.From);
            if (status == WriteStatus.Applied)
            {
                claimed.Add(start.Job);
            }
        }

        // The failure of one move matters only if the claim gets no job.
        Array.ForEach(claimed.Count > 0 ? [] : statuses, static status => QueueSteps.IsApplied(status));
        return (claimed.Count > 0 ? new ClaimAnswer(claimed, note.Alone) : null, statuses.Contains(WriteStatus.PreconditionFailed));
    }

    private static async Task<(ClaimAnswer?, bool)> StartTogetherAsync(
        QueueSteps steps, QueueIntent intent, List<Start> starts, ClaimNote note, ICollection<StoreKey> gone)
    {
        var plan = new Decision<ClaimNote>(note, JobMove.Join(starts.Select(static start => start.Move)));
        if (await intent.TryCommitAsync(steps, plan, adds: false) is not { Answer: { } first })
        {
            return (null, true);
        }

        if (first != note)
        {
            return (await FindAsync(steps, first), false);
        }

        starts.ForEach(start => gone.Add(start.From));
        return (new ClaimAnswer(starts.ConvertAll(static start => start.Job), note.Alone), false);
    }

    private static async Task<ClaimAnswer> FindAsync(QueueSteps steps, ClaimNote note)
    {
        List<ClaimedJob> jobs = [];
        await foreach (var page in steps.ScanAllAsync([.. steps.Keys.Running, .. Encoding.UTF8.GetBytes(note.Start)]))
        {
            jobs.AddRange(
                from record in page
                let job = new StoredJob(record).Job
                where job?.EnqueuedAt is not null
                select Describe(record.Key, job!));
        }

        return new ClaimAnswer(jobs, note.Alone && jobs.Count > 0);
    }

    private sealed record Start(StoreKey From, JobMove Move, ClaimedJob Job);
}
