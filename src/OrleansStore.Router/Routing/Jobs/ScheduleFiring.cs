using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Turns due schedules into jobs. One transaction advances a schedule and adds its job, so any number of silos can try.</summary>
internal static class ScheduleFiring
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Returns the schedule in a record; null if another program has written something else there.</summary>
    public static ScheduleEntry? Read(StoreRecord? record) =>
        record is not null && QueueJson.TryReadRecord<ScheduleEntry>(record.Value.Span) is { } entry && LayerName.IsId(entry.Id) ? entry : null;

    public static Operation Put(StoreKey key, ScheduleEntry entry) => Operation.Put(key, QueueJson.Write(entry), "application/json", Expiry.Permanent);

    /// <summary>Fires the schedules that are due, and returns the next time of any.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="now">The time.</param>
    /// <param name="added">Is told of each write that has been applied.</param>
    public static async Task<WallTime> FireDueAsync(QueueSteps steps, WallTime now, Action<Operation> added)
    {
        var next = WallTime.Max;
        await foreach (var page in steps.ScanAllAsync(steps.Keys.Schedules))
        {
            var times = new WallTime[page.Length];
            await steps.Queues.Environment.FanOut.ForEachAsync(page.Length, async i => times[i] = Read(page[i]) is not { } entry ? WallTime.Max
                : entry.Next > now ? entry.Next
                : await FireAsync(steps, page[i], entry, now, added));
            next = times.Append(next).Min();
        }

        return next;
    }

    /// <summary>A schedule that cannot fire must not keep workers from the jobs of the queue. It stays due, which its metric and its list show.</summary>
    private static async Task<WallTime> FireAsync(QueueSteps steps, StoreRecord record, ScheduleEntry entry, WallTime now, Action<Operation> added)
    {
        WallTime next;
        try
        {
            next = ScheduleTimes.After(entry, now);
        }
        catch (MalformedJsonException)
        {
            return WallTime.Max;
        }

        var job = new JobRecord(entry.Value, entry.Id, QueueKeys.ToDate(now), Attempts: 0, Reserves: true);
        var (enqueue, _) = await steps.PlanEnqueueAsync(job, steps.Queues.CreateKey(steps.Keys.Waiting, entry.Next, steps.Queues.CreateToken()));
        var write = new Transaction(
            [JobChanges.Unchanged(record.Key, record), .. enqueue?.Guards ?? []],
            [Put(record.Key, entry with { Next = next }), .. enqueue?.Operations ?? []],
            StoreLimits.MaxValueBytes);
        if (await steps.WriteAsync(write, adds: enqueue is not null) != WriteStatus.Applied)
        {
            return now + RetryDelay;
        }

        write.Operations.ToList().ForEach(added);
        return next;
    }
}
