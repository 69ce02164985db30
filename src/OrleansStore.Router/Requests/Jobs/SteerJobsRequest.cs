using System.Globalization;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Cancels, retries or reschedules one job, or a page of those in a state. A retry is a rescheduling to now.</summary>
internal sealed class SteerJobsRequest(QueueCall call, RequestIdentity identity) : QueueRequest(call, identity)
{
    private const string ForeignThrough = "The value of 'through' is from another selection.";

    private SelectionBody Body => (SelectionBody)Call.Body;

    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var (now, cursor) = Body.Through is { } through ? ReadThrough(through) : (await steps.ReadClockAsync(), null);
        if ((Body is { Delay: null, At: null }) == (Call.Action == QueueAction.Reschedule))
        {
            throw Invalid("Rescheduling needs 'delay' or 'at', and no other request takes them.");
        }

        var due = JobChanges.DueOf(Body.Delay, Body.At, now);
        return await (Body switch
        {
            { Key: { } key, Id: null, State: null, Through: null } => SteerAsync(steps, CheckKey(key), () => steps.ReadAsync(key), due),
            { Key: null, Id: { } id, State: null, Through: null } when Keys.Reservation(CheckId(id)) is var reservation =>
                SteerAsync(steps, reservation, async () => (await steps.FindHolderAsync(reservation)).Holder, due),
            { Key: null, Id: null, State: { } state } => SteerPageAsync(steps, state, cursor, now, due),
            _ => throw Invalid("Give one of 'key', 'id' and 'state'. Only 'state' goes with 'through'."),
        });
    }

    private static string WriteThrough(WallTime started, string cursor) => FormattableString.Invariant($"{started.UnixMilliseconds}.{cursor}");

    private static (WallTime Started, string? Cursor) ReadThrough(string through) => through.Split('.', 2) is [var time, var cursor]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds) && milliseconds <= WallTime.MaxUnixMilliseconds
            ? (new WallTime(milliseconds), cursor)
            : throw Invalid(ForeignThrough);

    private StoreKey CheckKey(StoreKey key)
    {
        RequireMovable(Keys.StateOf(key) ?? throw Invalid("The key is not that of a job of this queue. Take it from a list of the jobs."));
        return key;
    }

    private void RequireMovable(byte[] state)
    {
        if (state == Keys.Running && Call.Action != QueueAction.Cancel)
        {
            throw Invalid("A running job can only be cancelled.");
        }
    }

    private async Task<SelectionAnswer> SteerAsync(QueueSteps steps, StoreKey named, Func<ValueTask<StoreRecord?>> findAsync, WallTime due)
    {
        var one = new SelectionAnswer(1);
        return await DecideAsync(steps, Body.Key, PlanAsync, () => (named, one))
            ?? throw new StoreException(ErrorCode.NotFound, "The queue has no such job. It may have started, moved or ended.");

        async Task<Decision<SelectionAnswer>> PlanAsync(int round) => await findAsync() is { } record
            ? new(one, JobMove.Join([Plan(steps, record, due) ?? throw Invalid("The record is not a job, so it can only be cancelled.")]))
            : new(Answer: null, Write: null, WriteStatus.NotFound);
    }

    /// <summary>The pages go backwards, so the sequence of requests ends even if jobs keep arriving, or keep dying after their retry.</summary>
    /// <remarks>
    /// A job that moves to an earlier time appears again on a later page. All pages therefore use the clock of the first, and skip the jobs that already have
    /// the new time.
    /// </remarks>
    private async Task<SelectionAnswer> SteerPageAsync(QueueSteps steps, string state, string? cursor, WallTime now, WallTime due)
    {
        var (prefix, start, end) = RangeOf(state == "waiting" && Call.Action == QueueAction.Retry ? "delayed" : state, now);
        RequireMovable(prefix);
        var position = cursor is null ? null : PositionOf(cursor, prefix) is { Length: <= StoreLimits.MaxKeyBytes } key ? key : throw Invalid(ForeignThrough);
        var skipsMoved = prefix == Keys.Waiting && Call.Action != QueueAction.Cancel;
        return (await DecideAsync<SelectionAnswer>(steps, key: null, PlanAsync, atLevel9: null))!;

        // A page is one transaction. If a worker has moved one of its jobs meanwhile, the next round tries half as many.
        async Task<Decision<SelectionAnswer>> PlanAsync(int round)
        {
            var limit = Math.Max(1, (StoreLimits.MaxOperations / (Call.Action == QueueAction.Cancel ? 2 : 3)) >> round);
            var scan = new ScanRequest(NamespaceId.Default, prefix, start, end, limit, QueueLimits.MaxPageBytes) { IsDescending = true };
            var page = await steps.ScanAsync(position is not null && (end is null || position.SequenceCompareTo(end) < 0) ? scan.ContinueAt(position) : scan);
            var records = page.Records.Where(record => !skipsMoved || QueueKeys.TimeOf(prefix, record.Key) != due);
            var moves = records.Reverse().Select(record => Plan(steps, record, due)).OfType<JobMove>().ToList();
            var through = page.Next is { } next ? WriteThrough(now, CursorAt(next.Span)) : null;
            return new(new SelectionAnswer(moves.Count, through), moves.Count > 0 ? JobMove.Join(moves) : null);
        }
    }

    /// <summary>Returns null for a record that cannot run because it is not a job. A dead job gets all its attempts back.</summary>
    private JobMove? Plan(QueueSteps steps, StoreRecord record, WallTime due)
    {
        var from = new StoredJob(record);
        return Call.Action == QueueAction.Cancel ? JobMove.Delete(Keys, from)
            : from.Job is not { } job ? null
            : steps.MoveTo(from, Keys.Waiting, due, QueueKeys.IsIn(Keys.Dead, from.Key) ? job with { Attempts = 0, Error = null, Lost = false } : job);
    }
}
