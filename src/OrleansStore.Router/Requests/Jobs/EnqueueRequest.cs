using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Adds a job. All attempts of a request with an id give it the same token, and so reach the same bucket.</summary>
internal sealed class EnqueueRequest(QueueCall call, RequestIdentity identity, string? trace) : QueueRequest(call, identity)
{
    protected override async Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken)
    {
        var (body, now, token) = ((EnqueueBody)Call.Body, Router.Wall, Fingerprint ?? Router.Queues.CreateToken());
        var job = new JobRecord(
            QueueLimits.CheckValue(body.Value), CheckId(body.Id ?? token), QueueKeys.ToDate(now), Attempts: 0, trace, Reserves: body.Id is not null);
        var key = Router.Queues.CreateKey(Keys.Waiting, DueOf(body.Delay, body.At, now), token);
        var holder = key;
        var isAdded = await ChangeOnceAsync(steps, key, async () =>
        {
            (var write, holder) = await steps.PlanEnqueueAsync(job, key);
            return write;
        });
        return new EnqueueAnswer(isAdded, isAdded ? token : QueueKeys.TokenOf(holder));
    }
}
