using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class AccessRouteTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    private static readonly (string, string) CreateOnly = ("If-None-Match", "*");

    [Fact]
    public async Task Role_IsCreated_Extended_Reduced_AndDeleted()
    {
        const string path = "/v1/access/roles/app";
        Assert.Equal(201, (await SendAsync("PUT", path, """{"rules":[{"prefix":"ä%20/","rights":["read"]}]}""", CreateOnly)).Status);
        (await SendAsync("PUT", path, "{}", CreateOnly)).AssertProblem(412, "precondition-failed");
        await SendAsync("POST", $"{path}/grant", """{"rights":["monitor"],"rules":[{"keyspace":"*","prefixBase64":"/w==","rights":["write","lock"]}]}""");
        await SendAsync("POST", $"{path}/revoke", """{"rules":[{"keyspace":"*","prefixBase64":"/w==","rights":["write"]}]}""");

        var role = (await SendAsync("GET", path)).Json;

        Assert.Equal("""["monitor"]""", role["rights"]!.ToJsonString());
        Assert.Equal(("default", "ä%20/"), ((string?)role["rules"]![0]!["keyspace"], (string?)role["rules"]![0]!["prefix"]));
        Assert.Equal("""{"rights":["lock"],"keyspace":"*","prefixBase64":"/w=="}""", role["rules"]![1]!.ToJsonString());
        Assert.Contains((await SendAsync("GET", "/v1/access/roles")).Json["roles"]!.AsArray(), static each => (string?)each!["name"] == "app");
        Assert.Equal(204, (await SendAsync("DELETE", path)).Status);
        (await SendAsync("GET", path)).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task User_GetsAndLosesRoles_AndItsTokenEndsWithIt()
    {
        const string path = "/v1/access/users/bob%40example.com";
        Assert.Equal(201, (await SendAsync("PUT", path, null, CreateOnly)).Status);
        var created = await SendAsync("POST", "/v1/access/credentials", """{"user":"bob@example.com","ttl":"1h","description":"laptop"}""");
        var token = AccessFixture.Bearer(created.Member("token")!);

        await SendAsync("POST", $"{path}/grant", """{"roles":["admin","empty"]}""");
        var asAdministrator = await store.Host.GetAsync("/v1/access/credentials?user=bob%40example.com", token);
        await SendAsync("POST", $"{path}/revoke", """{"roles":["admin"]}""");
        var caller = await store.Host.GetAsync("/v1/access/whoami", token);

        Assert.Equal((201, "no-store"), (created.Status, created.Header("Cache-Control")));
        Assert.Equal("laptop", (string?)Assert.Single(asAdministrator.Json["credentials"]!.AsArray())!["description"]);
        var shown = await store.AdministerAsync("GET", created.Header("Location")!);
        Assert.DoesNotContain("ost_", asAdministrator.Text + caller.Text + shown.Text, StringComparison.Ordinal);
        Assert.Equal(("bob@example.com", "on", """["empty"]"""), (caller.Member("user"), caller.Member("mode"), caller.Json["roles"]!.ToJsonString()));
        Assert.Equal(204, (await SendAsync("DELETE", path)).Status);
        (await store.Host.GetAsync("/v1/access/whoami", token)).AssertProblem(401, "unauthenticated");
    }

    [Theory]
    [InlineData("users")]
    [InlineData("roles")]
    public async Task EmptyBody_RemovesNoRights(string collection)
    {
        var path = $"/v1/access/{collection}/{(await store.CreateUserAsync()).Name}";
        var before = (await store.AdministerAsync("GET", path)).Text;

        (await SendAsync("PUT", path, null)).AssertProblem(400, "bad-request");

        Assert.Equal(before, (await store.AdministerAsync("GET", path)).Text);
        Assert.NotEqual(before, (await store.AdministerAsync("PUT", path, "{}")).Text);
    }

    [Theory]
    [InlineData("POST", "/v1/access/users/anonymous/revoke", null, "at least one role")]
    [InlineData("POST", "/v1/access/roles/empty/revoke", "{}", "at least one right")]
    [InlineData("PUT", "/v1/access/users/a", """{"role":["admin"]}""", "'role' is unknown")]
    [InlineData("PUT", "/v1/access/users/a%0Ab", null, "The name of a user")]
    [InlineData("PUT", "/v1/access/roles/a%2Fb", null, "The name of a role")]
    [InlineData("PUT", "/v1/access/roles/a", """{"rules":[{"prefix":"a","rights":[]}]}""", "at least one of the rights")]
    [InlineData("POST", "/v1/access/credentials", """{"user":"a","kind":"password"}""", "token, openid, certificate or s3")]
    [InlineData("POST", "/v1/access/credentials", """{"user":"a","ttl":"0s"}""", "time to live")]
    [InlineData("GET", "/v1/access/credentials?user=", null, "The name of a user")]
    public async Task BadInput_IsExplained(string method, string path, string? body, string reason) =>
        Assert.Contains(reason, (await SendAsync(method, path, body)).AssertProblem(400, "bad-request").Member("detail"), StringComparison.Ordinal);

    [Theory]
    [InlineData("If-Match", "*")]
    [InlineData("If-None-Match", "\"1\"")]
    public async Task OtherConditions_AreRefused(string name, string value)
    {
        (await SendAsync("PUT", "/v1/access/users/conditional", null, (name, value))).AssertProblem(400, "bad-request");
        (await SendAsync("GET", "/v1/access/users/conditional")).AssertProblem(404, "not-found");
    }

    private Task<TestReply> SendAsync(string method, string path, string? body = null, params (string, string)[] headers) =>
        store.Host.SendAsync(method, path, body, [store.Root, .. headers]);
}
