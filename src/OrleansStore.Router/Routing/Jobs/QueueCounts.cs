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
        await Task.WhenAll([first, .. counts]);
        var age = await first is { } key && QueueKeys.TimeOf(keys.Waiting, key) is var due && due > WallTime.Zero && due < now ? now - due : TimeSpan.Zero;
        return new QueueAnswer(keys.Name, await counts[0], await counts[1], await counts[2], await counts[3], age);
    }

    /// <summary>Returns for how long the most overdue schedule has been due.</summary>
    public static async Task<TimeSpan> MeasureScheduleDelayAsync(QueueSteps steps, WallTime now)
    {
        var first = now;
        await foreach (var page in steps.ScanAllAsync(steps.Keys.Schedules))
        {
            first = page.Select(record => ScheduleFiring.Read(record)?.Next ?? now).Append(first).Min();
        }

        return now - first;
    }
}
