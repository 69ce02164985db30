using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class CorsTests
{
    private const string App = "https://app.example.com";
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    private static readonly (string, string) CrossSite = ("Sec-Fetch-Site", "cross-site");

    [Theory]
    [InlineData(App, App)]
    [InlineData("HTTPS://App.Example.com:443/", App)]
    [InlineData("*", "*")]
    public async Task AllowedOrigin_MayWrite_AndReadTheHeaders(string setting, string allowed)
    {
        await using var host = await StartAsync(setting);

        var preflight = await host.SendAsync(
            "OPTIONS", "/v1/kv/a", null, ("Origin", App), ("Access-Control-Request-Method", "PUT"), ("Access-Control-Request-Headers", "if-match"));
        var written = await host.PutAsync("a", "1", ("Origin", App), CrossSite);

        Assert.Equal((204, allowed), (preflight.Status, preflight.Header(AllowOrigin)));
        Assert.Equal(("PUT", "if-match"), (preflight.Header("Access-Control-Allow-Methods"), preflight.Header("Access-Control-Allow-Headers")));
        Assert.Equal((201, allowed), (written.Status, written.Header(AllowOrigin)));
        Assert.Superset(new HashSet<string> { "ETag", "OrleansStore-Request-Id" }, written.Header("Access-Control-Expose-Headers")!.Split(',').ToHashSet());
    }

    [Theory]
    [InlineData("/v1/kv/missing", 404)]
    [InlineData("/v1/watch?wait=1ms", 200)]
    [InlineData("/health/live", 200)]
    public async Task EveryAnswer_NamesTheAllowedOrigin(string path, int status)
    {
        await using var host = await StartAsync(App);
        var reply = await host.GetAsync(path, ("Origin", App));
        Assert.Equal((status, App), (reply.Status, reply.Header(AllowOrigin)));
        Assert.Equal("Origin", (await host.GetAsync(path)).Header("Vary"));
    }

    [Theory]
    [InlineData]
    [InlineData("https://other.example.com")]
    [InlineData("http://app.example.com", "https://app.example.com:8443")]
    public async Task OtherOrigin_MayNeitherReadNorWrite(params string[] origins)
    {
        await using var host = await StartAsync(origins);

        var preflight = await host.SendAsync("OPTIONS", "/v1/kv/a", null, ("Origin", App), ("Access-Control-Request-Method", "PUT"));

        Assert.Equal((405, null), (preflight.Status, preflight.Header(AllowOrigin)));
        Assert.Null((await host.GetAsync("/v1/kv/a", ("Origin", App))).Header(AllowOrigin));
        (await host.PutAsync("a", "1", ("Origin", App), CrossSite)).AssertProblem(403, "forbidden");
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("app.example.com")]
    [InlineData("ftp://app.example.com")]
    [InlineData("https://*.example.com")]
    [InlineData("https://app.example.com/path")]
    [InlineData("https://user@app.example.com")]
    public void Options_AreRefused_WhenAnOriginIsNotValid(string origin) =>
        Assert.Contains($"'{origin}'", Assert.Single(new HttpFacadeOptions { CorsOrigins = [App, origin] }.FindErrors()), StringComparison.Ordinal);

    [Theory]
    [InlineData("http://page.example", 403)]
    [InlineData("http://192.0.2.1:8080", 403)]
    [InlineData("null", 403)]
    [InlineData("http://192.0.2.1:5101", 201)]
    [InlineData(App, 201)]
    public async Task Write_IsJudgedByItsOrigin_IfTheBrowserSendsNoFetchMetadata(string origin, int status)
    {
        await using var host = await StartAsync(App);

        Assert.Equal(status, (await host.PutAsync("a", "1", ("Host", "192.0.2.1:5101"), ("Origin", origin))).Status);
    }

    [Theory]
    [InlineData("page.example:5101", 403)]
    [InlineData("localhost.page.example", 403)]
    [InlineData("127.0.0.1.page.example", 403)]
    [InlineData("notstore.example", 403)]
    [InlineData("internal", 403)]
    [InlineData("LOCALHOST.:5101", 404)]
    [InlineData("app.localhost", 404)]
    [InlineData("[::1]:5101", 404)]
    [InlineData("192.0.2.1", 404)]
    [InlineData("store.example:80", 404)]
    [InlineData("dc1.internal", 404)]
    public async Task OpenStore_ServesOnlyAddresses_AndKnownNames(string name, int status)
    {
        await using var host = await TestHost.StartAsync(options: new HttpFacadeOptions { AllowedHosts = ["store.example", "*.internal"] });

        Assert.Equal(status, (await host.GetAsync("/v1/kv/a", ("Host", name))).Status);
    }

    private static Task<TestHost> StartAsync(params string[] origins) => TestHost.StartAsync(options: new HttpFacadeOptions { CorsOrigins = origins });
}
