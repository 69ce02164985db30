using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Measures a queue.</summary>
internal static class QueueCounts
{
    public static async Task<QueueAnswer> MeasureAsync(QueueSteps steps, WallTime now)
    {
        var (keys, end) = (steps.Keys, QueueKeys.EndOfDue(steps.Keys.Waiting, now));

        // Keys without a time have no age.
        var first = steps.FindFirstAsync(keys.Waiting, QueueKeys.EndOfDue(keys.Waiting, WallTime.Zero)).AsTask();
        Task<long>[] counts =
            [steps.CountAsync(keys.Waiting, end: end), steps.CountAsync(keys.Waiting, end), steps.CountAsync(keys.Running), steps.CountAsync(keys.Dead)];
        var expiry = CountExpiredAsync(steps, now);
        await Task.WhenAll([first, expiry, .. counts]);
        var (expired, since) = await expiry;
        if (await first is { } key && QueueKeys.TimeOf(keys.Waiting, key) is var due && due > WallTime.Zero && due < since)
        {
            since = due;
        }

        return new QueueAnswer(keys.Name, await counts[0] + expired, await counts[1], Math.Max(0, await counts[2] - expired), await counts[3], now - since);
    }

    /// <summary>Returns for how long the most overdue schedule has been due.</summary>
    public static async Task<TimeSpan> MeasureScheduleDelayAsync(QueueSteps steps, WallTime now)
    {
        var first = now;
        await foreach (var page in steps.ScanAllAsync(steps.Keys.Schedules))
        {
            first = page.Select(ScheduleFiring.Read).OfType<ScheduleEntry>().Select(DueOf).Append(first).Min();
        }

        return now - first;

        WallTime DueOf(ScheduleEntry entry) => ScheduleTimes.OfStored(entry, steps.Queues.Environment.Zones, out _)?.Due ?? entry.Next;
    }

    /// <summary>Counts the jobs whose claims have expired, and finds the first deadline. Only the next claim moves them, so they wait for a worker.</summary>
    private static async Task<(long Count, WallTime Since)> CountExpiredAsync(QueueSteps steps, WallTime now)
    {
        var count = 0L;
        var since = now;
        await foreach (var page in steps.ScanAllAsync(steps.Keys.Running, QueueKeys.EndOfDue(steps.Keys.Running, now)))
        {
            var expired = page.Select(record => new StoredJob(record).TermsOr(steps.Keys, ClaimTerms.Default).Deadline).Where(time => time <= now).ToList();
            count += expired.Count;
            since = expired.Where(static time => time > WallTime.Zero).Append(since).Min();
        }

        return (count, since);
    }
}
