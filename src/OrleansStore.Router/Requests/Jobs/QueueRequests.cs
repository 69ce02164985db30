using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Creates the request for an operation on queues, for all fronts.</summary>
internal static class QueueRequests
{
    /// <summary>Returns a request whose result is the answer that <see cref="QueueCall"/> lists.</summary>
    /// <param name="call">The operation.</param>
    /// <param name="identity">The caller's id for all attempts, or the default value.</param>
    /// <param name="trace">The W3C trace parent that a new job continues.</param>
    public static StoreRequest<object> Of(QueueCall call, RequestIdentity identity = default, string? trace = null) => call.Action switch
    {
        QueueAction.ListQueues => new ListQueuesRequest(call.Name, (QueueQuery)call.Body),
        QueueAction.Count or QueueAction.ListJobs or QueueAction.ListSchedules => new ReadQueueRequest(call),
        QueueAction.Enqueue => new EnqueueRequest(call, identity, trace),
        QueueAction.Claim => new ClaimRequest(call, identity),
        QueueAction.Renew or QueueAction.Complete or QueueAction.Fail or QueueAction.Release => new AttemptRequest(call, identity),
        QueueAction.Cancel or QueueAction.Retry or QueueAction.Reschedule => new SteerJobsRequest(call, identity),
        QueueAction.PutSchedule or QueueAction.DeleteSchedule => new ScheduleRequest(call, identity),
        _ => throw new StoreException(ErrorCode.NotUpgraded, "This silo does not know that operation on queues. Upgrade it."),
    };
}
