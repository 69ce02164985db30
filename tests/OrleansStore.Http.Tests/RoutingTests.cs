using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class RoutingTests
{
    // The 405 response names the route that the path has matched.
    [Fact]
    public async Task RawPath_SelectsTheRoute()
    {
        (string Path, string? Route)[] cases =
        [
            ("/v1/kv/a/../../status", "/v1/kv/{key}"),
            ("/v1/kv//", "/v1/kv/{key}"),
            ("/v1/kv/", "/v1/kv/{key}"),
            ("/v1/kv", "/v1/kv"),
            ("/v1/locks/a/../../status", "/v1/locks/{name}"),
            ("/v1/locks/", "/v1/locks/{name}"),
            ("/v1/locks//a//b/", "/v1/locks/{name}"),
            ("/v1/locks/keep-alive", "/v1/locks/{name}"),
            ("/v1/locks/a%2Fkeep-alive", "/v1/locks/{name}"),
            ("/v1/locks/a/Keep-Alive", "/v1/locks/{name}"),
            ("/v1/locks/a/keep-alive/", "/v1/locks/{name}"),
            ("/v1/locks/a/b/c/d/e/keep-alive", "/v1/locks/{name}/keep-alive"),
            ("/v1/locks", "/v1/locks"),
            ("/v1/leases/keep-alive", "/v1/leases/keep-alive"),
            ("/v1/leases/keep-alive/", "/v1/leases/{id}"),
            ("/v1/leases/keep-alive/keep-alive", "/v1/leases/{id}/keep-alive"),
            ("/v1/keyspaces", "/v1/keyspaces"),
            ("/v1/keyspaces/", "/v1/keyspaces/{name}"),
            ("/v1/keyspaces/default/locks/a/keep-alive", "/v1/locks/{name}/keep-alive"),
            ("/v1/keyspaces/default/status", "/v1/status"),
            ("http://localhost/v1/status", "/v1/status"),
            ("/v1/keyspaces/default/", null),
            ("/v1/keyspaces/default/topology", null),
            ("/v1/keyspaces/default/keyspaces/default", null),
            ("/v1/datacenters", null),
            ("/v1/Status", null),
            ("/v1/status/", null),
            ("/v1/./status", null),
            ("/v1//status", null),
        ];
        await using var host = await TestHost.StartAsync();
        using var raw = await host.ConnectAsync();
        foreach (var (path, route) in cases)
        {
            var reply = await raw.ExchangeAsync($"TRACE {path} HTTP/1.1");
            Assert.Equal((path, route is null ? 404 : 405), (path, reply.Status));
            Assert.Contains(route is null ? "no such path" : $"\"{route} supports only", reply.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task ApplicationEndpoint_KeepsItsRouteValues_AndCannotTakeAKey()
    {
        await using var host = await TestHost.StartAsync(use: app => app.MapGet("/own/{id}", (HttpRequest request, string id) => $"{request.Path} {id}"));
        using var raw = await host.ConnectAsync();
        Assert.Equal("/own/7 7", (await host.GetAsync("/own/7")).Text);
        (await raw.ExchangeAsync("GET /v1/kv/../../own/7 HTTP/1.1")).AssertProblem(404, "not-found");
    }

    [Fact]
    public async Task RequireAuthorization_AppliesToTheEndpoints()
    {
        StoreFacade? facade = null;
        await using var host = await TestHost.StartAsync(
            configure: builder => builder.Services.AddAuthorization().AddAuthentication().AddBearerToken(),
            use: app =>
            {
                var context = new FacadeContext(new MemoryStore(), new(), TimeProvider.System, NullLogger.Instance);
                facade = new StoreFacade(context, app.Services, all => all.RequireAuthorization(), CancellationToken.None);
                app.Use((http, next) =>
                {
                    http.User = new ClaimsPrincipal(new ClaimsIdentity(http.Request.Headers.ContainsKey("User") ? "test" : null));
                    return facade.HandleAsync(http, next);
                });
            });
        using (facade)
        {
            Assert.Equal(401, (await host.PutAsync("a", "1")).Status);
            Assert.Equal(401, (await host.GetAsync("/v1/status")).Status);
            Assert.Equal(201, (await host.PutAsync("a", "1", ("User", "alice"))).Status);
            Assert.Equal(200, (await host.GetAsync("/v1/status", ("User", "alice"))).Status);
        }
    }
}
