using System.Text.Json;

namespace OrleansStore.Client.Tests.Typed;

[Trait("Category", "Integration")]
public sealed class ClientJsonOptionsTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    [Fact]
    public async Task OptionsOfTheClient_ApplyInEveryView_UnlessACallHasItsOwn()
    {
        var json = new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };
        using var client = new HttpStore(new StoreClientOptions { Endpoints = [.. real.Addresses], Timeout = TimeSpan.FromMinutes(1), JsonOptions = json });
        var (store, value) = (client.InKeyspace("default").Namespace("json").StartSession(), new Person("ada"));

        await store.AsJson<Person>().UpdateAsync("a", _ => value);
        await store.Transact().PutJson("b", value).PutJson("own", value, JsonSerializerOptions.Web).CommitAsync().ThrowIfNotApplied();
        await store.TransactAsync(async tx =>
        {
            Assert.False(await tx.AsJson<Person>().ExistsAsync("c"));
            tx.PutJson("c", value);
            Assert.Equal(await tx.GetTextAsync("a"), await tx.GetTextAsync("c"));
        });

        var stored = await store.ScanAsync("").Select(item => item.GetText()).ToListAsync();
        Assert.Equal([.. Enumerable.Repeat("""{"first_name":"ada"}""", 3), """{"firstName":"ada"}"""], stored);
        await using var cache = await NearCache.OpenAsync(store);
        Assert.Equal(value, (await cache.AsJson<Person>().GetAsync("a"))?.Value);
    }

    private sealed record Person(string FirstName);
}
