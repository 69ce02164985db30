using System.Text.Json;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>The rows for records and transactions.</summary>
internal static class RecordCosts
{
    private static readonly byte[] Shared = "shared/"u8.ToArray();
    private static readonly KeyRange SharedRange = KeyRange.Of(NamespaceId.Default, Shared);

    public static CostRow[] Records =>
    [
        new("get", "Get", 1, 1, c => c.MeasureAsync(new GetRequest(SharedKey(0), ReadConsistency.Linearizable))) { Prepare = FillAsync },
        new("put", "Commit", 1, 1, c => CommitAsync(c, 1, i => Operation.Put(c.Key(i), default))),
        new("put of 1 MiB", "Commit", 1, 1.5, c => CommitAsync(c, 1, i => Operation.Put(c.Key(i), new byte[1 << 20]))) { IsHeavy = true },
        new("increment of one shared key", "Commit", 1, 1, c => CommitAsync(c, 1, _ => Operation.Increment(StoreKey.FromText("counter")))),
        new("outcome of a write", "GetOutcome", 2, 2, c => c.MeasureAsync(new GetOutcomeRequest(c.Key(), RequestId.ForKey(c.Name), NowOf(c)))),
        new("batch of 20 gets", "Get", 1, 1, c => GetManyAsync(c, 20)),
        new("batch of 1,000 gets", "GetMany", 1, 1, c => GetManyAsync(c, 1000)),
        new("list of 10", "ScanPage", 1, 1, c => ListAsync(c, 10)),
        new("list of 1,000", "ScanPage", 1, 1, c => ListAsync(c, 1000)),
        new("check for any key of a prefix", "AnyKey", 1, 1, c => c.MeasureAsync(new AnyKeyRequest(SharedRange, c.Time))),
        new("deletion of a prefix: dry run", "DeletePrefix", 1, 1, c =>
            c.MeasureAsync(new DeletePrefixRequest(new(NamespaceId.Default, Shared) { IsDryRun = true }))),
        new("deletion of a prefix with 5 keys", "DeletePrefix", 1, 1, c => DeleteAsync(c, 5, isFenced: false)),
        new("deletion of a prefix with 200 keys, under a lock", "DeletePrefix", 3, 3, c => DeleteAsync(c, 200, isFenced: true)) { IsHeavy = true },
        new("batch of 5 puts", "Commit", 1, 1, c => PutManyAsync(c, 5)),
        new("batch of 4,000 puts", "Commit", 1, 2, c => PutManyAsync(c, 4000)) { IsHeavy = true },
    ];

    public static CostRow[] Transactions =>
    [
        new("5 gets", "Commit", 1, 1, c => CommitAsync(c, 5, i => Operation.Get(SharedKey(i)))) { Prepare = FillAsync },
        new("128 gets", "Commit", 1, 1, c => CommitAsync(c, 128, i => Operation.Get(SharedKey(i)))),
        new("2 puts", "Commit", 1, 1, c => CommitAsync(c, 2, i => Operation.Put(c.Key(i), default))),
        new("128 puts", "Commit", 1, 1, c => CommitAsync(c, 128, i => Operation.Put(c.Key(i), default))) { IsHeavy = true },
        new("put under a lock", "Commit", 2, 2, async c =>
            await c.MeasureAsync(new CommitRequest(Transaction.Of(Operation.Put(c.Key(), default), Guard.HoldsLock(await c.LockAsync(c.Key(1)))), default))),
        new("put with a new lease", "Commit", 3, 3, c => PutLeasedAsync(c, 1)),
        new("20 puts with a new lease", "Commit", 3, 3, c => PutLeasedAsync(c, 20)),
        new("128 puts with a new lease", "Commit", 3, 3, c => PutLeasedAsync(c, 128)) { IsHeavy = true },
        new("one bucket in use: put under a lock", "Commit", 1, 1, async c =>
        {
            var held = await c.ExecuteAsync(c.LockOf(c.Key(1), DistantStore.Growing), DistantStore.Growing);
            var put = Transaction.Of(Operation.Put(c.Key(), default), Guard.HoldsLock(held.Value));
            await c.MeasureAsync(new CommitRequest(put, default), DistantStore.Growing);
        }),
        new("one bucket in use: put with a new lease", "Commit", 1, 1, async c =>
        {
            var lease = (await c.ExecuteAsync(c.GrantOf(0), DistantStore.Growing)).Value;
            await c.MeasureAsync(new CommitRequest(Transaction.Of(Operation.Put(c.Key(), default, owner: lease.Owner)), default), DistantStore.Growing);
        }),
        new("etcd or Consul: put", "Ordered", 1, 1, c => c.MeasureAsync(OrderedPuts(c, 1), DistantStore.OneBucket)),
        new("etcd or Consul: 128 puts", "Ordered", 1, 1, c => c.MeasureAsync(OrderedPuts(c, 128), DistantStore.OneBucket)),
        new("etcd or Consul: range of 1,000", "ReadRange", 1, 1, c =>
            c.MeasureAsync(new ReadRangeRequest(new KeyRange(NamespaceId.Default)) { Limit = 1000 }, DistantStore.OneBucket)),
        new("Consul: blocking query after a change", "WaitForChange", 1, 1, c =>
            c.MeasureAsync(new WaitForChangeRequest([new KeyRange(NamespaceId.Default)], new Revision(1), TimeSpan.FromSeconds(5)), DistantStore.OneBucket)),
    ];

    private static StoreKey SharedKey(int number) => StoreKey.FromText($"shared/{number}");

    private static WallTime NowOf(Caller caller) => new(caller.Time.GetUtcNow().ToUnixTimeMilliseconds());

    private static Task FillAsync(Caller caller) => caller.FillAsync("shared", 1000);

    private static OrderedRequest OrderedPuts(Caller caller, int count) =>
        new(new OrderedTransaction([.. Enumerable.Range(0, count).Select(i => OrderedStep.Put(caller.Key(i), default))]));

    private static async Task CommitAsync(Caller caller, int count, Func<int, Operation> step) =>
        await caller.MeasureAsync(new CommitRequest(new Transaction([], [.. Enumerable.Range(0, count).Select(step)]), default));

    private static async Task PutLeasedAsync(Caller caller, int count)
    {
        var lease = await caller.GrantAsync();
        await CommitAsync(caller, count, i => Operation.Put(caller.Key(i), default, owner: lease.Owner));
    }

    private static async Task ListAsync(Caller caller, int limit) =>
        Assert.Equal(limit, (await caller.MeasureAsync(new ScanPageRequest(new ScanRequest(NamespaceId.Default, Shared, limit: limit)))).Records.Length);

    private static async Task PutManyAsync(Caller caller, int count)
    {
        await caller.StartAsync();
        await caller.FillAsync(caller.Name, count);
    }

    private static async Task GetManyAsync(Caller caller, int count)
    {
        await caller.StartAsync();
        var keys = Enumerable.Range(0, count).Select(static i => $"shared/{i}");
        var answer = await caller.Fronts.PostAsync("/v1/batch/get", JsonSerializer.Serialize(new { keys }));
        Assert.Equal(count, answer.AsSpan().Count("shared/"));
    }

    private static async Task DeleteAsync(Caller caller, int count, bool isFenced)
    {
        await caller.FillAsync(caller.Name, count);
        var deletion = new PrefixDeletion(NamespaceId.Default, caller.Prefix) { Lock = isFenced ? await caller.LockAsync(caller.Key()) : null };
        Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, count), await caller.MeasureAsync(new DeletePrefixRequest(deletion)));
    }
}
