using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Layers.Tests.Collections;

[Trait("Category", "Quick")]
public sealed partial class DocumentTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    public enum Size
    {
        Small,
        Large,
    }

    [Fact]
    public async Task Records_KeepTheirStoredLayout()
    {
        var users = await _store.OpenUsersAsync();

        await users.PutAsync("a {1}", new User("Ada@x", "blue team", -5, ["{t}"]));

        Assert.Equal(["users/@doc/a%20|7B1|7D", "users/@schema"], (await _store.DumpAsync()).Select(line => line.Split(' ')[0]));
        Assert.EndsWith("""{"name":"tag","members":[{"path":["Tags","[]"],"kind":"text"}]}]}""", await _store.GetTextAsync("users/@schema"));
    }

    [Fact]
    public async Task Documents_FollowTheRulesOfTypedValues()
    {
        var baskets = await _store.OpenCollectionAsync<Basket>("baskets");
        await _store.PutTextAsync("baskets/@doc/1", """{"Name":"a","Lines":["tea"]}""").ThrowIfNotApplied();
        var cyclic = new Basket("c");
        cyclic.Parent = cyclic;

        await baskets.UpdateAsync("1", basket => basket with { Name = "b" });
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(async () => await baskets.PutAsync("2", cyclic));

        Assert.Equal("""{"Name":"b","Lines":["tea"],"Parent":null}""", await _store.GetTextAsync("baskets/@doc/1"));
        Assert.Matches(@"\$\.Parent.*\[JsonIgnore\]", refusal.Message);
        Assert.Null(await baskets.GetAsync("2"));
    }

    [Fact]
    public async Task Queries_SelectRangesAndPrefixes_InBothDirections()
    {
        var users = await _store.OpenUsersAsync();
        User[] all = [new("ab@x", "blue", 10), new("a@x", "blue", -1), new(null, "blue"), new(null, "blue2", 2), new("b@x", "blue", 2), new("", null, 1)];
        await Task.WhenAll(all.Select((user, i) => users.PutAsync($"{i}", user).AsTask()));
        var blue = users.By("team").Equal("blue");

        Assert.Equal("2 1 4 0", await blue.IdsAsync());
        Assert.Equal("0 4 1 2", await blue.Descending().IdsAsync());
        Assert.Equal(("1", "1 4"), (await blue.LessThan(2).IdsAsync(), await blue.AtMost(2L).IdsAsync()));
        Assert.Equal(("0", "4 0"), (await blue.GreaterThan(2m).IdsAsync(), await blue.AtLeast(1.5).IdsAsync()));
        Assert.Equal(("", 0), (await blue.AtLeast(5).AtMost(3).IdsAsync(), await blue.AtLeast(5).AtMost(3).CountAsync()));
        Assert.Equal(("2", "5"), (await users.By("team").Equal("blue", null).IdsAsync(), await users.By("team").Equal(null).IdsAsync()));
        Assert.Equal(("1 0", "5 1 0 4"), (await users.By("email").StartsWith("A").IdsAsync(), await users.By("email").StartsWith("").IdsAsync()));
        Assert.Equal(("2 3", "5"), (await users.By("email").Equal(null).IdsAsync(), await users.By("email").Equal("").IdsAsync()));
        Assert.Equal((4, 1, 6), (await blue.CountAsync(), await users.By("email").Equal("B@X").CountAsync(), await users.CountAsync()));
    }

    [Fact]
    public async Task Pages_ShowAnUnchangedDocumentOnce_EvenWithAnArray()
    {
        var users = await _store.OpenUsersAsync();
        await Task.WhenAll(Enumerable.Range(0, 7).Select(i => users.PutAsync($"{i}", new User(null, Tags: [$"a{i}", $"b{i}", $"b{i}"])).AsTask()));
        var query = users.By("tag").AtLeast("a").Descending();

        var first = await query.PageAsync(3);
        await users.DeleteAsync("4");
        await users.DeleteAsync("3");
        var second = await query.PageAsync(3, first.NextCursor);

        Assert.Equal("6 5 4 2 1 0", string.Join(' ', first.Items.Concat(second.Items).Select(item => item.Key.GetText())));
        Assert.Equal((null, 5), (second.NextCursor, await query.CountAsync()));
    }

    [Fact]
    public async Task UniqueValue_HasOneOwner_AmongManyCallers_AndWithinOneTransaction()
    {
        var users = await _store.OpenUsersAsync();

        var errors = await Task.WhenAll(Enumerable.Range(0, 12).Select(i => Record.ExceptionAsync(() => users.PutAsync($"{i}", new User("a@x")).AsTask())));
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await _store.TransactAsync(async tx =>
            await Task.WhenAll(users.In(tx).PutAsync("x", new User("b@x")).AsTask(), users.In(tx).PutAsync("y", new User("B@x")).AsTask())));

        var owner = $"{Array.IndexOf(errors, null)}";
        Assert.Equal(11, errors.Count(error => error is UniqueIndexException { Index: "email" } unique && unique.OwnerId == owner));
        Assert.Equal(1, await users.CountAsync());
    }

    [Fact]
    public async Task UniqueValue_CanChangeItsOwner_InOneTransaction()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x"));

        await fixture.Client.TransactAsync(async tx =>
        {
            await users.In(tx).DeleteAsync((await users.In(tx).GetByAsync("email", "A@x"))!.Key.GetText());
            await users.In(tx).PutAsync("2", new User("a@x"));
        });

        Assert.Equal("2", await users.By("email").IdsAsync());
        Assert.True((await users.VerifyAsync()).IsConsistent);
    }

    [Fact]
    public async Task BadInput_GetsAClearError_AndWritesNothing()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("a@x", "blue"));
        await users.PutAsync("2", new User("b@x", "blue"));
        var cursor = (await users.By("team").Equal("blue").PageAsync(1)).NextCursor;
        var (raw, before) = (await _store.OpenCollectionAsync<object>("users"), await _store.DumpAsync());

        await RefusedAsync("No index 'name'", () => users.By("name").ToListAsync().AsTask());
        await RefusedAsync("no index 'name'", () => users.DropIndexAsync("name"));
        await RefusedAsync("kind Text", () => users.By("email").Equal(7).ToListAsync().AsTask());
        await RefusedAsync("kind Number", () => users.By("team").Equal("blue").AtLeast("7").ToListAsync().AsTask());
        await RefusedAsync("no member for another", () => users.By("email").Equal("a", "b").ToListAsync().AsTask());
        await RefusedAsync("must come before", () => users.By("team").AtLeast("a").Equal(1).ToListAsync().AsTask());
        await RefusedAsync("400", () => users.By("email").AtLeast(new string('a', 500)).ToListAsync().AsTask());
        await RefusedAsync("cursor", () => users.By("team").Equal("red").PageAsync(1, cursor).AsTask());
        await RefusedAsync("cursor", () => users.By("team").Equal("blue").Descending().PageAsync(1, cursor).AsTask());
        await RefusedAsync("cursor", () => users.By("team").PageAsync(1, "%%").AsTask());
        await RefusedAsync("not from a scan", () => users.PageAsync(1, cursor).AsTask());
        await RefusedAsync("32 alternatives", () => users.By("team").AnyOf(Enumerable.Range(0, 33).Select(i => $"{i}")).CountAsync().AsTask());
        await RefusedAsync("no condition", () => users.By("team").Where(user => user.Score, atLeast: null).CountAsync().AsTask());
        await RefusedAsync("200", () => users.PutAsync("1", new User("a", Tags: [.. Enumerable.Range(0, 201).Select(i => $"{i}")])).AsTask());
        await RefusedAsync("1 to 256", () => users.DeleteManyAsync(["1", new string('a', 257)]).AsTask());
        await RefusedAsync("1 to 256", () => users.PutAsync(new string('{', 86), new User("c")).AsTask());
        await RefusedAsync("whole characters", () => users.PutAsync("\uD800", new User("c")).AsTask());
        await RefusedAsync("not a JSON object", () => raw.PutAsync("3", "text").AsTask());
        await RefusedAsync("Score", () => raw.PutAsync("3", new { Score = "high" }).AsTask());
        await RefusedAsync("cannot be indexed", () => _store.OpenCollectionAsync<User>("other", indexes => indexes.Index("n", user => user.Email!.Length)));
        await RefusedAsync("contains no '/@'", () => _store.OpenCollectionAsync<User>("users/@doc"));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => _store.OpenCollectionAsync<User>("users", indexes => indexes.Index("email", user => user.Email)));
        await RefusedAsync("Score", () => _store.TransactAsync(tx => raw.In(tx).PutAsync("3", new { Score = "high" })).AsTask());
        var failed = await Assert.ThrowsAsync<StoreException>(async () => await users.PutAsync("1", new User("c"), WriteCondition.NotExists));

        Assert.Equal(ErrorCode.PreconditionFailed, failed.Code);
        Assert.Equal(before, await _store.DumpAsync());

        static async Task RefusedAsync(string message, Func<Task> call) =>
            Assert.Contains(message, (await Assert.ThrowsAnyAsync<ArgumentException>(call)).Message);
    }

    [Theory]
    [InlineData("..")]
    [InlineData("a//../b/")]
    [InlineData("{x} %41#?\0😀")]
    public async Task Id_StaysText(string id)
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync(id, new User(id));
        await using var watch = users.WatchAsync(initial: true).SelectMany(received => received.Changes).GetAsyncEnumerator();

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal((id, id), (watch.Current.Key.GetText(), watch.Current.GetItem()!.Value.Email));
        Assert.Equal((id, id), (await users.By("email").Equal(id).IdsAsync(), (await users.PageAsync(1)).Items[0].Key.GetText()));
        Assert.Equal((true, false), (await users.DeleteAsync(id), await users.DeleteAsync(id)));
        Assert.Single(await _store.DumpAsync());
    }

    [Fact]
    public async Task Update_KeepsTheMembersThatItsTypeLacks()
    {
        var raw = await _store.OpenCollectionAsync<object>("carts");
        await raw.PutAsync("1", JsonElement.Parse("""{"owner":"a","extra":[1.50],"lines":[{"item":"x","n":1},{"item":"y","n":2},{"item":"z","n":3}]}"""));
        var carts = await _store.OpenCollectionAsync<Cart>("carts");

        await carts.UpdateAsync("1", cart => cart with { Lines = [cart.Lines[2], cart.Lines[1]] });
        var unsure = await Assert.ThrowsAsync<NotSupportedException>(
            async () => await carts.UpdateAsync("1", cart => new Cart(null, [cart.Lines[0], new Line("w")])));
        await carts.UpdateAsync("1", cart => new Cart(null, [.. cart.Lines, new Line("w")]));

        Assert.Contains("$.Lines[1].n", unsure.Message);
        Assert.Equal(
            """{"owner":null,"lines":[{"item":"z","n":3},{"item":"y","n":2},{"item":"w"}],"extra":[1.50]}""", await _store.GetTextAsync("carts/@doc/1"));
        Assert.Null(await carts.UpdateAsync("2", cart => cart));
    }

    [Fact]
    public async Task Paths_FollowTheJsonContract()
    {
        var parcels = await _store.OpenCollectionAsync("parcels", WebJson.Default.Parcel, indexes => indexes
            .Index("size", parcel => parcel.Size, parcel => parcel.Day, parcel => parcel.Sent)
            .Unique("key", parcel => parcel.Key)
            .Index("item", parcel => parcel.Cart!.Lines.Select(line => line.Item)));
        var (key, noon) = (Guid.NewGuid(), new DateTimeOffset(2027, 1, 1, 12, 0, 0, TimeSpan.FromHours(2)));

        await parcels.PutAsync("1", new Parcel(Size.Large, DayOfWeek.Monday, noon, key, new Cart("a", [new("x"), new("y")])));
        await parcels.PutAsync("2", new Parcel(Size.Small, null, noon, Guid.Empty, null));

        Assert.Equal("1", await parcels.By("size").Equal(Size.Large, DayOfWeek.Monday, noon.UtcDateTime).IdsAsync());
        Assert.Equal(("1", "1"), (await parcels.By("key").Equal(key).IdsAsync(), await parcels.By("item").Equal("y").IdsAsync()));
        Assert.Equal("2", await parcels.By("item").Equal(null).IdsAsync());
    }

    [Fact]
    public async Task PlainWrites_MaintainTheIndexes_OrAreRefused()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutAsync("1", new User("typo@x"));
        await users.PutAsync("2", new User("b@x"));
        await users.DeleteAsync("2");
        await users.PutAsync("3", new User("b@x"));

        await _store.WriteAsync("users/@doc/1", """{"email":"a@x"}""");
        var duplicate = await Assert.ThrowsAsync<StoreException>(() => _store.WriteAsync("users/@doc/2", """{"Email":"B@x"}"""));
        var invalid = await Assert.ThrowsAsync<StoreException>(() => _store.WriteAsync("users/@doc/2", "no JSON"));

        Assert.Equal((ErrorCode.DuplicateValue, ErrorCode.InvalidDocument), (duplicate.Code, invalid.Code));
        Assert.Equal("1 3", await users.By("email").IdsAsync());
        Assert.True(await users.VerifyAsync() is { Documents: 2, IsConsistent: true });
    }

    [Fact]
    public async Task Put_ReturnsTheRevision_WhichAConditionAccepts()
    {
        var users = await _store.OpenUsersAsync();

        // Some of these values lie in other buckets than their documents.
        foreach (var id in "abcdefgh".Select(letter => $"{letter}"))
        {
            var revision = await users.PutAsync(id, new User($"{id}@x"));
            Assert.Equal((await users.GetAsync(id))!.Revision, revision);
            Assert.NotEqual(revision, await users.PutAsync(id, new User($"{id}@y"), WriteCondition.RevisionIs(revision)));
            await Assert.ThrowsAsync<StoreException>(async () => await users.DeleteAsync(id, WriteCondition.RevisionIs(revision)));
        }
    }

    [Fact]
    public async Task ManyDocuments_ArePutReadAndDeleted_AndARefusalStopsNoOther()
    {
        var users = await _store.OpenUsersAsync();
        var all = Enumerable.Range(0, 40).ToDictionary(i => $"{i} x", i => new User($"{i}@x"));

        var revisions = await users.PutManyAsync(all);
        var failed = await Assert.ThrowsAsync<PutManyException>(async () => await users.PutManyAsync([new("a", new("7@x")), new("b", new("b@x"))]));

        Assert.Equal(revisions, (await users.GetManyAsync(all.Keys)).Select(item => item!.Revision));
        Assert.True(failed.Results is [{ Error: UniqueIndexException { OwnerId: "7 x" } } first, { Error: null }] && first.Key.GetText() == "a");
        Assert.Equal([null, "b@x"], (await users.GetManyAsync(["a", "b"])).Select(item => item?.Value.Email));
        Assert.Equal((40, "b"), (await users.DeleteManyAsync(all.Keys.Append("a")), await users.By("email").IdsAsync()));
    }

    [Theory, InlineData(1), InlineData(128)]
    public async Task ManyDocuments_AreDeletedInFewTransactions_AndCountedOnce(int buckets)
    {
        var keyspace = $"deletion-{buckets}";
        await fixture.Client.CreateKeyspaceAsync(keyspace, new KeyspaceOptions { Buckets = buckets });
        var users = await fixture.Client.InKeyspace(keyspace).Namespace("shop").OpenUsersAsync();
        await users.WaitForIndexesAsync();
        var all = Enumerable.Range(0, 500).ToDictionary(i => $"{i}", i => new User($"{i}@x"));
        var before = (await users.PutManyAsync(all)).Max();

        Assert.Equal(499, await users.DeleteManyAsync([.. all.Keys.Skip(1), "7", "missing"]));

        Assert.Equal("0", await users.By("email").IdsAsync());
        Revision after = await users.PutAsync("new", new User("7@x"));
        Assert.True(buckets > 1 || after.Value - before.Value < 250, $"The revision has risen from {before} to {after}.");
    }

    [Fact]
    public async Task AlternativesAndFilters_SelectDocuments_InTheOrderOfTheNextMember()
    {
        var users = await _store.OpenUsersAsync();
        User[] all = [new("a@x", "blue", 4, ["t"]), new("b@y", "red", 3), new(null, "green", 2, ["t"]), new("B@x", "blue", 1, ["u", "t"]), new(null, "red", 5)];
        await users.PutManyAsync(all.Select((user, i) => KeyValuePair.Create($"{i}", user)));
        var two = users.By("team").AnyOf("blue", "red", "blue");

        var first = await two.Where(user => user.Score, greaterThan: 1).Descending().PageAsync(2);
        var second = await two.Where(user => user.Score, greaterThan: 1).Descending().PageAsync(2, first.NextCursor);

        Assert.Equal(("3 1 0 4", 4, "4 0", "1"), (await two.IdsAsync(), await two.CountAsync(), first.Ids(), second.Ids()));
        Assert.Equal(("3 0", "4"), (await two.Where(user => user.Tags, "t").IdsAsync(), await two.Where(user => user.Email, null).IdsAsync()));
        Assert.Equal("3 1", await two.Where(user => user.Email, startsWith: "b", ignoreCase: true).IdsAsync());
        Assert.Null((await two.Where(user => user.Tags, "t").PageAsync(2)).NextCursor);
        Assert.Equal(1, await two.Where(user => user.Score, anyOf: [1, 3]).Where(user => user.Team, "red").CountAsync());
        Assert.Equal("0 3", await users.By("team").Equal("blue").AnyOf(Enumerable.Range(1, 4).ToList()).IdsAsync());
        Assert.Equal(("", 0), (await users.By("team").AnyOf().IdsAsync(), await users.By("team").AnyOf().CountAsync()));
    }

    [Fact]
    public async Task Cursor_Works_AfterItsBoundHasMoved()
    {
        var users = await _store.OpenUsersAsync();
        await Parallel.ForAsync(1, 4, (i, stop) => users.PutAsync($"{i}", new User(null, "blue", 10 * i), stop));

        var first = await users.By("team").Equal("blue").AtLeast(1).PageAsync(2);
        var second = await users.By("team").Equal("blue").AtLeast(2).PageAsync(2, first.NextCursor);

        Assert.Equal(("1 2", "3"), (first.Ids(), second.Ids()));
    }

    [Fact]
    public async Task LongTexts_AreStored_AndOnlyEqualOnesAreDuplicates()
    {
        var (users, text) = (await _store.OpenUsersAsync(), new string('\u3042', 140));

        await users.PutAsync("1", new User(text + "a", text));
        await users.PutAsync("2", new User(text + "b"));

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await users.PutAsync("3", new User(text + "A")));
        Assert.Equal(("2", "1"), (await users.By("email").Equal(text + "b").IdsAsync(), await users.By("team").Equal(text).IdsAsync()));
    }

    [Fact]
    public async Task Case_IsFoldedByAFixedTable()
    {
        var users = await _store.OpenUsersAsync();

        await users.PutAsync("1", new User("Wach\u017Ftube"));

        Assert.Equal("1", await users.By("email").Equal("WACHSTUBE").IdsAsync());
    }

    [Fact]
    public async Task UnreadableDocument_IsNamed_AndListsCanPassIt()
    {
        List<string> skipped = [];
        var users = await _store.OpenCollectionAsync<User>("users", Declare);
        var tolerant = await _store.OpenCollectionAsync<User>("users", Declare, new() { OnUnreadable = error => skipped.Add(error.DocumentId) });
        await Parallel.ForAsync(0, 4, (i, stop) => users.PutAsync($"{i}", new User(null, Score: i), stop));
        await _store.WriteAsync("users/@doc/1", """{"Email":1776,"Score":1}""");

        var failed = await Assert.ThrowsAsync<UnreadableDocumentException>(async () => await users.By("score").PageAsync(2));

        Assert.Matches(@"'1' of 'users'.*\$\.Email", failed.Message);
        Assert.Equal("2 3", (await users.By("score").PageAsync(2, failed.NextCursor)).Ids());
        Assert.Equal(("0 2 3", "0 2"), (await tolerant.By("score").IdsAsync(), (await tolerant.PageAsync(3)).Ids()));
        Assert.Equal(3, await tolerant.ScanAsync().CountAsync());
        Assert.Equal(["1", "1", "1"], skipped);
        Assert.True(await users.VerifyAsync() is { UnusableDocuments: 1, Problems: [{ DocumentId: "1" }] });

        static void Declare(IndexBuilder<User> indexes) => indexes.Index("score", user => user.Score);
    }

    [Fact]
    public async Task Entries_ExpireWithTheirDocument_AndTheSchemaDoesNot()
    {
        await using var own = await LayerStore.StartAsync();
        await ((IStore)own.Client).CreateKeyspaceAsync("brief", new() { Buckets = 2, Policy = new() { DefaultTimeToLive = TimeSpan.FromHours(1) } });
        var store = own.Client.InKeyspace("brief");
        var users = await store.OpenUsersAsync();
        await users.PutAsync("default", new User("a@x"));
        await users.UpdateAsync("default", user => user with { Team = "blue" });
        await own.Client.TransactAsync(async tx =>
        {
            await users.In(tx).PutAsync("longer", new User("b@x"), timeToLive: TimeSpan.FromHours(3));
            await users.In(tx).UpdateAsync("longer", user => user with { Team = "red" });
        });

        await own.Server.AdvanceClockAsync(TimeSpan.FromHours(2));
        await Until.TrueAsync("one document is left", async () => (await store.DumpAsync()).Count == 2);
        Assert.Equal("longer", await users.By("team").IdsAsync());
        await own.Server.AdvanceClockAsync(TimeSpan.FromHours(2));

        await Until.TrueAsync("only the schema is left", async () => (await store.DumpAsync()).Count == 1);
        await users.PutAsync("next", new User("a@x"));
    }

    public sealed record Line(string Item);

    public sealed record Cart(string? Owner, List<Line> Lines);

    public sealed record Parcel(
        [property: JsonConverter(typeof(JsonStringEnumConverter<Size>))] Size Size, DayOfWeek? Day, [property: JsonPropertyName("at")] DateTimeOffset Sent,
        Guid Key, Cart? Cart);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
    [JsonSerializable(typeof(Parcel))]
    private sealed partial class WebJson : JsonSerializerContext;

    private sealed record Basket(string Name)
    {
        public Basket? Parent;

        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => [.. _lines];
    }
}
