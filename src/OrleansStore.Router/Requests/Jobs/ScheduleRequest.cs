using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Puts or deletes a schedule. A put with the same times keeps the next one, so programs can repeat it at each start.</summary>
internal sealed class ScheduleRequest(QueueCall call, RequestIdentity identity)
    : QueueRequest(call, call.Action == QueueAction.DeleteSchedule ? identity : default)
{
    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var key = Keys.Schedule(CheckId(Call.Schedule));
        if (Call.Body is ScheduleBody body)
        {
            return await PutAsync(steps, key, body);
        }

        var deletion = Transaction.Of(Operation.Delete(key), Guard.Exists(key));
        return await ChangeOnceAsync(steps, key, async () => await steps.ReadAsync(key) is null ? null : deletion)
            ? new SelectionAnswer(1)
            : throw new StoreException(ErrorCode.NotFound, "The queue has no such schedule.");
    }

    private async Task<ScheduleEntry> PutAsync(QueueSteps steps, StoreKey key, ScheduleBody body)
    {
        var now = body.Now ?? Router.Wall;
        var entry = new ScheduleEntry(Call.Schedule, QueueLimits.CheckValue(body.Value), now, body.Cron, body.Zone, body.Every);
        var first = ScheduleTimes.After(entry, now);
        await ChangeOnceAsync(steps, key, async () =>
        {
            var record = await steps.ReadAsync(key);
            if (record is null && await steps.CountAsync(Keys.Schedules) >= QueueLimits.MaxSchedules)
            {
                throw Invalid($"The queue has {QueueLimits.MaxSchedules} schedules, which is the limit. Delete some, or use another queue.");
            }

            var old = ScheduleFiring.Read(record);
            entry = entry with { Next = old is not null && (old.Cron, old.Zone, old.Every) == (entry.Cron, entry.Zone, entry.Every) ? old.Next : first };
            var put = ScheduleFiring.Put(key, entry);
            return record is not null && record.Value.Span.SequenceEqual(put.Value.Span) ? null : Transaction.Of(put, JobChanges.Unchanged(key, record));
        });
        return entry;
    }
}
