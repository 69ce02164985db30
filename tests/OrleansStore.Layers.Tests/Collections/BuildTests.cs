using System.Collections.Concurrent;
using System.Diagnostics;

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
        await old.PutAsync("000", new User("first@x"));
        await old.PutAsync("249", new User("last@x"));

        await Until.TrueAsync("the indexes are ready", async () => (await old.GetIndexesAsync()).All(index => index.State == IndexState.Ready));
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await old.PutAsync("new", new User("200@x")));
        Assert.Equal((250, "000 249"), (await waiting.By("email").CountAsync(), await waiting.By("email").AtLeast("a").IdsAsync()));
        Assert.True((await old.VerifyAsync()).IsConsistent);
    }

    [Fact]
    public async Task FailedIndex_NamesItsDocuments_RefusesOnlyNewDuplicates_AndCanBeBuiltAgain()
    {
        var old = await FillAsync(3);
        await old.PutAsync("copy", new User("001@X"));
        await _store.WriteAsync("users/@doc/odd%20one", """{"Email":7}""");

        var users = await _store.OpenUsersAsync();

        var failed = await Assert.ThrowsAsync<IndexNotReadyException>(() => users.WaitForIndexesAsync());
        Assert.Equal((IndexState.Failed, 2), (failed.Status.State, failed.Status.Problems.Length));
        Assert.All(["'001'", "'copy'", "'odd one'"], id => Assert.Contains(id, failed.Message));
        Assert.Equal(5, await users.By("team").CountAsync());
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await users.PutAsync("third", new User("002@x")));
        await users.DeleteManyAsync(["001", "odd one"]);
        await users.RebuildIndexAsync("email");
        await users.WaitForIndexesAsync();
        Assert.Equal("000 copy 002", await users.By("email").IdsAsync());
        var schema = await _store.DumpAsync("users/@schema");
        await users.RebuildIndexAsync("email");
        Assert.Equal(schema, await _store.DumpAsync("users/@schema"));
    }

    [Fact]
    public async Task FailedIndex_IsReportedThroughTrace_WhenItIsOpened()
    {
        var (name, warnings) = ($"{Guid.NewGuid():N}", new Warnings());
        await _store.WriteAsync($"{name}/@doc/1", """{"Email":7}""");
        Trace.Listeners.Add(warnings);
        try
        {
            await _store.OpenCollectionAsync<User>(name, Users.Indexes);

            Assert.Contains(warnings.Lines, line => line.Contains($"'email' of '{name}'", StringComparison.Ordinal));
        }
        finally
        {
            Trace.Listeners.Remove(warnings);
            warnings.Dispose();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RemovedIndexes_AreDeclaredAgain_ByTheNextWrite(bool isInTransaction)
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));
        await _store.DeleteAsync("users/@schema").ThrowIfNotApplied();
        await Until.TrueAsync("the bucket has no schema", async () => await _store.CommitAsync(
            new([Guard.Compare(StoreKey.FromText("users/@doc/2"), CompareField.Schema, CompareOperator.Equal, long.MaxValue)], [])) is WriteOutcome.Applied);

        await Assert.ThrowsAsync<UniqueIndexException>(async () =>
            await (isInTransaction ? _store.TransactAsync(tx => users.In(tx).PutAsync("2", new User("a@x"))) : users.PutAsync("2", new User("a@x"))));
    }

    [Fact]
    public async Task DroppedIndex_DoesNotComeBack_AndStopsOnlyAProgramThatNeedsItsUniqueness()
    {
        var users = await _store.OpenUsersAsync();
        var dropper = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        await dropper.DropIndexAsync("team");
        await Assert.ThrowsAsync<IndexNotReadyException>(() => users.By("team").IdsAsync());
        await (await _store.OpenUsersAsync()).PutAsync("2", new User("b@x"));
        await dropper.DropIndexAsync("email");

        await Assert.ThrowsAsync<InvalidOperationException>(async () => await users.PutAsync("3", new User("a@x")));
        await Assert.ThrowsAsync<InvalidOperationException>(() => _store.OpenUsersAsync());
        await dropper.PutAsync("4", new User("a@x"));
        Assert.Equal([IndexState.Dropped, IndexState.Dropped, IndexState.Ready], (await users.GetIndexesAsync()).Select(index => index.State));
        Assert.Equal("1 2 4", (await users.PageAsync(10)).Ids());
    }

    [Fact]
    public async Task Opening_IsSafeForManyCallers()
    {
        var opened = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _store.OpenUsersAsync()));
        Assert.All(await Task.WhenAll(opened.Select(users => users.By("email").IdsAsync())), Assert.Empty);
    }

    [Fact]
    public async Task SchemaOfALaterRelease_IsRefused()
    {
        await _store.PutTextAsync("users/@schema", """{"format":99}""").ThrowIfNotApplied();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(_store.OpenUsersAsync);

        Assert.Contains("not a schema that this release can read", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OwnImplementationOfAStore_IsRefused() =>
        Assert.Contains("does not support collections", (await Assert.ThrowsAsync<NotSupportedException>(new FaultyStore(_store).OpenUsersAsync)).Message);

    private async Task<DocumentCollection<User>> FillAsync(int count)
    {
        var users = await _store.OpenCollectionAsync<User>("users");
        await Parallel.ForAsync(
            0, count, new ParallelOptions { MaxDegreeOfParallelism = 32 }, (i, stop) => users.PutAsync($"{i:D3}", new User($"{i:D3}@x"), stop));
        return users;
    }

    private sealed class Warnings : TraceListener
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public override void Write(string? message) => WriteLine(message);

        public override void WriteLine(string? message) => Lines.Enqueue(message ?? "");
    }
}
