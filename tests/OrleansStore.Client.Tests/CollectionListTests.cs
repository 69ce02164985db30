using OrleansStore.Client.Pipeline;
using OrleansStore.Testing;

namespace OrleansStore.Client.Tests;

[Trait("Category", "Quick")]
public sealed class CollectionListTests
{
    [Fact]
    public async Task Namespace_ListsOnlyItsOwnCollections_WithoutItsPrefix()
    {
        await using var server = await TestStore.StartAsync();
        using var store = new HttpStore(new StoreClientOptions { Endpoints = [server.Address], Timeout = TimeSpan.FromMinutes(1) });
        var (own, other) = (((IForwardingStore)store.Namespace("a")).Transport, ((IForwardingStore)store.Namespace("b")).Transport);
        foreach (var (view, name) in new[] { (own, "x"), (own, "y/z"), (other, "w") })
        {
            Assert.Equal(name, (await view.ExecuteAsync(new Request.Collection(name, new() { Creates = true }), default)).Name);
        }

        var (names, start) = (new List<string>(), (string?)null);
        do
        {
            (var page, start) = await own.ExecuteAsync(new Request.ListCollections("", start, Limit: 1), default);
            names.AddRange(page.Select(status => status.Name));
        }
        while (start is not null);

        Assert.Equal(["x", "y/z"], names);
    }
}
