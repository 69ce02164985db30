using OrleansStore.Http.Tests.Access;

namespace OrleansStore.Http.Tests.Services;

[Trait("Category", "Integration")]
public sealed class ServiceAccessTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task Rule_CoversOneService_InListsAndWhileAQueryWaits()
    {
        var user = await store.CreateUserAsync("""{"rules":[{"keyspace":"consul","prefix":"_services/cart/","rights":["write"]}]}""");
        await store.AdministerAsync("PUT", "/v1/services/carts/1", """{"port":80,"ttl":"1h"}""");

        Assert.Equal(204, (await store.Host.SendAsync("PUT", "/v1/services/Cart/x.1", """{"port":80}""", user.Header)).Status);
        Assert.Equal(403, (await store.Host.SendAsync("POST", "/v1/services/carts/1/heartbeat", null, user.Header)).Status);
        Assert.Equal("Cart", Assert.Single((await store.Host.GetAsync("/v1/services", user.Header)).Json["services"]!.AsArray())!["name"]!.ToString());

        // The lease of a TTL check is not the user's to end.
        var lease = (await store.AdministerAsync("GET", "/v1/keyspaces/consul/leases")).Json["items"]![0]!["lease"];
        Assert.Equal(403, (await store.Host.SendAsync("DELETE", $"/v1/keyspaces/consul/leases/{lease}", null, user.Header)).Status);

        var index = (await store.Host.GetAsync("/v1/services/cart", user.Header)).Member("index");
        var waiting = store.Host.GetAsync($"/v1/services/cart?index={index}&wait=50s", user.Header);
        await store.RevokeAsync(user);
        Assert.Equal(401, (await waiting).Status);
    }
}
