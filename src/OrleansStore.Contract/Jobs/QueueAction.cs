namespace OrleansStore.Contract.Jobs;

/// <summary>The operations on queues. Grain messages carry these numbers, so they are append-only.</summary>
internal enum QueueAction
{
    ListQueues,
    Count,
    ListJobs,
    ListSchedules,
    Enqueue,
    Claim,
    Renew,
    Complete,
    Fail,
    Release,
    Cancel,
    Retry,
    Reschedule,
    PutSchedule,
    DeleteSchedule,
}
