using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>The past: reads at earlier revisions and times, the records before changes, and what was deleted.</content>
public abstract partial class StoreBehaviour
{
    [ContractFact]
    public async Task Get_ShowsTheRecord_AsItWasAfterARevision()
    {
        var first = await PutAsync(Key("a"), "1");
        await PutAsync(Key("a"), "2");
        var deleted = (await Store.DeleteAsync(Key("a"))).ThrowIfNotApplied();
        await PutAsync(Key("a"), "3");

        var item = await Store.GetAsync(Key("a"), new ReadOptions { Revision = first.Revision });

        Assert.Equal((Key("a"), "1", first.Revision), (item!.Key, item.GetText(), item.Revision));
        Assert.Null(await Store.GetAsync(Key("a"), new ReadOptions { Revision = deleted.Revision }));
        var late = await Assert.ThrowsAsync<StoreException>(
            async () => await Store.GetAsync(Key("a"), new ReadOptions { Revision = new Revision(long.MaxValue) }));
        Assert.Equal((ErrorCode.BadRequest, false), (late.Code, late.IsTransient));
    }

    [ContractFact]
    public async Task Scan_ShowsOneRevisionOnAllItsPages_WhateverIsWrittenMeanwhile()
    {
        var revision = Revision.None;
        for (var i = 0; i < 9; i++)
        {
            revision = (await PutAsync(Key($"{{p}}{i}"), "old")).Revision;
        }

        var options = ScanOptions.OfPrefix($"{_id}{{p}}") with { Revision = revision, PageSize = 2 };
        var values = new List<string>();
        await foreach (var item in Store.ScanAsync(options))
        {
            values.Add(item.GetText());
            await Store.DeleteAsync(Key("{p}8"));
            await PutAsync(Key("{p}7"), "new");
        }

        Assert.Equal(Enumerable.Repeat("old", 9), values);
        var spread = await Assert.ThrowsAsync<StoreException>(async () => await ListAsync(ScanOptions.OfPrefix(_id) with { Revision = revision }));
        Assert.Equal(ErrorCode.CrossBucket, spread.Code);
    }

    [ContractFact]
    public async Task Scan_ShowsOneTimeInAllBuckets()
    {
        for (var i = 0; i < 9; i++)
        {
            await PutAsync(Key($"t{i}"), "old");
        }

        // The page waits until no clock of the store is behind this one.
        var options = ScanOptions.OfPrefix($"{_id}t") with { At = DateTimeOffset.UtcNow, PageSize = 2 };
        var first = await ListAsync(options);
        for (var i = 0; i < 9; i += 2)
        {
            await PutAsync(Key($"t{i}"), "new");
            await Store.DeleteAsync(Key($"t{i + 1}"));
        }

        Assert.Equal(Enumerable.Repeat("old", 9), first.Select(item => item.GetText()));
        Assert.Equal(first.Select(item => (item.Key, item.Revision)), (await ListAsync(options)).Select(item => (item.Key, item.Revision)));
        var early = await Assert.ThrowsAsync<StoreException>(async () => await ListAsync(options with { At = DateTimeOffset.UtcNow.AddHours(1) }));
        Assert.Equal(ErrorCode.BadRequest, early.Code);
    }

    [ContractFact]
    public async Task Undelete_BringsBackWhatWasDeleted_AsItWas_AndKeepsWhatIsNew()
    {
        // Not earlier: another test may just have pushed the past out of the history. When the list comes, no clock of the store is behind this one.
        var since = DateTimeOffset.UtcNow;
        await ListAsync(ScanOptions.OfPrefix($"{_id}d/") with { At = since });
        await PutAsync(Key("d/a"), "1");
        (await Store.PutAsync(Key("d/a"), Bytes("2"), contentType: "text/x")).ThrowIfNotApplied();
        await PutAsync(Key("d/b"), "1");
        await PutAsync(Key("d/c"), "1");
        (await Store.PutAsync(Key("d/long"), Bytes("1"), options: new WriteOptions { TimeToLive = TimeSpan.FromHours(1) })).ThrowIfNotApplied();
        Assert.Equal(4, (await Store.DeletePrefixAsync($"{_id}d/")).Count);
        await PutAsync(Key("d/b"), "new");

        Assert.Equal(new UndeleteOutcome(3, 0), await Store.UndeletePrefixAsync($"{_id}d/", since, new UndeleteOptions { IsDryRun = true }));
        Assert.Equal(new UndeleteOutcome(3, 0), await Store.UndeletePrefixAsync($"{_id}d/", since));

        var items = await ListAsync(ScanOptions.OfPrefix($"{_id}d/"));
        Assert.Equal(["2", "new", "1", "1"], items.Select(item => item.GetText()));
        Assert.Equal("text/x", items[0].ContentType);
        Assert.InRange(items[3].ExpiresAt!.Value - DateTimeOffset.UtcNow, TimeSpan.FromMinutes(55), TimeSpan.FromMinutes(61));
        Assert.Equal(default, await Store.UndeletePrefixAsync($"{_id}d/", since));
    }

