using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Adds a job.</summary>
internal sealed class EnqueueRequest(QueueCall call, RequestIdentity identity, string? trace) : QueueRequest(call, identity)
{
    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var body = (EnqueueBody)Call.Body;
        var now = await steps.ReadClockAsync();
        var value = QueueLimits.CheckValue(body.Value);
        var due = JobChanges.DueOf(body.Delay, body.At, now);
        return (await DecideAsync<EnqueueAnswer>(
            steps, key: null, PlanAsync, () => (Router.Queues.CreateKey(Keys.Waiting, due, NewToken), new(Added: true, NewToken))))!;

        async Task<Decision<EnqueueAnswer>> PlanAsync(int round)
        {
            var token = NewToken;
            var job = new JobRecord(value, CheckId(body.Id ?? token), QueueKeys.ToDate(now), Attempts: 0, trace, Reserves: body.Id is not null);
            var (write, holder) = await steps.PlanEnqueueAsync(job, Router.Queues.CreateKey(Keys.Waiting, due, token));
            return new(new(Added: write is not null, QueueKeys.TokenOf(holder)), write, write is null ? WriteStatus.PreconditionFailed : WriteStatus.Applied);
        }
    }
}
