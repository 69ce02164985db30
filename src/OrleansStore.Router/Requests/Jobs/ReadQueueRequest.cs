using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Counts the jobs of a queue, or lists a page of its jobs or its schedules.</summary>
internal sealed class ReadQueueRequest(QueueCall call) : QueueRequest(call, identity: default)
{
    private QueueQuery Query => (QueueQuery)Call.Body;

    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var now = await steps.ReadClockAsync();
        if (Call.Action == QueueAction.Count)
        {
            return await QueueCounts.MeasureAsync(steps, now);
        }

        var (prefix, start, end) = Call.Action == QueueAction.ListJobs ? RangeOf(Query.Filter ?? "waiting", now) : (Keys.Schedules, null, null);
        var limit = Query.Limit is >= 1 and <= ScanRequest.MaxLimit ? Query.Limit : throw Invalid($"The limit is from 1 to {ScanRequest.MaxLimit}.");
        var position = Query.Cursor is { Length: > 0 } cursor ? PositionOf(cursor, prefix) ?? throw Invalid("The cursor is not from this list.") : null;
        start = position.AsSpan().SequenceCompareTo(start) > 0 ? position : start;
        var page = await steps.ScanAsync(new ScanRequest(NamespaceId.Default, prefix, start, end, limit, QueueLimits.MaxPageBytes));
        var next = page.Next is { } key ? CursorAt(key.Span) : null;
        return Call.Action == QueueAction.ListJobs
            ? new JobsAnswer([.. page.Records.Select(record => Describe(new StoredJob(record), prefix, now))], next)
            : new SchedulesAnswer([.. page.Records.Select(ScheduleFiring.Read).OfType<ScheduleEntry>().Select(Describe)], next);
    }

    private ScheduleEntry Describe(ScheduleEntry entry) => ScheduleTimes.OfStored(entry, Router.Environment.Zones, out var error) is { } times
        ? entry with { Next = times.Due }
        : entry with { Error = error };

    private JobEntry Describe(StoredJob stored, byte[] prefix, WallTime now)
    {
        var at = prefix == Keys.Running ? stored.TermsOr(Keys, ClaimTerms.Default).Deadline : QueueKeys.TimeOf(prefix, stored.Key);
        var state = prefix == Keys.Running ? "running" : prefix == Keys.Dead ? "dead" : at <= now ? "due" : "delayed";
        return stored.Job is { } job
            ? new JobEntry(stored.Key, stored.Token, state, at, stored.Attempts, job.Value, job.Id, job.EnqueuedAt, job.Error, job.ScheduledFor)
            : new JobEntry(
                stored.Key, stored.Token, state, at, Attempts: 0, JsonElement.Parse($"\"{JsonEncodedText.Encode(stored.Record.GetText())}\""),
                Error: "The record is not a job.");
    }
}
