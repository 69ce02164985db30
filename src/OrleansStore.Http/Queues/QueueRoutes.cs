using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Jobs;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http.Queues;

/// <summary>The operations on job queues.</summary>
internal static class QueueRoutes
{
    private const string Queue = $"{QueueCall.Root}/{{name}}";
    private const string Schedule = $"{Queue}/schedules/{{id}}";
    private const string Pages = "With `state`, repeat the request with `through` as long as the answer has that member.";

    private static readonly ApiParameter Name = new("name", "The name of the queue, percent-encoded, with `%2F` for each slash.", ApiLocation.Path);
    private static readonly ApiParameter Id = new("id", "The id of the schedule, percent-encoded.", ApiLocation.Path);
    private static readonly ApiParameter Now = new("now", "Replaces the time of a store for tests.", Schema: "'type':'string','format':'date-time'");

    private static readonly ApiParameter State = new(
        "state", "`waiting` stands for `due` and `delayed`.",
        Schema: "'type':'string','enum':['due','delayed','waiting','running','dead'],'default':'waiting'");

    public static void Map(RouteGroup api, CancellationToken stopping)
    {
        var handler = new QueueHandler(stopping);
        api.Get(QueueCall.Root, "listQueues", Handle(QueueAction.ListQueues), "Lists the queues that the caller may read.")
            .With(Prefix with { Description = "Only queues whose names start with this." }, Limit, Cursor).Returns<QueuesAnswer>();
        api.Get(Queue, "getQueue", Handle(QueueAction.Count), "Counts the jobs of a queue.").With(Name, Now).Returns<QueueAnswer>();
        api.Get($"{Queue}/jobs", "listJobs", Handle(QueueAction.ListJobs), "Lists the jobs in one state.")
            .With(Name, State, Limit, Cursor, Now).Returns<JobsAnswer>();
        Post(QueueAction.Enqueue, "enqueueJob", "Adds a job.").With(Idempotency).Returns<EnqueueAnswer>().Fails(QuotaExceeded)
            .WithDescription("Within a transaction, use the step `enqueue` instead.");
        Post(QueueAction.Claim, "claimJobs", "Starts attempts at due jobs.").With(Idempotency).Returns<ClaimAnswer>()
            .WithDescription("Renew each claim before its `visibility` ends. If the answer is lost, a repetition with the same id gets the same jobs.");
        Post(QueueAction.Renew, "renewJob", "Extends the claim of a running job.").Returns<AttemptAnswer>().Fails(LockLost);
        Post(QueueAction.Complete, "completeJob", "Removes a running job.").With(Idempotency).Returns<AttemptAnswer>().Fails(LockLost)
            .WithDescription("Within a transaction, require that the receipt exists, and delete it. The other writes then happen exactly once.");
        Post(QueueAction.Fail, "failJob", "Ends an attempt. The job runs again later, or is dead.").With(Idempotency).Returns<AttemptAnswer>().Fails(LockLost);
        Post(QueueAction.Release, "releaseJob", "Makes a running job due again, and does not count its attempt.")
            .With(Idempotency).Returns<AttemptAnswer>().Fails(LockLost);
        Steer(QueueAction.Cancel, "cancelJobs", "Deletes jobs. A running one can no longer be completed.");
        Steer(QueueAction.Retry, "retryJobs", "Makes jobs due now. Dead ones get all their attempts back.");
        Steer(QueueAction.Reschedule, "rescheduleJobs", "Gives waiting or dead jobs another time.");
        api.Get($"{Queue}/schedules", "listSchedules", Handle(QueueAction.ListSchedules), "Lists the recurring jobs of a queue.")
            .With(Name, Limit, Cursor).Returns<SchedulesAnswer>();
        api.Put(Schedule, "putSchedule", Handle(QueueAction.PutSchedule), "Creates or changes a recurring job.")
            .WithDescription("A schedule whose times are unchanged keeps its next one. Safe to repeat.")
            .With(Name, Id).With(Idempotency).Body(typeof(ScheduleBody)).Returns<ScheduleEntry>().Fails(QuotaExceeded, OutcomeUnknown);
        api.Delete(Schedule, "deleteSchedule", Handle(QueueAction.DeleteSchedule), "Ends a recurring job. The jobs that it has added stay.")
            .With(Name, Id).With(Idempotency).Returns<SelectionAnswer>().Fails(NotFound, OutcomeUnknown);

        Func<Exchange, Task> Handle(QueueAction action) => exchange => handler.HandleAsync(exchange, action);

        IEndpointConventionBuilder Post(QueueAction action, string name, string summary) =>
            api.Post($"{Queue}/{QueueCall.SegmentOf(action)}", name, Handle(action), summary)
                .With(Name).Body(QueueCall.BodyTypeOf(action), isRequired: action != QueueAction.Claim).Fails(OutcomeUnknown, DiskFull, MemoryFull);

        void Steer(QueueAction action, string name, string summary) =>
            Post(action, name, summary).WithDescription(Pages).With(Idempotency).Returns<SelectionAnswer>().Fails(NotFound);
    }
}
