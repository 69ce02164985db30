using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class TokenTests(AccessFixture store) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task Refusal_HasAChallenge_AndIsAuditedWithTheAddress_ButNotTheToken()
    {
        var token = AccessTokens.Create();

        var none = (await store.Host.GetAsync("/v1/kv/a")).AssertProblem(401, "unauthenticated");
        var wrong = (await store.Host.GetAsync("/v1/kv/a", AccessFixture.Bearer(token))).AssertProblem(401, "unauthenticated");

        Assert.Equal("Bearer realm=\"OrleansStore\"", none.Header("WWW-Authenticate"));
        Assert.Equal("Bearer realm=\"OrleansStore\", error=\"invalid_token\"", wrong.Header("WWW-Authenticate"));
        var audited = await store.AwaitAuditAsync("unknown or was revoked");
        Assert.Contains("127.0.0.1", audited, StringComparison.Ordinal);
        Assert.DoesNotContain(token[4..], wrong.Text + audited, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Authorization: bearer  {0}", 200)]
    [InlineData("Authorization: {0}", 401)]
    [InlineData("Authorization: Basic {0}", 401)]
    [InlineData("Authorization: Bearer", 401)]
    [InlineData("Authorization: Bearer {0} {0}", 401)]
    [InlineData("Authorization: Bearer {0}\nAuthorization: Bearer {0}", 401)]
    public async Task Header_IsParsedStrictly(string header, int status)
    {
        using var raw = await store.Host.ConnectAsync();

        var reply = await raw.ExchangeAsync($"GET /v1/access/whoami HTTP/1.1\n{header.Replace("{0}", store.Root.Value[7..], StringComparison.Ordinal)}");

        Assert.Equal(status, reply.Status);
    }

    [Fact]
    public async Task TokenInTheUrl_IsNotAccepted() =>
        (await store.Host.GetAsync($"/v1/watch?access_token={store.Root.Value[7..]}")).AssertProblem(401, "unauthenticated");

    [Theory]
    [InlineData("/v1/kv/a", "Expect: 100-continue")]
    [InlineData("/v1/kv/a", "Accept: */*")]
    [InlineData("/v1/access/roles/a", "Expect: 100-continue")]
    public async Task Refusal_DoesNotWaitForTheBody(string path, string header)
    {
        using var raw = await store.Host.ConnectAsync();

        (await raw.ExchangeAsync($"PUT {path} HTTP/1.1\nContent-Length: 1000\n{header}")).AssertProblem(401, "unauthenticated");
    }

    [Fact]
    public async Task Readiness_HasOnlyCodes_WithoutTheRightToMonitor()
    {
        using var facade = new StoreFacade(new FacadeContext(store.Store, new(), TimeProvider.System, NullLogger.Instance), new(canceled: true));
        await using var host = await TestHost.StartAsync(use: app => app.Use(facade.HandleAsync));

        var open = (await host.GetAsync("/health/ready")).AssertProblem(503, "unavailable");
        var monitored = await host.GetAsync("/health/ready", store.Root);

        Assert.Equal(("stopping", "stopping"), (open.Member("detail"), (string?)open.Json["reasons"]![0]!["detail"]));
        Assert.Equal("The process is stopping.", monitored.Member("detail"));
    }

    [Theory]
    [InlineData("application/x-ndjson", "\"event\":\"failed\",\"code\":\"unauthenticated\"")]
    [InlineData("text/event-stream", "event: failed\ndata: {\"code\":\"unauthenticated\"")]
    public async Task Stream_EndsWithAnEvent_WhenItsTokenIsRevoked(string format, string last)
    {
        var user = await store.CreateUserAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/watch?prefix=revoked/") { Headers = { { "Accept", format } } };
        request.Headers.Add(user.Header.Name, user.Header.Value);
        using var response = await store.Host.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        await store.RevokeAsync(user);
        await store.AdministerAsync("PUT", "/v1/kv/revoked/a", "1");

        var events = await response.Content.ReadAsStringAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Contains(last, events, StringComparison.Ordinal);
        Assert.DoesNotContain("revoked/a", events, StringComparison.Ordinal);
    }

    [Fact]
    public async Task LongPoll_Gets403_WhenItsRuleIsRevoked()
    {
        var user = await store.CreateUserAsync("""{"rules":[{"prefix":"polled/","rights":["read"]},{"prefix":"kept/","rights":["read"]}]}""");
        var poll = store.Host.GetAsync("/v1/watch?prefix=polled/&wait=50s", user.Header);

        await store.AdministerAsync("POST", $"/v1/access/roles/{user.Name}/revoke", """{"rules":[{"prefix":"polled/","rights":["read"]}]}""");

        (await poll).AssertProblem(403, "forbidden");
    }

    [Fact]
    public async Task PageOfAnAllowedOrigin_MaySendAToken_ButNoCookie()
    {
        await using var host = await TestHost.StartAsync(store.Store, new() { CorsOrigins = ["https://app.example.com"] });
        var origin = ("Origin", "https://app.example.com");

        var preflight = await host.SendAsync(
            "OPTIONS", "/v1/kv/a", null, origin, ("Access-Control-Request-Method", "GET"), ("Access-Control-Request-Headers", "authorization"));
        var refused = await host.GetAsync("/v1/kv/a", origin);

        Assert.Equal((204, "authorization"), (preflight.Status, preflight.Header("Access-Control-Allow-Headers")));
        Assert.Null(preflight.Header("Access-Control-Allow-Credentials"));
        Assert.Equal((401, origin.Item2), (refused.Status, refused.Header("Access-Control-Allow-Origin")));
    }

    [Fact]
    public async Task ModeOff_ServesForeignCredentials_ButProtectsTheAdministration()
    {
        using var open = new AccessFixture { Mode = AccessMode.Off, Names = ["open"] };
        await open.InitializeAsync();
        try
        {
            await using var host = await TestHost.StartAsync(open.Store, new() { MaxAuthenticationFailures = 1 }, use: app => app.Use((http, next) =>
            {
                http.User = new ClaimsPrincipal(new ClaimsIdentity(http.Request.Headers.Authorization == "Bearer own" ? "application" : null));
                return next(http);
            }));
            Assert.Equal(201, (await host.PutAsync("a", "1", AccessFixture.Bearer("own"))).Status);
            (await host.SendAsync("PUT", "/v1/access/users/a?unknown", "{", AccessFixture.Bearer("own"))).AssertProblem(401, "unauthenticated");
            Assert.DoesNotContain("authentication_failures_total{", (await host.GetAsync("/metrics")).Text, StringComparison.Ordinal);
            foreach (var header in (string[])["Basic YTpi", "Bearer a.b.c", $"Bearer {AccessTokens.Create()}", "Basic YTpi"])
            {
                var reply = await host.GetAsync("/v1/kv/a", ("Authorization", header));
                Assert.Equal((200, "no-cache, private"), (reply.Status, reply.Header("Cache-Control")));
            }

            Assert.Equal("no-cache", (await host.GetAsync("/v1/kv/a")).Header("Cache-Control"));
        }
        finally
        {
            await open.DisposeAsync();
        }
    }
}