    [ContractFact]
    public async Task Undelete_GivesLeaseAndFlagsBack_UnlessTheLeaseHasEnded()
    {
        await using var lease = await Store.GrantLeaseAsync(LeaseTime);
        var over = await Store.GrantLeaseAsync(LeaseTime);
        var since = DateTimeOffset.UtcNow;
        await ListAsync(ScanOptions.OfPrefix($"{_id}e/") with { At = since });
        (await Store.CommitAsync(Transaction.Of(Operation.Put(Key("e/a"), Bytes("1"), owner: lease.Id.Owner, flags: 77)))).ThrowIfNotApplied();
        (await Store.PutAsync(Key("e/b"), Bytes("1"), options: new WriteOptions { Lease = over.Id })).ThrowIfNotApplied();
        Assert.Equal(2, (await Store.DeletePrefixAsync($"{_id}e/")).Count);
        await over.DisposeAsync();

        // The bucket of the record hears of the end a moment later.
        await Until.TrueAsync("the record of the lease that has ended stays away", async () =>
        {
            await Store.UndeletePrefixAsync($"{_id}e/", since);
            return await Store.GetAsync(Key("e/b")) is null;
        });
        var item = Assert.Single(await ListAsync(ScanOptions.OfPrefix($"{_id}e/")));
        Assert.Equal((Key("e/a"), lease.Id, 77u), (item.Key, item.Lease, item.Flags));
        Assert.Equal(lease.Id, (await Store.GetAsync(Key("e/a")))!.Lease);
        (await Store.CommitAsync(new Transaction([Guard.CompareLease(Key("e/a"), CompareOperator.Equal, lease.Id)], [Operation.Delete(Key("e/a"))])))
            .ThrowIfNotApplied();
    }

    [ContractFact]
    public async Task Watch_TellsTheRecordBeforeAChange_WhereThatIsAskedFor()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var request = WatchRequest.ForKey(Key("w"));
        await using var with = Store.WatchAsync(request with { IncludePrevious = true }, stop.Token).GetAsyncEnumerator(stop.Token);
        await using var bare = Store.WatchAsync(request with { IncludePrevious = true, IncludeValues = false }, stop.Token).GetAsyncEnumerator(stop.Token);
        await using var without = Store.WatchAsync(request, stop.Token).GetAsyncEnumerator(stop.Token);
        Assert.True(await with.MoveNextAsync() && await bare.MoveNextAsync() && await without.MoveNextAsync());

        var first = await PutAsync(Key("w"), "one");
        await PutAsync(Key("w"), "two");
        (await Store.DeleteAsync(Key("w"))).ThrowIfNotApplied();

        var changes = await TakeChangesAsync(with, 3);
        Assert.Equal(
            [null, "one", "two"], changes.Select(change => change.Previous is { } previous ? System.Text.Encoding.UTF8.GetString(previous.Value.Span) : null));
        Assert.Equal((Key("w"), first.Revision, 1UL), (changes[1].Previous!.Key, changes[1].Previous!.ModifyRevision, changes[1].Previous!.Version));
        Assert.Equal(
            [-1, 3, 3], (await TakeChangesAsync(bare, 3)).Select(change => change.Previous is { Value.IsEmpty: true } previous ? previous.ValueBytes : -1));
        Assert.All(await TakeChangesAsync(without, 3), change => Assert.Null(change.Previous));
    }
}
