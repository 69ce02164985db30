using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Sessions.</content>
public abstract partial class StoreBehaviour
{
    [ContractFact]
    public async Task Session_SeesWhatItWrote()
    {
        var session = Store.StartSession();
        for (var i = 0; i < 20; i++)
        {
            var value = i.ToString(System.Globalization.CultureInfo.InvariantCulture);
            (await session.PutAsync(Key("a"), Bytes(value))).ThrowIfNotApplied();
            Assert.Equal(value, (await session.GetAsync(Key("a")))?.GetText());
            Assert.Equal(value, Assert.Single(await ListAsync(session, new ScanOptions { Prefix = Key("a").Bytes })).GetText());
        }

        Assert.True((await session.DeleteAsync(Key("a"))).ThrowIfNotApplied().HasChanged);
        Assert.Null(await session.GetAsync(Key("a")));
    }

    // Over several buckets the caller is told before all of them have the changes.
    [ContractFact]
    public async Task Session_SeesItsTransactionOverSeveralBuckets()
    {
        var session = Store.StartSession();
        for (var i = 0; i < 10; i++)
        {
            var value = Bytes(i.ToString(System.Globalization.CultureInfo.InvariantCulture));
            (await session.CommitAsync(new Transaction([], [.. Enumerable.Range(0, 6).Select(key => Operation.Put(Key($"t{key}"), value))])))
                .ThrowIfNotApplied();
            for (var key = 0; key < 6; key++)
            {
                Assert.Equal(value, (await session.GetAsync(Key($"t{key}")))?.Value.ToArray());
            }
        }
    }

    [ContractFact]
    public async Task Session_GoesOnElsewhere_FromItsPosition()
    {
        var first = Store.StartSession();
        (await first.PutAsync(Key("a"), Bytes("1"))).ThrowIfNotApplied();

        var second = Store.StartSession(first.Position.ToString());
        Assert.Equal("1", (await second.GetAsync(Key("a")))?.GetText());
        Assert.NotEqual("", second.Position.ToString());
        Assert.Throws<ArgumentException>(() => Store.StartSession("no position"));
    }

    [ContractFact]
    public async Task Session_ListsAForgottenBucketAgain_OnlyAfterAReadThatCoversIt()
    {
        var session = Store.StartSession();
        (await session.PutAsync(Key("a"), Bytes("1"))).ThrowIfNotApplied();
        session.Position.Forget();
        var forgotten = session.Position.ToString();

        await session.GetAsync(Key("a"), new ReadOptions { Consistency = ReadConsistency.Uncommitted });
        Assert.Equal(forgotten, session.Position.ToString());
        await session.GetAsync(Key("a"));
        Assert.True(session.Position.ToString().Length > forgotten.Length);
    }

    // Who takes a lock relies on what its former holder wrote, wherever that is.
    [ContractFact]
    public async Task Session_SeesWhatFormerHoldersOfItsLockWrote()
    {
        var (writer, reader) = (Store.StartSession(), Store.StartSession());
        Assert.Null(await reader.GetAsync(Key("guarded")));
        await using (var held = await writer.AcquireLockAsync(LockName))
        {
            (await held.Store.PutAsync(Key("guarded"), Bytes("1"))).ThrowIfNotApplied();
        }

        await using var next = await reader.AcquireLockAsync(LockName);
        Assert.Equal("1", (await reader.GetAsync(Key("guarded")))?.GetText());
    }

    [ContractFact]
    public async Task BoundedRead_ShowsWhatIsOldEnough()
    {
        var options = new ReadOptions { MaxStaleness = TimeSpan.FromMilliseconds(1) };
        for (var i = 0; i < 5; i++)
        {
            var value = i.ToString(System.Globalization.CultureInfo.InvariantCulture);
            await PutAsync(Key("old"), value);
            await Task.Delay(5);
            Assert.Equal(value, (await Store.GetAsync(Key("old"), options))?.GetText());
            Assert.Equal(value, Assert.Single(await ListAsync(new ScanOptions { Prefix = Key("old").Bytes, MaxStaleness = options.MaxStaleness })).GetText());
        }

        Assert.NotNull(await Store.GetAsync(Key("old"), new ReadOptions { Consistency = ReadConsistency.Bounded }));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ReadOptions { MaxStaleness = TimeSpan.Zero });
        Assert.Throws<ArgumentOutOfRangeException>(() => new ScanOptions { MaxStaleness = TimeSpan.FromDays(2) });
    }

    private static async Task<List<StoreItem>> ListAsync(StoreSession store, ScanOptions options)
    {
        var items = new List<StoreItem>();
        await foreach (var item in store.ScanAsync(options))
        {
            items.Add(item);
        }

        return items;
    }
}
