// Writes and reads a record, and handles every outcome that a write can have.
// Arguments: the addresses of the datacenters, the nearest first. Default: those of `ostore-server`.
using OrleansStore;
using OrleansStore.Client;

string[] local = ["http://127.0.0.1:5101", "http://127.0.0.1:5102", "http://127.0.0.1:5103"];
using var store = new HttpStore(StoreClientOptions.For(args.Length > 0 ? args : local));

// With an idempotency key, any process can ask for the outcome of the write later.
var id = Guid.CreateVersion7().ToString();
Console.WriteLine(await DescribeAsync(store.PutAsync("greeting", "hello", options: new WriteOptions { IdempotencyKey = id })));
Console.WriteLine($"read: {await store.GetTextAsync("greeting")}");

// A conditional write fails if the record has changed since it was read.
var item = await store.GetAsync("greeting");
await store.PutAsync("greeting", "changed meanwhile");
Console.WriteLine(await DescribeAsync(store.PutAsync("greeting", "too late", WriteCondition.Unchanged(item))));

Console.WriteLine($"outcome: {(await store.GetOutcomeAsync("greeting", RequestId.ForKey(id))).Status}");

async Task<string> DescribeAsync(ValueTask<WriteOutcome> write)
{
    try
    {
        return await write is WriteOutcome.Applied ? "written" : "not written: the condition failed";
    }
    catch (OutcomeUnknownException unknown)
    {
        // Do not send the write again, because it may have happened. Ask the store: its answer is final.
        return (await store.GetOutcomeAsync(unknown.Key, unknown.RequestId)).Status switch
        {
            OutcomeStatus.Applied => "written",
            OutcomeStatus.Rejected or OutcomeStatus.NeverApplied => "not written: it is safe to try again",
            _ => "unknown: the store no longer remembers the request",
        };
    }
}
