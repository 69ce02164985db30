using System.Text;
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
            await steps.Queues.Environment.FanOut.ForEachAsync(page.Length, async i => times[i] = await FireIfDueAsync(steps, page[i], now, added));
            next = times.Append(next).Min();
        }

        return next;
    }

    /// <summary>Returns when to look at a schedule again.</summary>
    /// <remarks>One that cannot fire must not keep workers from the jobs of the queue. It stays due, which its metric and its list show.</remarks>
    private static async Task<WallTime> FireIfDueAsync(QueueSteps steps, StoreRecord record, WallTime now, Action<Operation> added)
    {
        if (Read(record) is not { } entry)
        {
            return WallTime.Max;
        }

        if (entry.Zone is null && entry.Next > now)
        {
            return entry.Next;
        }

        var times = ScheduleTimes.OfStored(entry, steps.Queues.Environment.Zones, out _);
        var next = times?.Due ?? WallTime.Max;
        if (next <= now)
        {
            next = times!.After(now) is { } advanced ? await FireAsync(steps, record, next, advanced, now, added) : WallTime.Max;
        }

        // The zone may be installed, or get other rules.
        var recheck = now + TimeZones.RecheckInterval;
        return entry.Zone is not null && next > recheck ? recheck : next;
    }

    private static async Task<WallTime> FireAsync(
        QueueSteps steps, StoreRecord record, WallTime due, ScheduleEntry advanced, WallTime now, Action<Operation> added)
    {
        // The token is the same whenever this time fires, even after a restore.
        var token = QueueKeys.TokenFrom([.. record.Key.Bytes.Span, .. Encoding.UTF8.GetBytes($"@{due}")]);
        var job = new JobRecord(advanced.Value, advanced.Id, QueueKeys.ToDate(now), Attempts: 0, Reserves: true, ScheduledFor: due);
        var (enqueue, _) = await steps.PlanEnqueueAsync(job, steps.Queues.CreateKey(steps.Keys.Waiting, due, token));
        var write = new Transaction(
            [JobChanges.Unchanged(record.Key, record), .. enqueue?.Guards ?? []],
            [Put(record.Key, advanced), .. enqueue?.Operations ?? []],
            StoreLimits.MaxValueBytes);
        if ((await steps.WriteAsync(write, adds: enqueue is not null)).Status != WriteStatus.Applied)
        {
            return now + RetryDelay;
        }

        write.Operations.ToList().ForEach(added);
        return advanced.Next;
    }
}
