using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client;
using OrleansStore.Documents;
using static OrleansStore.Integration.EighthRelease.ReleasedValues;

namespace OrleansStore.Integration.EighthRelease;

/// <summary>Compares the documents and typed values that the packages of release 0.8 wrote with a model, and then changes them.</summary>
/// <param name="store">A client with the default settings.</param>
/// <param name="web">A client that writes names in camel case.</param>
/// <param name="endpoint">The address of the store.</param>
internal sealed class ReleasedDocuments(HttpStore store, HttpStore web, Uri endpoint)
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // The writer ran with ICU, which folds the long s in one of these names.
    private static readonly string[] Names =
        ["Zoë", "ΟΔΥΣΣΕΥΣ", "Straße", "İpek", "Işıl", "Meſſe", "\u212Aelvin", "日本 🎹", "a#b", "50%", "{x}|y", "a b!", ""];

    private static readonly (string Sensor, int Number)[] Measured =
        [.. Enumerable.Range(0, 300).Where(i => i is not (30 or 230)).Select(i => (i is 40 or 240 ? "moved" : $"sensor{i % 7}", i))];

    private static readonly Comparer<object?> ByValue = Comparer<object?>.Create(
        (a, b) => a is string || b is string ? string.CompareOrdinal((string?)a, (string?)b) : Comparer<object>.Default.Compare(a, b));

    private readonly IStore _shop = store.InKeyspace("shop");

    private readonly SortedDictionary<string, User> _people =
        new(Enumerable.Range(0, 160).Where(i => i % 20 != 15).ToDictionary(IdOf, UserOf), StringComparer.Ordinal);

    public async Task CheckAsync()
    {
        await CheckUsersAsync();
        await CheckChangesAsync();
        await CheckBuildAsync();
        await CheckStatesAsync();
        await CheckTenantsAsync();
        await CheckValuesAsync();
        await CheckAdoptionAsync();
    }

    private static string IdOf(int i) => i < Names.Length ? $"{Names[i]}/{i}" : $"u{i:000}";

    private static User UserOf(int i) => new(
        i % 10 == 9 ? null : i < Names.Length ? Names[i] + "@Example.org" : $"User{i}@Example.org", $"team {i % 4}", i / 4,
        Start.AddHours(i * 7 % 100).ToOffset(TimeSpan.FromHours(i % 5 - 2)), (i * 37 % 61 - 30) * 1.25m, long.MaxValue - i % 7, i % 3 == 0,
        new Guid(i, 1, 2, new byte[8]), TimeSpan.FromMinutes(i % 9 - 3), new DateOnly(1990, 1, 1).AddDays(i % 50), (Level)(i % 3), (Level)(i % 2),
        i % 8 == 0 ? null : new(Names[i % Names.Length]), [.. Enumerable.Range(i % 5, i % 4).Select(n => $"tag{n}")], i % 6 == 0 ? [$"a{i}", $"b{i}"] : [],
        [.. Enumerable.Range(0, i % 3).Select(n => new Line($"item{(i + n) % 6}", n + 1))]);

    private static async Task QueryAsync<T>(string what, DocumentQuery<T> query, IEnumerable<string> want) where T : class
    {
        var (paged, cursor) = (new List<string>(), (string?)null);
        do
        {
            var page = await query.Descending().PageAsync(25, cursor);
            paged.AddRange(page.Items.Select(item => item.Key.GetText()));
            cursor = page.NextCursor;
        }
        while (cursor is not null);
        Same($"{what} has matches", want.Any(), true);
        Same(what, (await query.ToListAsync()).Select(item => item.Key.GetText()), want);
        Same($"{what} in pages", paged, want.Reverse());
        Same($"count of {what}", await query.CountAsync(), want.Count());
    }

    private static async Task<string> FailureOf(Func<Task> call)
    {
        return await Record.ExceptionAsync(call) switch
        {
            UniqueIndexException error => $"{error.Index} {error.OwnerId}",
            IndexNotReadyException => nameof(IndexNotReadyException),
            var other => other?.ToString() ?? "none",
        };
    }

    private static async Task<string> StatesAsync<T>(DocumentCollection<T> collection) where T : class =>
        string.Join(", ", (await collection.GetIndexesAsync()).Select(index => $"{index.Name} {index.State}").Order(StringComparer.Ordinal));

    private Task<DocumentCollection<User>> OpenUsersAsync() => _shop.OpenCollectionAsync<User>("users", indexes => indexes
        .Unique("email", u => u.Email, ignoreCase: true).Unique("seat", u => u.Team, u => u.Seat).Unique("alias", u => u.Aliases).Unique("key", u => u.Key)
        .Index("team", u => u.Team, u => u.Joined).Index("balance", u => u.Balance).Index("large", u => u.Large).Index("pause", u => u.Pause)
        .Index("four", u => u.IsActive, u => u.Level, u => u.Named, u => u.Born).Index("city", u => u.Address!.City)
        .Index("tag", u => u.Tags, u => u.Balance).Index("item", u => u.Lines.Select(line => line.Item)));

    private async Task CheckUsersAsync()
    {
        var users = await OpenUsersAsync();
        Same("states of users", (await users.GetIndexesAsync()).Count(index => index.State == IndexState.Ready), 12);
        Same("users", await users.ScanAsync().Select(item => new { Key = item.Key.GetText(), item.Value }).ToListAsync(), _people.ToList());
        Same("expiry", (await users.GetAsync("u021"))!.ExpiresAt is { } end && (end - Far).Duration().TotalMinutes < 1, true);
        foreach (var (id, user) in _people.Where(p => p.Value.Email is not null))
        {
            Same($"email of {id}", (await users.By("email").Equal(user.Email!.Replace("Example", "eXAMPLE")).FirstOrDefaultAsync())?.Key.GetText(), id);
        }

        Same("ZOË", (await users.By("email").Equal("ZOË@EXAMPLE.ORG").FirstOrDefaultAsync())?.Key.GetText(), IdOf(0));
        Same("final sigma", (await users.By("email").Equal("οδυσσευς@example.org").FirstOrDefaultAsync())?.Key.GetText(), IdOf(1));
        var seated = await _shop.TransactAsync(async tx => (await users.In(tx).GetByAsync("seat", "team 2", 10))?.Key.GetText());
        Same("seat in a transaction", seated, IdOf(42));
        await QueryUsersAsync(users);

        using var rest = new HttpClient { BaseAddress = endpoint };
        foreach (var (id, user) in _people)
        {
            var json = await rest.GetStringAsync($"/v1/keyspaces/shop/collections/users/documents/{Uri.EscapeDataString(id)}");
            Same($"{id} over REST", JsonElement.Parse(json).GetProperty("Key").GetGuid(), user.Key);
        }
    }

    private async Task QueryUsersAsync(DocumentCollection<User> users)
    {
        Task Is(string what, DocumentQuery<User> query, Func<User, bool> matches, Func<User, object?> order) =>
            QueryAsync(what, query, _people.Where(p => matches(p.Value)).OrderBy(p => order(p.Value), ByValue).Select(p => p.Key));

        await Is("no email", users.By("email").Equal(null), u => u.Email is null, _ => 0);
        await Is("email prefix", users.By("email").StartsWith("USER1"), u => u.Email?.StartsWith("User1", StringComparison.Ordinal) == true, u => u.Email);
        await Is("seat", users.By("seat").Equal("team 1").AtMost(20), u => u.Team == "team 1" && u.Seat <= 20, u => u.Seat);
        await Is("alias", users.By("alias").Equal("b12"), u => u.Aliases.Contains("b12"), _ => 0);
        await Is("key", users.By("key").Equal(UserOf(77).Key), u => u.Key == UserOf(77).Key, _ => 0);
        await Is("team", users.By("team").Equal("team 2").AtLeast(Start.AddHours(30)), u => u.Team == "team 2" && u.Joined >= Start.AddHours(30),
            u => u.Joined);
        await Is("balance", users.By("balance").GreaterThan(-20).AtMost(12.5), u => u.Balance is > -20 and <= 12.5m, u => u.Balance);
        await Is("large", users.By("large").AtLeast(long.MaxValue - 1), u => u.Large >= long.MaxValue - 1, u => u.Large);
        await Is("pause", users.By("pause").LessThan(TimeSpan.FromMinutes(1)), u => u.Pause < TimeSpan.FromMinutes(1), u => u.Pause);
        await Is("four", users.By("four").Equal(false, Level.Gold, Level.Silver), u => u is { IsActive: false, Level: Level.Gold, Named: Level.Silver },
            u => u.Born);
        await Is("all cities", users.By("city"), _ => true, u => u.Address?.City);
        await Is("city", users.By("city").Equal("{x}|y"), u => u.Address?.City == "{x}|y", _ => 0);
        await Is("tag", users.By("tag").Equal("tag3").LessThan(10), u => u.Tags.Contains("tag3") && u.Balance < 10, u => u.Balance);
        await Is("no tag", users.By("tag").Equal(null), u => u.Tags.Length == 0, u => u.Balance);
        await Is("item", users.By("item").Equal("item2"), u => u.Lines.Any(line => line.Item == "item2"), _ => 0);
        Same("each item once", (await users.By("item").StartsWith("item").ToListAsync()).Count, _people.Values.Count(u => u.Lines.Length > 0));
        Same("verification of users", await users.VerifyAsync() is { IsConsistent: true } report ? report.Documents : -1, _people.Count);
    }

    // The old entries must refuse duplicates, and must go when their documents change. A writer that declares no index maintains them too.
    private async Task CheckChangesAsync()
    {
        var (users, plain, fresh) = (await OpenUsersAsync(), await _shop.OpenCollectionAsync<User>("users"), UserOf(5001));
        Same("same email", await FailureOf(() => users.PutAsync("new", fresh with { Email = "ZOË@example.ORG" }).AsTask()), $"email {IdOf(0)}");
        Same("same seat", await FailureOf(() => plain.PutAsync("new", fresh with { Team = "team 2", Seat = 10 }).AsTask()), $"seat {IdOf(42)}");
        Same("same alias", await FailureOf(() => users.UpdateAsync("u020", u => u with { Aliases = ["free", "b18"] }).AsTask()), $"alias {IdOf(18)}");
        await plain.UpdateAsync("u042", _ => _people["u042"] = UserOf(5002));
        await plain.DeleteAsync("u018");
        _people.Remove("u018");
        foreach (var (id, number) in new[] { ("heir 1", 42), ("heir 2", 18), ("heir 3", 35), ("heir 4", 1034), ("no email", 5009) })
        {
            await users.PutAsync(id, _people[id] = UserOf(number));
        }

        await QueryUsersAsync(users);
    }

    // The two documents with the same code lie on both sides of the stored position.
    private async Task CheckBuildAsync()
    {
        var readings = await _shop.OpenCollectionAsync<Reading>(
            "readings", indexes => indexes.Index("sensor", r => r.Sensor, r => r.Number).Unique("number", r => r.Number).Unique("code", r => r.Code));
        Same("end of the build", await FailureOf(() => readings.WaitForIndexesAsync().WaitAsync(TimeSpan.FromMinutes(3))), nameof(IndexNotReadyException));
        Same("states of readings", await StatesAsync(readings), "code Failed, number Ready, sensor Ready");
        await QueryAsync("sensors", readings.By("sensor"), Measured.OrderBy(r => r.Sensor, StringComparer.Ordinal).Select(r => $"r{r.Number:000}"));
        foreach (var i in new[] { 7, 297 })
        {
            Same($"same number {i}", await FailureOf(() => readings.PutAsync("new", new("x", i, "new")).AsTask()), $"number r{i:000}");
        }

        Same("verification of readings", (await readings.VerifyAsync()).IsConsistent, true);
    }

    private async Task CheckStatesAsync()
    {
        var products = await _shop.OpenCollectionAsync<Product>(
            "{catalog}/products", indexes => indexes.Unique("rebuilt", p => p.Code).Unique("failed", p => p.Name).Index("dropped", p => p.Price));
        Same("states of products", await StatesAsync(products), "color Ready, dropped Dropped, failed Failed, rebuilt Ready");
        Same("problems", (await products.GetIndexesAsync()).Single(index => index.Name == "failed").Problems.Length > 0, true);
        Same("failed index", await FailureOf(() => products.By("failed").CountAsync().AsTask()), nameof(IndexNotReadyException));
        await QueryAsync("rebuilt", products.By("rebuilt"), ["1", "2", "3"]);
        Same("same code", await FailureOf(() => products.PutAsync("4", new("B", "milk", 1)).AsTask()), "rebuilt 2");
        await products.UpdateAsync("2", p => p with { Name = "green tea" });
        await products.RebuildIndexAsync("failed");
        await products.WaitForIndexesAsync().WaitAsync(TimeSpan.FromMinutes(3));
        await QueryAsync("corrected", products.By("failed"), ["3", "2", "1"]);
        var newer = await _shop.OpenCollectionAsync<NewerProduct>("{catalog}/products", indexes => indexes.Index("color", p => p.Color));
        var found = await newer.By("color").Equal("color 2").FirstOrDefaultAsync();
        Same("member of a newer type", found?.Value, new NewerProduct("B", "green tea", 5, "color 2"));
    }

    private async Task CheckTenantsAsync()
    {
        foreach (var tenant in new[] { "acme", "globex" })
        {
            var invoices = await web.InKeyspace("tenants").Namespace(tenant).OpenCollectionAsync<Invoice>(
                "invoices", indexes => indexes.Unique("number", i => i.Number).Index("due", i => i.DueDate));
            await QueryAsync($"due at {tenant}", invoices.By("due").LessThan(new DateOnly(2027, 3, 1)), [tenant]);
            Same($"same number at {tenant}", await FailureOf(() => invoices.PutAsync("new", new(1001, default)).AsTask()), $"number {tenant}");
        }
    }

    private async Task CheckValuesAsync()
    {
        Same("cart", (await store.InKeyspace("typed").AsJson<Cart>().GetAsync("cart"))?.Value, Cart.Stored());
        var payments = await _shop.OpenCollectionAsync<Payment>("payments", indexes => indexes.Index("amount", p => p.Amount));
        Same("payments", (await payments.By("amount").Descending().ToListAsync()).Select(item => item.Value), Payment.All.Reverse());
    }

    private async Task CheckAdoptionAsync()
    {
        foreach (var name in new[] { "users", "readings", "{catalog}/products", "payments" })
        {
            await Until.TrueAsync($"{name} has only its schema and documents", async () =>
                (await _shop.CountAsync($"{name}/@")).Count == (await _shop.CountAsync($"{name}/@doc/")).Count + 1);
            Assert.StartsWith("""{"format":2,""", await _shop.GetTextAsync($"{name}/@schema"));
        }
    }

    private sealed record Address(string City);

    private sealed record Line(string Item, int Count);

    private sealed record User(
        string? Email, string Team, int Seat, DateTimeOffset Joined, decimal Balance, long Large, bool IsActive, Guid Key, TimeSpan Pause, DateOnly Born,
        Level Level, [property: JsonConverter(typeof(JsonStringEnumConverter))] Level Named, Address? Address, string[] Tags, string[] Aliases, Line[] Lines);

    private sealed record Reading(string Sensor, int Number, string Code);

    private sealed record Product(string Code, string Name, int Price);

    private sealed record NewerProduct(string Code, string Name, int Price, string Color);

    private sealed record Invoice(int Number, DateOnly DueDate);
}
