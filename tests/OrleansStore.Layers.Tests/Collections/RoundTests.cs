namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Collections within transactions. The function of a test makes the competing write itself, in its first round.</summary>
[Trait("Category", "Quick")]
public sealed class RoundTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task Lookup_SeesTheWritesOfItsRound()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        await _store.TransactAsync(async tx =>
        {
            await users.In(tx).UpdateAsync("1", user => user with { Email = "b@x" });
            Assert.Equal((null, "1"), (await OwnerAsync(tx, "a@x"), await OwnerAsync(tx, "B@x")));
            await users.In(tx).PutAsync("2", new User("a@x"));
            Assert.Equal("2", await OwnerAsync(tx, "a@x"));
        });

        Assert.Equal("2 1", await users.By("email").IdsAsync());

        async Task<string?> OwnerAsync(StoreTransaction tx, string email) => (await users.In(tx).GetByAsync("email", email))?.Key.GetText();
    }

    [Theory]
    [InlineData(null, "a@x")]
    [InlineData("a@x", null)]
    public async Task Round_IsRepeated_IfTheResultOfItsLookupChanges(string? before, string? after)
    {
        var (users, rounds) = (await _store.OpenUsersAsync(), 0);
        await users.PutAsync("1", new User(before));

        await _store.TransactAsync(async tx =>
        {
            tx.Put("seen", $"{(await users.In(tx).GetByAsync("email", "a@x"))?.Value.Email}");
            _ = rounds++ == 0 ? await users.PutAsync("1", new User(after)) : default;
        });

        Assert.Equal($"{after}", await _store.GetTextAsync("seen"));
    }

    [Fact]
    public async Task Put_ThrowsWithinTheRound_EvenIfTheValueIsTakenBeforeTheCommit()
    {
        var (users, rounds) = (await _store.OpenUsersAsync(), 0);

        var owner = await _store.TransactAsync(async tx =>
        {
            var refusal = await Record.ExceptionAsync(() => users.In(tx).PutAsync("2", new User("a@x")).AsTask());
            _ = rounds++ == 0 ? await users.PutAsync("1", new User("a@x")) : default;
            return (refusal as UniqueIndexException)?.OwnerId;
        });

        Assert.Equal(("1", "1"), (owner, await users.By("email").IdsAsync()));
    }

    [Fact]
    public async Task PlainPutOfARound_ThatIsADuplicate_ThrowsAtTheCommit()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        var refusal = await Assert.ThrowsAsync<UniqueIndexException>(async () => await _store.TransactAsync(async tx =>
        {
            await users.In(tx).PutAsync("2", new User("b@x"));
            tx.Put("users/@doc/3", """{"Email":"a@x"}""");
        }));

        Assert.Equal((ErrorCode.PreconditionFailed, "1", 1), (refusal.Code, refusal.OwnerId, await users.CountAsync()));
    }

    [Fact]
    public async Task Entries_DoNotCountAmongTheWrites()
    {
        var (users, ids) = (await _store.OpenUsersAsync(), Enumerable.Range(0, 12).Select(i => $"{i}").ToList());
        await users.PutManyAsync(ids.ToDictionary(id => id, id => new User(id, Score: 9, Tags: [.. ids])));

        await _store.TransactAsync(async tx =>
            await Task.WhenAll(ids.Select(id => users.In(tx).UpdateAsync(id, user => user with { Score = 8, Tags = [.. ids.Select(n => n + n)] }).AsTask())));

        Assert.Equal(12, await users.By("team").Equal(null, 8).CountAsync());
    }
}
