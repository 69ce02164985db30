namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Two versions of an application write at once, while documents expire and new indexes are built. A dictionary is the model.</summary>
/// <remarks>The seed chooses the operations. Each writer has ids of its own, so the model is exact, but all compete for the same few unique values.</remarks>
public sealed class ModelTests
{
    private const int Writers = 3;
    private const int Rounds = 24;

    [Theory, Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Indexes_EqualThoseOfTheModel(int seed)
    {
        await using var store = await LayerStore.StartAsync();
        var (random, view) = (new Random(seed), store.NewView());
        var model = new System.Collections.Concurrent.ConcurrentDictionary<string, (User User, bool Expires)>();
        var old = await view.OpenCollectionAsync<OldUser>("users", indexes => indexes.Unique("email", user => user.Email, ignoreCase: true));
        var current = await view.OpenCollectionAsync<User>("users");
        await Task.WhenAll(Enumerable.Range(0, 120).Select(i => PutAsync($"{i % Writers}-{i / Writers}", new User(null, $"t{i % 4}", i - 60), expires: false)));
        List<string> built = [];
        var refusals = 0;

        for (var round = 0; round < Rounds; round++)
        {
            if (round % 6 == 0)
            {
                built.Add($"{round}");
                current = await view.OpenCollectionAsync<User>("users", Declare);
            }

            await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteAsync(writer, new Random(random.Next()))));
            Assert.DoesNotContain(model.Values.GroupBy(each => each.User.Email?.ToUpperInvariant()), same => same.Key is not null && same.Count() > 1);
            if (random.Next(5) == 0)
            {
                await store.Server.AdvanceClockAsync(TimeSpan.FromHours(2));
                model.Where(each => each.Value.Expires).ToList().ForEach(each => model.TryRemove(each));
            }
        }

        await current.WaitForIndexesAsync();
        var users = model.OrderBy(each => each.Key, StringComparer.Ordinal).Select(each => (Id: each.Key, each.Value.User)).ToList();
        Assert.Equal(
            users.Select(each => Show(each.Id, each.User)), await current.ScanAsync().Select(item => Show(item.Key.GetText(), item.Value)).ToListAsync());
        Assert.Equal(Ids(users.OrderBy(each => each.User.Email?.ToLowerInvariant(), StringComparer.Ordinal)), await old.By("email").IdsAsync());
        foreach (var name in built)
        {
            var byTeam = users.OrderBy(each => each.User.Team, StringComparer.Ordinal).ThenBy(each => each.User.Score);
            Assert.Equal((Ids(byTeam), users.Count), (await current.By($"team{name}").IdsAsync(), await current.By($"team{name}").CountAsync()));
            Assert.Equal(Ids(users.Where(each => each.User.Tags?.Contains("g1") == true)), await current.By($"tag{name}").Equal("g1").IdsAsync());
            var some = users.Where(each => each.User is { Team: "t1" or "t3", Score: > 0, Email: null }).OrderBy(each => each.User.Score);
            Assert.Equal(Ids(some), await current.By($"team{name}").AnyOf("t3", "t1").GreaterThan(0).Where(user => user.Email, null).IdsAsync());
            Assert.Equal(users.Count, await current.By($"login{name}").CountAsync());
        }

        Assert.Empty((await current.VerifyAsync()).Problems);
        Assert.NotEqual(0, refusals);

        void Declare(IndexBuilder<User> indexes) => built.ForEach(name => indexes
            .Index($"team{name}", user => user.Team, user => user.Score).Index($"tag{name}", user => user.Tags).Unique($"login{name}", user => user.Email));

        async Task PutAsync(string id, User user, bool expires)
        {
            await current.PutAsync(id, user, timeToLive: expires ? TimeSpan.FromHours(1) : null);
            model[id] = (user, expires);
        }

        async Task WriteAsync(int writer, Random dice)
        {
            for (var step = 0; step < 6; step++)
            {
                var (id, email) = ($"{writer}-{dice.Next(45)}", dice.Next(4) == 0 ? null : $"{(dice.Next(2) == 0 ? 'm' : 'M')}{dice.Next(25)}");
                try
                {
                    await ChangeAsync(id, email, dice);
                }
                catch (UniqueIndexException)
                {
                    Interlocked.Increment(ref refusals);
                }
            }
        }

        async Task ChangeAsync(string id, string? email, Random dice)
        {
            switch (dice.Next(5))
            {
                case 0:
                    Assert.Equal(model.TryRemove(id, out _), await old.DeleteAsync(id));
                    break;
                case 1:
                    await old.PutAsync(id, new OldUser(email));
                    model[id] = (new User(email), false);
                    break;
                case 2:
                    Assert.Equal(model.TryGetValue(id, out var before), await old.UpdateAsync(id, _ => new OldUser(email)) is not null);
                    _ = before.User is null ? default : model[id] = (before.User with { Email = email }, before.Expires);
                    break;
                default:
                    await PutAsync(
                        id, new User(email, $"t{dice.Next(4)}", dice.Next(-9, 9), dice.GetItems(["g0", "g1", "g2"], dice.Next(3))), dice.Next(3) == 0);
                    break;
            }
        }

        static string Ids(IEnumerable<(string Id, User User)> users) => string.Join(' ', users.Select(each => each.Id));

        static string Show(string id, User user) => $"{id} {user.Email} {user.Team} {user.Score} {string.Join(',', user.Tags ?? [])}";
    }

    [Theory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(100)]
    [InlineData(110)]
    public async Task Indexes_EqualThoseOfTheModel_ForMoreSeeds(int first)
    {
        for (var seed = first; seed < first + 10; seed++)
        {
            await Indexes_EqualThoseOfTheModel(seed);
        }
    }

    private sealed record OldUser(string? Email);
}
