using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Puts or deletes a schedule. A put with the same times keeps the next one, so programs can repeat it at each start.</summary>
internal sealed class ScheduleRequest(QueueCall call, RequestIdentity identity) : QueueRequest(call, identity)
{
    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var key = Keys.Schedule(CheckId(Call.Schedule));
        if (Call.Body is ScheduleBody body)
        {
            return await PutAsync(steps, key, body);
        }

        var one = new SelectionAnswer(1);
        return await DecideAsync(steps, key: null, PlanAsync, () => (key, one))
            ?? throw new StoreException(ErrorCode.NotFound, "The queue has no such schedule.");

        async Task<Decision<SelectionAnswer>> PlanAsync(int round) => await steps.ReadAsync(key) is null
            ? new(Answer: null, Write: null, WriteStatus.NotFound)
            : new(one, Transaction.Of(Operation.Delete(key), Guard.Exists(key)));
    }

    private async Task<ScheduleEntry> PutAsync(QueueSteps steps, StoreKey key, ScheduleBody body)
    {
        var now = await steps.ReadClockAsync();
        var entry = new ScheduleEntry(Call.Schedule, QueueLimits.CheckValue(body.Value), now, body.Cron, body.Zone, body.Every);
        var times = ScheduleTimes.OfDeclaration(entry, Router.Environment.Zones);
        var noted = await DecideAsync<ScheduleNote>(steps, key: null, PlanAsync, atLevel9: null);
        return entry with { Next = noted!.Next, Local = noted.Local };

        async Task<Decision<ScheduleNote>> PlanAsync(int round)
        {
            var record = await steps.ReadAsync(key);
            if (record is null && await steps.CountAsync(Keys.Schedules) >= QueueLimits.MaxSchedules)
            {
                throw Invalid($"The queue has {QueueLimits.MaxSchedules} schedules, which is the limit. Delete some, or use another queue.");
            }

            var declared = times.Replace(ScheduleFiring.Read(record), now);
            var put = ScheduleFiring.Put(key, declared);
            var isUnchanged = record is not null && record.Value.Span.SequenceEqual(put.Value.Span);
            return new(new ScheduleNote(declared.Next, declared.Local), isUnchanged ? null : Transaction.Of(put, JobChanges.Unchanged(key, record)));
        }
    }
}
