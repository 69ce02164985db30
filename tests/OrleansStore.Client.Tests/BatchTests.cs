using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests;

/// <summary>PutManyAsync and GetManyAsync against a real store.</summary>
[Trait("Category", "Integration")]
public sealed class BatchTests(StoreFixture real) : IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _prefix = TestKeys.Unique();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task ManyPuts_ShareLogEntries_AndReadBackThroughViews()
    {
        var store = _store.Namespace("batches").StartSession();
        string[] keys = [.. Enumerable.Range(0, 1000).Select(i => i < 300 ? $"{{{_prefix}}}{i}" : $"{_prefix}{i}")];

        var results = await store.PutManyAsync(keys.Select((key, i) => Operation.Put(key, $"{i}", "x/y", Expiry.After(TimeSpan.FromHours(1)), flags: 7)));
        var items = await store.GetManyAsync([.. keys, _prefix + "absent"]);

        Assert.InRange(results.Select(result => result.ThrowIfNotApplied().RequestId).Distinct().Count(), 3, 5);
        Assert.Null(items[^1]);
        Assert.Equal(
            keys.Select((key, i) => (key, $"{i}", results[i].ThrowIfNotApplied().Revision, "x/y", 7u, true)),
            items[..^1].Select(item => (item!.Key.GetText(), item.GetText(), item.Revision, item.ContentType, item.Flags, item.ExpiresAt is not null)));
        Assert.Equal(OutcomeStatus.Applied, (await store.GetOutcomeAsync(keys[500], results[500].RequestId)).Status);
    }

    [Fact]
    public async Task RefusedPut_DoesNotAffectTheOthersOfItsBucket()
    {
        var key = PartitionKey.FromText(_prefix);
        await _store.PutAsync(key.Key("existing"), "old").ThrowIfNotApplied();
        var ended = await _store.GrantLeaseAsync(TimeSpan.FromMinutes(1));
        await ended.DisposeAsync();
        Operation[] puts =
        [
            Operation.Put(key.Key("a"), "new"), Operation.Put(key.Key("existing"), "new"), Operation.Put(key.Key("leased"), "new", owner: ended.Id.Owner),
            Operation.Put(key.Key("large"), new byte[1_100_000]), Operation.Put(key.Key("b"), "new"),
        ];

        var failure = await Assert.ThrowsAsync<PutManyException>(async () => await _store.PutManyAsync(puts, new() { OnlyIfAbsent = true }));

        Assert.Equal(ErrorCode.LeaseEnded, failure.Code);
        Assert.StartsWith($"2 of 5 puts are known to be applied. Put 2 for key '{puts[2].Key}' is not", failure.Message);
        Assert.Equal(["Applied", "PreconditionFailed", "LeaseEnded", "ValueTooLarge", "Applied"], failure.Results.Select(Describe));
        Assert.Equal(["new", "old", null, null, "new"], (await _store.GetManyAsync(puts.Select(put => put.Key))).Select(item => item?.GetText()));
    }

    [Fact]
    public async Task LargeValues_AreWrittenAndRead_BeyondTheLimitsOfOneRequest()
    {
        using var small = real.Connect(options => options.MaxAnswerBytes = 500_000);
        var puts = Enumerable.Range(0, 5).Select(i => Operation.Put($"{_prefix}{i}", new byte[400_000 + i])).ToList();

        Assert.All(await _store.PutManyAsync(puts), result => result.ThrowIfNotApplied());

        foreach (var store in (HttpStore[])[_store, small])
        {
            Assert.Equal(puts.Select(put => put.Value.Length), (await store.GetManyAsync(puts.Select(put => put.Key))).Select(item => item!.ValueBytes));
        }
    }

    [Fact]
    public async Task Puts_UnderALostLock_ChangeNothing()
    {
        var held = await _store.AcquireLockAsync(_prefix + "lock");
        var fenced = _store.ProtectedBy(held.Token);
        await held.DisposeAsync();

        var failure = await Assert.ThrowsAsync<PutManyException>(
            async () => await fenced.Namespace("fenced").PutManyAsync([Operation.Put(_prefix + "a", "1"), Operation.Put(_prefix + "b", "1")]));

        Assert.Equal(["LockLost", "LockLost"], failure.Results.Select(Describe));
    }

    [Fact]
    public async Task EachPut_IsAppliedOnce_WhenConnectionsBreak()
    {
        await using var proxy = new FlakyProxy(real.Addresses[0], seed: 5);
        using var store = Scripted.Connect([proxy.Address], options => options.Timeout = CallOptions.MaxTimeout);

        // A second application would fail its condition.
        for (var round = 0; round < 5 || proxy.SwallowedAnswers < 3; round++)
        {
            var puts = Enumerable.Range(0, 40).Select(i => Operation.Put($"{_prefix}{round}/{i}", "1"));
            Assert.All(await store.PutManyAsync(puts, new() { OnlyIfAbsent = true }), result => result.ThrowIfNotApplied());
        }
    }

    [Fact]
    public async Task InvalidBatch_IsRefused_BeforeAnythingIsSent()
    {
        var put = Operation.Put(_prefix, "1");
        var tooMany = Enumerable.Range(0, PutManyExtensions.MaxPuts + 1).Select(i => Operation.Put($"{_prefix}{i}", "1"));
        foreach (var puts in (IEnumerable<Operation>[])[[put, put], [put, Operation.Delete("a")], [put, Operation.Put("a", "1").In("other")], tooMany])
        {
            await Assert.ThrowsAsync<ArgumentException>(async () => await _store.PutManyAsync(puts));
        }

        Assert.Empty(await _store.PutManyAsync([]));
        Assert.Empty(await _store.ScanAsync(_prefix).ToListAsync());
    }

    internal static string Describe(PutResult result) => result.Outcome?.GetType().Name ?? result.Error!.Code.ToString();
}
