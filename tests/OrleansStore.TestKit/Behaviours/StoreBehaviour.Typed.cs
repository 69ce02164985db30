using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Keys as text, typed values, and reads of many keys.</content>
public abstract partial class StoreBehaviour
{
    [ContractFact]
    public async Task TextKeys_WorkInTransactionsScansAndOutcomes()
    {
        var (a, b, n) = (_id + "{text}/a", _id + "{text}/b", _id + "{text}/n");
        var named = new WriteOptions { IdempotencyKey = _id + "text" };

        var first = await Store.Transact().When(Guard.NotExists(a)).Put(a, "é").Put(b, Bytes("2")).Increment(n, 3).CommitAsync(named).ThrowIfNotApplied();
        var outcome = await Store.GetOutcomeAsync(a, first.RequestId);
        var refused = await Store.Transact().When(Guard.ValueEquals(a, "e")).Delete(a).CommitAsync(CancellationToken.None);
        await Store.Transact().When(Guard.ValueEquals(a, "é")).Then(Operation.Delete(b)).CommitAsync(CancellationToken.None).ThrowIfNotApplied();
        var left = await Store.ScanAsync(_id + "{text}/").Select(item => $"{item.Key}={item.GetText()}").ToListAsync();

        Assert.Equal(OutcomeStatus.Applied, outcome.Status);
        Assert.IsType<WriteOutcome.PreconditionFailed>(refused);
        Assert.Equal([$"{a}=é", $"{n}=3"], left);
        Assert.Throws<ArgumentException>(() => Store.ScanAsync("a", ScanOptions.OfPrefix("b")));
    }

    [ContractFact]
    public async Task GetMany_ReturnsOneElementPerKey_InTheOrderOfTheKeys()
    {
        await Store.Transact().PutJson(_id + "m1", 1).PutJson(_id + "m2", 2).CommitAsync().ThrowIfNotApplied();
        string[] keys = [_id + "m2", _id + "absent", _id + "m1", _id + "m2"];

        Assert.Equal(["2", null, "1", "2"], (await Store.GetManyAsync(keys)).Select(item => item?.GetText()));
        Assert.Equal([2, null, 1, 2], (await Store.AsJson<int>().GetManyAsync(keys, CancellationToken.None)).Select(item => item?.Value));
        Assert.Empty(await Store.GetManyAsync(Array.Empty<StoreKey>()));
        await Assert.ThrowsAsync<ArgumentException>(async () => await Store.GetManyAsync(Enumerable.Repeat("k", GetManyExtensions.MaxKeys + 1)));
    }

    [ContractFact]
    public async Task TypedTransaction_ReadsListsAndWritesValues()
    {
        await Store.Transact().Put(_id + "{typed}/a", new Counter(1), TestJson.Default.Counter).CommitAsync().ThrowIfNotApplied();

        var sum = await Store.TransactAsync(async tx =>
        {
            var counters = tx.As(TestJson.Default.Counter);
            counters.Put(_id + "{typed}/b", new Counter((await counters.GetAsync(_id + "{typed}/a"))!.Value.Count + 10));
            return (await counters.ListAsync(_id + "{typed}/")).Sum(item => item.Value.Count);
        });

        Assert.Equal(12, sum);
        Assert.Equal([1, 11], await Store.AsJson<Counter>().ScanAsync(_id + "{typed}/").Select(item => item.Value.Count).ToListAsync());
    }

    [ContractFact]
    public async Task TypedWatch_GoesOn_AfterAValueOfAnotherType()
    {
        var (counters, key) = (Store.AsJson<Counter>(), _id + "watched/a");
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var events = counters.WatchPrefixAsync(_id + "watched/", deadline.Token).GetAsyncEnumerator();
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(WatchEventKind.Open, events.Current.Kind);

        await Store.PutAsync(key, "not JSON").ThrowIfNotApplied();
        await counters.PutAsync(key, new Counter(5)).ThrowIfNotApplied();
        await counters.DeleteAsync(key).ThrowIfNotApplied();
        List<RecordChange<Counter>> changes = [];
        while (changes.Count < 3 && await events.MoveNextAsync())
        {
            changes.AddRange(events.Current.Changes);
        }

        Assert.Throws<FormatException>(changes[0].GetItem);
        Assert.Equal((key, 5), ($"{changes[1].Key}", changes[1].GetItem()!.Value.Count));
        Assert.Equal((RecordChangeKind.Delete, null), (changes[2].Kind, changes[2].GetItem()));
    }

    [ContractFact]
    public async Task TypedNearCache_ReturnsValuesFromMemory()
    {
        await Store.PutAsync(_id + "cached", """{"count":4}""").ThrowIfNotApplied();
        await using var cache = await NearCache.OpenAsync(Store, new NearCacheOptions { Prefix = _id });
        var counters = cache.AsJson<Counter>();

        await Until.TrueAsync("a read is answered from memory", async () => (await counters.GetAsync(_id + "cached"))!.Value.Count == 4 && cache.Hits > 0);
    }
}
