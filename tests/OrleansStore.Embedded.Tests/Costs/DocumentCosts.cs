using System.Text.Json;
using OrleansStore.Embedded.Tests.Indexes;
using OrleansStore.Files.Requests;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The rows for a collection with a unique index and another one.</summary>
internal static class DocumentCosts
{
    private static readonly IndexQuery Page = new("team") { Equal = [[JsonSerializer.SerializeToElement("red")]], Limit = 20 };

    public static CostRow[] Documents =>
    [
        new("one bucket in use: put of a new document", "Commit", 1, 1, c => c.MeasureAsync(PutOf(c.Name), DistantStore.Growing))
        {
            Prepare = c => DeclareAsync(c, DistantStore.Growing),
        },
        new("one bucket in use: put by its id", "Step", 1, 1, c => MeasureByIdAsync(c, People.Put(c.Name, c.Name, "blue").ById())),
        new("one bucket in use: patch", "Step", 2, 2, c => MeasureByIdAsync(c, Operation.Patch(People.Put(c.Name, c.Name, "").Key, "{}"u8.ToArray()))),
        new("one bucket in use: page or count", "QueryIndex", 1, 1, c => QueryAsync(c, Page, DistantStore.Growing)),
        new("put of a new document", "Commit", 3, 3, c => c.MeasureAsync(PutOf(c.Name))) { Prepare = c => DeclareAsync(c, keyspace: null) },
        new("put that keeps its unique values", "Commit", 1, 1, async c =>
        {
            await c.ExecuteAsync(PutOf(c.Name));
            await c.MeasureAsync(PutOf(c.Name, team: "blue"));
        }),
        new("page or count", "QueryIndex", 1, 1, c => QueryAsync(c, Page, keyspace: null)),
        new("lookup of a unique value", "Lookup", 2, 2, async c =>
        {
            await c.ExecuteAsync(PutOf(c.Name));
            await QueryAsync(c, People.With("email", c.Name), keyspace: null);
        }),
        new("status of a collection", "Collection", 1, 1, c => c.MeasureAsync(new CollectionRequest(People.Name, new CollectionChange()))),
    ];

    private static CommitRequest PutOf(string id, string team = "red") => new(Transaction.Of(People.Put(id, id, team)), default);

    private static async Task MeasureByIdAsync(Caller caller, Operation step)
    {
        await caller.ExecuteAsync(PutOf(caller.Name), DistantStore.Growing);
        await caller.MeasureAsync(TransactionRequests.Of(Transaction.Of(step), default), DistantStore.Growing);
    }

    private static async Task DeclareAsync(Caller caller, string? keyspace)
    {
        while (!(await caller.ExecuteAsync(new CollectionRequest(People.Name, People.Schema), keyspace)).IsSettled)
        {
            await Task.Delay(DistantStore.RoundTrip, caller.Time);
        }
    }

    // A router reads the state of an index before its first query.
    private static async Task QueryAsync(Caller caller, IndexQuery query, string? keyspace)
    {
        await caller.ExecuteAsync(new QueryIndexRequest(People.Name, query), keyspace);
        await caller.MeasureAsync(new QueryIndexRequest(People.Name, query), keyspace);
    }
}
