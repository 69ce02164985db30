using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class LoginTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    private static readonly (string, string) Console = ("OrleansStore-Console", "1");

    private TestHost Host => store.Host;

    [Theory]
    [InlineData("Host", "localhost:5101", false)]
    [InlineData("Host", "[::1]:5101", false)]
    [InlineData("Host", "store.example.com", true)]
    [InlineData("Origin", "https://store.example.com", true)]
    public async Task Cookie_IsHiddenFromScripts_AndSecureBeyondLoopback(string name, string value, bool isSecure)
    {
        var reply = await Host.SendAsync("POST", "/v1/login", null, store.Root, (name, value), ("Sec-Fetch-Site", "same-origin"));

        var attributes = reply.Header("Set-Cookie")!.Split("; ")[1..];
        Assert.Equal(["max-age=28800", "path=/", .. isSecure ? ["secure"] : Array.Empty<string>(), "samesite=strict", "httponly"], attributes);
        Assert.Equal((201, "no-store"), (reply.Status, reply.Header("Cache-Control")));
        Assert.DoesNotContain("ost_", reply.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cookie_Reads_ButChangesOnlyWithTheHeader_AndEndsAtLogout()
    {
        var user = await store.CreateUserAsync();
        var cookie = await LoginAsync(user.Header);

        (await Host.PutAsync("login", "1", cookie)).AssertProblem(401, "unauthenticated");
        (await Host.GetAsync("/v1/kv/login", cookie)).AssertProblem(404, "not-found");
        Assert.Equal(201, (await Host.PutAsync("login", "1", cookie, Console, ("Sec-Fetch-Site", "same-origin"))).Status);
        (await Host.SendAsync("POST", "/v1/login", null, cookie, Console)).AssertProblem(403, "forbidden");
        var logout = await Host.SendAsync("DELETE", "/v1/login", null, cookie, Console);

        Assert.Equal(204, logout.Status);
        Assert.StartsWith("OrleansStore-Login=; expires=Thu, 01 Jan 1970", logout.Header("Set-Cookie"), StringComparison.Ordinal);
        (await Host.GetAsync("/v1/kv/login", cookie)).AssertProblem(401, "unauthenticated");
        Assert.Equal(200, (await Host.GetAsync("/v1/kv/login", cookie, user.Header)).Status);
    }

    [Fact]
    public async Task Cookie_EndsWithItsParent_AndIsNoFallbackForABadToken()
    {
        var user = await store.CreateUserAsync();
        var cookie = await LoginAsync(user.Header);

        Assert.Equal(user.Name, (await Host.GetAsync("/v1/access/whoami", cookie, ("Authorization", "Basic YTpi"))).Member("user"));
        Assert.Equal(401, (await Host.GetAsync("/v1/access/whoami", cookie, AccessFixture.Bearer("wrong"))).Status);
        Assert.Equal(401, (await Host.GetAsync("/v1/access/whoami", cookie, ("Authorization", "Bearer"))).Status);
        Assert.Equal(401, (await Host.GetAsync("/v1/access/whoami", ("Cookie", $"OrleansStore-Login={user.Token}"))).Status);
        await store.RevokeAsync(user);
        Assert.Equal(401, (await Host.GetAsync("/v1/access/whoami", cookie)).Status);
    }

    // Consul's CVE-2020-25864: a stored page ran in the origin of its API.
    [Theory]
    [InlineData("text/html")]
    [InlineData("image/svg+xml")]
    [InlineData("text/plain, text/html")]
    public async Task StoredPage_RunsInASandbox_WhoseRequestsCannotUseTheCookie(string contentType)
    {
        var cookie = await LoginAsync(store.Root);
        await Host.PutAsync("page", "<script>fetch('/v1/access/users')</script>", store.Root, ("Content-Type", contentType));

        var page = await Host.GetAsync("/v1/kv/page", cookie, ("Sec-Fetch-Site", "none"));

        Assert.Equal((200, "sandbox", "nosniff"), (page.Status, page.Header("Content-Security-Policy"), page.Header("X-Content-Type-Options")));
        Assert.Equal("no-cache, private", page.Header("Cache-Control"));
        foreach (var site in (string[])["cross-site", "same-site"])
        {
            Assert.Equal(401, (await Host.GetAsync("/v1/access/users", cookie, ("Sec-Fetch-Site", site))).Status);
            Assert.Equal(401, (await Host.PutAsync("page", "", cookie, Console, ("Sec-Fetch-Site", site))).Status);
        }
    }

    private async Task<(string, string)> LoginAsync((string, string) credential) =>
        ("Cookie", "other=1; " + (await Host.SendAsync("POST", "/v1/login", null, credential)).Header("Set-Cookie")!.Split(';')[0]);
}
