using OrleansStore.Documents.Maintenance;

namespace OrleansStore.Layers.Tests.Collections;

[Trait("Category", "Quick")]
public sealed class BuildTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task NewIndex_IsBuiltInTheBackground_AndKeptByAnOlderInstance()
    {
        var old = await FillAsync(250);
        var waiting = await _store.OpenUsersAsync();
        Assert.True((await Assert.ThrowsAsync<IndexNotReadyException>(() => waiting.By("email").IdsAsync())).IsTransient);
        await old.PutAsync("000", new User("first@x"));
        await old.PutAsync("249", new User("last@x"));

        await _store.OpenCollectionAsync<User>("users", Users.Indexes, new() { Clock = new HastyClock() });

        await Until.TrueAsync("the indexes are ready", async () => (await old.GetIndexesAsync()).All(index => index.State == IndexState.Ready));
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await old.PutAsync("new", new User("200@x")));
        Assert.Equal((250, "000 249"), (await waiting.By("email").CountAsync(), await waiting.By("email").AtLeast("a").IdsAsync()));
        Assert.True((await old.VerifyAsync()).IsConsistent);
        Assert.Null(await _store.GetAsync("users/@build"));
    }

    [Fact]
    public async Task Build_ContinuesFromItsPosition()
    {
        await FillAsync(150);
        var users = await _store.OpenUsersAsync();
        var first = await _store.DumpAsync("users/@index/email/1/0");

        Assert.False(await new IndexPass(users.Stored, TimeProvider.System).StepAsync(continues: true, default));

        Assert.Equal(100, first.Count);
        Assert.Equal(first, await _store.DumpAsync("users/@index/email/1/0"));
        Assert.Equal(150, await users.By("email").CountAsync());
    }

    [Fact]
    public async Task FailedIndex_NamesItsDocuments_StopsNoWriter_AndCanBeBuiltAgain()
    {
        var old = await FillAsync(3);
        await old.PutAsync("copy", new User("001@X"));
        await old.PutAsync("long", new User(new string('a', 500)));

        var users = await _store.OpenUsersAsync();

        var failed = await Assert.ThrowsAsync<IndexNotReadyException>(() => users.WaitForIndexesAsync());
        Assert.Equal((IndexState.Failed, 2), (failed.Status.State, failed.Status.Problems.Length));
        Assert.All(["'001'", "'copy'", "'long'"], id => Assert.Contains(id, failed.Message));
        Assert.Equal(5, await users.By("team").CountAsync());
        await users.PutAsync("third", new User("001@x"));
        await Task.WhenAll(users.DeleteAsync("001").AsTask(), users.DeleteAsync("copy").AsTask(), users.DeleteAsync("long").AsTask());
        await users.RebuildIndexAsync("email");
        await users.WaitForIndexesAsync();
        Assert.Equal("000 third 002", await users.By("email").IdsAsync());
        Assert.Equal(3, (await _store.DumpAsync("users/@index/email/")).Count);
    }

    [Fact]
    public async Task DroppedIndex_LosesItsEntries_AndDoesNotComeBack()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        await (await _store.OpenCollectionAsync<User>("users")).DropIndexAsync("email");

        await Assert.ThrowsAsync<IndexNotReadyException>(() => users.By("email").IdsAsync());
        await (await _store.OpenUsersAsync()).PutAsync("2", new User("a@x"));
        Assert.Empty(await _store.DumpAsync("users/@index/email/"));
    }

    [Fact]
    public async Task Opening_IsSafeForManyCallers_AndThenTakesOneLocalRead()
    {
        var opened = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _store.OpenUsersAsync()));
        Assert.All(await Task.WhenAll(opened.Select(users => users.By("email").IdsAsync())), Assert.Empty);
        List<ReadConsistency?> reads = [];
        var counting = new FaultyStore(
            _store) { OnGet = options => reads.Add(options?.Consistency), OnCommit = (_, _) => throw new InvalidOperationException() };

        await counting.OpenUsersAsync();

        Assert.Equal([ReadConsistency.Eventual], reads);
    }

    [Fact]
    public async Task SchemaOfALaterRelease_IsRefused()
    {
        var users = await _store.OpenUsersAsync();
        await _store.PutTextAsync("users/@schema", """{"format":2}""").ThrowIfNotApplied();

        Assert.Equal(ErrorCode.UnsupportedFormat, (await Assert.ThrowsAsync<StoreException>(async () => await users.PutAsync("1", new User("a")))).Code);
    }

    private async Task<DocumentCollection<User>> FillAsync(int count)
    {
        var users = await _store.OpenCollectionAsync<User>("users");
        await Parallel.ForAsync(
            0, count, new ParallelOptions { MaxDegreeOfParallelism = 32 }, (i, stop) => users.PutAsync($"{i:D3}", new User($"{i:D3}@x"), stop));
        return users;
    }

    /// <summary>A clock for which another builder seems to stand still after a few milliseconds.</summary>
    private sealed class HastyClock : TimeProvider
    {
        public override long TimestampFrequency => base.TimestampFrequency / 1000;
    }
}
