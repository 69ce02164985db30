using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Consul;
using Grpc.HealthCheck;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Consul.Tests.Support;
using static Grpc.Health.V1.HealthCheckResponse.Types;

namespace OrleansStore.Consul.Tests;

/// <summary>Every probe calls a server that its test has started.</summary>
[Trait("Category", "Slow")]
public sealed class CheckTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    private readonly HealthServiceImpl _health = new();

    [Fact]
    public async Task GrpcCheck_FollowsItsService_AndWarnsFirst()
    {
        var server = await ServeAsync(static endpoint => endpoint.Protocols = HttpProtocols.Http2);
        _health.SetStatus("shop.Orders", ServingStatus.Serving);
        await RegisterAsync("rpc", $""" "GRPC":"{server}/shop.Orders","Interval":"1s","FailuresBeforeWarning":1,"FailuresBeforeCritical":9999 """);
        await RegisterAsync("unknown", $""" "GRPC":"{server}/other","Interval":"1s" """);
        await AwaitAsync("rpc", HealthStatus.Passing, "Serving");
        await AwaitAsync("unknown", HealthStatus.Critical, "NotFound");

        _health.SetStatus("shop.Orders", ServingStatus.NotServing);

        await AwaitAsync("rpc", HealthStatus.Warning, "NotServing");
    }

    [Theory]
    [InlineData("HTTP", "https://", "Output: 127.0.0.1")]
    [InlineData("GRPC", "", "Serving")]
    [InlineData("TCP", "", "Success")]
    public async Task Probe_SendsItsServerName_AndVerifiesTheCertificate(string kind, string scheme, string output)
    {
        using var authority = new TestAuthority();
        var (chain, key) = authority.Issue("orders.test");
        using var certificate = X509Certificate2.CreateFromPem(chain, key);
        ConcurrentQueue<string?> names = [];
        var server = await ServeAsync(endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http1AndHttp2;
            endpoint.UseHttps(tls => (tls.HandshakeTimeout, tls.ServerCertificateSelector) = (TimeSpan.FromMinutes(1), (_, name) =>
            {
                names.Enqueue(name);
                return certificate;
            }));
        });
        _health.SetStatus("", ServingStatus.Serving);
        var check = $""" "{kind}":"{scheme}{server}","{kind}UseTLS":true,"TLSServerName":"orders.test","Interval":"1s" """;

        await RegisterAsync($"trusting-{kind}", check + ""","TLSSkipVerify":true""");
        await RegisterAsync($"strict-{kind}", check);

        await AwaitAsync($"trusting-{kind}", HealthStatus.Passing, output);
        await AwaitAsync($"strict-{kind}", HealthStatus.Critical, "certificate");
        Assert.Equal(["orders.test"], names.Distinct());
    }

    // Consul pull request 7384: an alias of a missing instance passed.
    [Fact]
    public async Task Alias_FollowsAnInstanceOfAnotherNode()
    {
        await RegisterAsync("follower", """ "AliasNode":"DB","AliasService":"sql" """);
        foreach (var status in new[] { HealthStatus.Passing, HealthStatus.Critical, HealthStatus.Warning })
        {
            var check = new AgentCheck { CheckID = "up", ServiceID = "sql", Status = status };
            await store.Client.Catalog.Register(new() { Node = "db", Address = "127.0.0.1", Service = new() { Service = "sql" }, Check = check });
            await AwaitAsync("follower", status, status.Status);
        }

        await store.Client.Catalog.Deregister(new() { Node = "db", ServiceID = "sql" });

        await AwaitAsync("follower", HealthStatus.Critical, "not registered");
    }

    private async Task<string> ServeAsync(Action<ListenOptions> configure)
    {
        var server = await store.Datacenters[0].ServeAsync(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, configure),
            static app =>
            {
                app.MapGrpcService<HealthServiceImpl>();
                app.MapGet("/", static http => http.Response.WriteAsync(http.Request.Host.Host));
            },
            services => services.AddSingleton(_health).AddGrpc());
        return new Uri(server.Urls.First()).Authority;
    }

    private async Task RegisterAsync(string name, string check) =>
        Assert.Equal((200, ""), await store.SendAsync("PUT", "agent/service/register", $$"""{"Check":{ {{check}},"Timeout":"1m"},"Name":"{{name}}"}"""));

    private async Task AwaitAsync(string name, HealthStatus status, string output)
    {
        HealthCheck[] seen = [];
        var failure = await Record.ExceptionAsync(() => Until.TrueAsync($"{name} is {status.Status} with '{output}'", async () =>
            (seen = (await store.Client.Health.Checks(name)).Response) is [var check]
            && check.Status.Equals(status) && check.Output.Contains(output, StringComparison.Ordinal)));
        Assert.True(failure is null, $"{failure?.Message} The last output was: {string.Join(", ", seen.Select(static check => check.Output))}");
    }
}
