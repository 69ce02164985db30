using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests.Jobs;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The rows for queues. Each caller has its own.</summary>
internal static class JobCosts
{
    private static readonly JsonElement Value = JsonSerializer.SerializeToElement(1);
    private static readonly ClaimBody Waiting = new(Wait: TimeSpan.FromSeconds(5), Visibility: TimeSpan.FromHours(1));

    public static CostRow[] Jobs =>
    [
        new("enqueue", "Enqueue", 1, 1, async c =>
        {
            await EnqueueAsync(c);
            await c.MeasureAsync(Of(c, QueueAction.Enqueue, new EnqueueBody(Value)));
        }),
        new("enqueue as a step of a transaction", "Step", 1, 1, async c =>
        {
            await EnqueueAsync(c);
            var step = new JobStep(QueueAction.Enqueue, Value: Value).ToOperation(new QueueKeys(c.Name), number: 0);
            await c.MeasureAsync(TransactionRequests.Of(Transaction.Of(step), default));
        }),
        new("claim of a worker that has waited before", "Claim", 1, 1, async c =>
        {
            await EnqueueAsync(c);
            await ClaimAsync(c);
            await c.MeasureAsync(Of(c, QueueAction.Claim, Waiting));
        }),
        new("complete", "Attempt", 1, 1, async c => await c.MeasureAsync(Of(c, QueueAction.Complete, new ReceiptBody(await ClaimAsync(c))))),
        new("renew, fail, release, cancel or retry", "Attempt SteerJobs", 2, 2, async c =>
            await c.MeasureAsync(Of(c, QueueAction.Cancel, new SelectionBody(await ClaimAsync(c))))),
        new("put of an unchanged schedule", "Schedule", 1, 1, async c =>
        {
            var call = new QueueCall(QueueAction.PutSchedule, c.Name, new ScheduleBody(Value, "@yearly"), "a");
            await c.ExecuteAsync(QueueRequests.Of(call));
            await c.MeasureAsync(QueueRequests.Of(call));
        }),
        new("count or list", "ReadQueue ListQueues", 1, 1, c => c.MeasureAsync(Of(c, QueueAction.ListJobs, new QueueQuery()))),
    ];

    private static StoreRequest<object> Of(Caller caller, QueueAction action, object body) => QueueRequests.Of(new QueueCall(action, caller.Name, body));

    private static async Task EnqueueAsync(Caller caller) => await caller.ExecuteAsync(Of(caller, QueueAction.Enqueue, new EnqueueBody(Value)));

    private static async Task<StoreKey> ClaimAsync(Caller caller)
    {
        await EnqueueAsync(caller);
        return Assert.Single(((ClaimAnswer)await caller.ExecuteAsync(Of(caller, QueueAction.Claim, Waiting))).Jobs).Key;
    }
}
