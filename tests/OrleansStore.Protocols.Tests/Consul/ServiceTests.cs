using System.Net;
using System.Text.Json.Nodes;
using Consul;
using OrleansStore.Consul.Tests.Support;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class ServiceTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    private IAgentEndpoint Agent => store.Client.Agent;

    // Adapters for Eureka and Nacos served only one of the two forms, in which Node is once a text and once an object.
    [Fact]
    public async Task Instance_AppearsInAgentCatalogAndHealth()
    {
        await Agent.ServiceDeregister("orders-1");
        await Agent.ServiceRegister(new()
        {
            ID = "orders-1",
            Name = "orders",
            Port = 80,
            Tags = ["blue"],
            Meta = new Dictionary<string, string> { ["Release_Name"] = "2" },
            Check = new() { TTL = TimeSpan.FromHours(1), DeregisterCriticalServiceAfter = TimeSpan.FromSeconds(5) },
        });
        Assert.Empty((await store.Client.Health.Service("orders", null, passingOnly: true)).Response);
        await Agent.PassTTL("service:orders-1", "well");

        var healthy = Assert.Single((await store.Client.Health.Service("orders", "blue", passingOnly: true)).Response);
        var listed = Assert.Single((await store.Client.Catalog.Service("orders")).Response);
        Assert.Equal(("127.0.0.1", 80, "well"), (healthy.Node.Address, healthy.Service.Port, Assert.Single(healthy.Checks).Output));
        Assert.Equal((healthy.Node.Name, "2"), (listed.Node, listed.ServiceMeta["Release_Name"]));
        Assert.Equal(await Agent.GetNodeName(), listed.Node);
        Assert.Equal(["blue"], (await store.Client.Catalog.Services()).Response["orders"]);
        Assert.Equal("orders", (await Agent.Services()).Response["orders-1"].Service);
        Assert.Equal(HealthStatus.Passing, (await Agent.Checks()).Response["service:orders-1"].Status);
        Assert.Contains((await store.Client.Health.State(HealthStatus.Any)).Response, static check => check.ServiceName == "orders");
        Assert.Empty((await store.Client.Health.Service("orders", "green")).Response);
    }

    [Fact]
    public async Task CatalogRegistration_IsSelectedByNodeMetadata()
    {
        await store.SendAsync("PUT", "catalog/register", """{"Node":"db","Address":"127.0.0.9","NodeMeta":{"rack":"a:1"},"Service":{"Service":"sql"}}""");

        Assert.Equal((200, """{"sql":[]}"""), await store.SendAsync("GET", "catalog/services?node-meta=rack:a:1&dc=one"));
        Assert.Equal((200, "[]"), await store.SendAsync("GET", "catalog/service/sql?node-meta=rack:b"));
        Assert.Equal("sql", Assert.Single((await store.Client.Catalog.Node("db")).Response.Services).Key);
        await store.Client.Catalog.Deregister(new() { Node = "db" });
        Assert.Equal((200, "null"), await store.SendAsync("GET", "catalog/node/db"));
    }

    [Theory]
    [InlineData("agent/services", "Service")]
    [InlineData("agent/checks", "ServiceName")]
    [InlineData("catalog/nodes", "Node")]
    [InlineData("catalog/services", "ServiceName")]
    [InlineData("catalog/service/sieved", "ServiceID")]
    [InlineData("catalog/node/ip-127-0-0-1", "ID")]
    [InlineData("catalog/node-services/ip-127-0-0-1", "ID")]
    [InlineData("health/service/sieved", "Checks.ServiceID")]
    [InlineData("health/checks/sieved", "ServiceID")]
    [InlineData("health/node/ip-127-0-0-1", "ServiceID")]
    [InlineData("health/state/critical", "ServiceID")]
    public async Task Filter_SelectsResults(string path, string selector)
    {
        await Agent.ServiceRegister(new() { Name = "sieved", Check = new() { TTL = TimeSpan.FromHours(1) } });
        await store.Client.Catalog.Register(new() { Node = "sieved", Address = "127.0.0.9" });

        Assert.Contains("sieved", await store.Http.GetStringAsync($"{path}?filter={selector}+==+sieved"), StringComparison.Ordinal);
        Assert.DoesNotContain("sieved", await store.Http.GetStringAsync($"{path}?filter=not+{selector}+==+sieved"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task SkipNodeUpdate_NeedsNoAddress_IfTheNodeExists()
    {
        const string Registration = """{"Node":"kept","SkipNodeUpdate":true,"Service":{"Service":"added"}}""";
        Assert.Equal((400, "Must provide address"), await store.SendAsync("PUT", "catalog/register", Registration));
        await store.SendAsync("PUT", "catalog/register", """{"Node":"kept","Address":"127.0.0.8"}""");

        Assert.Equal((200, "true"), await store.SendAsync("PUT", "catalog/register", Registration));

        Assert.Equal("127.0.0.8", Assert.Single((await store.Client.Catalog.Service("added")).Response).Address);
    }

    [Fact]
    public async Task TwoMachines_MayUseTheSameServiceId()
    {
        var other = await store.ServeMachineAsync("127.0.0.2");
        using var body = new StringContent("""{"Name":"twins"}""");

        await Agent.ServiceRegister(new() { Name = "twins" });
        (await store.Http.PutAsync($"{other}/v1/agent/service/register?token={store.RootToken}", body)).EnsureSuccessStatusCode();
        Assert.Equal(2, (await store.Client.Catalog.Service("twins")).Response.Length);
        await Agent.ServiceDeregister("twins");

        Assert.Equal("127.0.0.2", Assert.Single((await store.Client.Catalog.Service("twins")).Response).Address);
    }

    [Fact]
    public async Task FailedCheck_EndsItsSession_InTheSameWrite()
    {
        await Agent.CheckRegister(new() { Name = "alive", TTL = TimeSpan.FromHours(1), Status = HealthStatus.Passing });
        var session = (await store.Client.Session.Create(new SessionEntry { Checks = ["serfHealth", "alive"], Behavior = SessionBehavior.Delete })).Response;
        await store.Client.KV.Acquire(new("tied/a") { Session = session });

        await Agent.FailTTL("alive", "broken");

        Assert.Null((await store.Client.Session.Info(session)).Response);
        Assert.Null((await store.Client.KV.Get("tied/a")).Response);
        await Agent.CheckDeregister("alive");
    }

    [Fact]
    public async Task Maintenance_ShowsInTheStatusOfTheAgentsHealth()
    {
        await Agent.ServiceRegister(new() { Name = "paused" });
        Assert.Equal((200, "passing"), await store.SendAsync("GET", "agent/health/service/name/paused?format=text"));

        await Agent.EnableServiceMaintenance("paused", "upgrade");

        Assert.Equal((503, "critical"), await store.SendAsync("GET", "agent/health/service/id/paused?format=text"));
    }

    [Fact]
    public async Task Deregistration_FromAnotherAddress_FailsAndNamesTheNode()
    {
        var other = await store.ServeMachineAsync("127.0.0.2");
        using var body = new StringContent("""{"Name":"remote","Check":{"TTL":"1h"}}""");
        (await store.Http.PutAsync($"{other}/v1/agent/service/register?token={store.RootToken}", body)).EnsureSuccessStatusCode();

        foreach (var path in (string[])["agent/service/deregister/remote", "agent/check/deregister/service:remote"])
        {
            var (status, text) = await store.SendAsync("PUT", path);
            Assert.Equal(404, status);
            Assert.Contains("the node ip-127-0-0-2 has it", text, StringComparison.Ordinal);
        }

        Assert.Single(Assert.Single((await store.Client.Health.Service("remote")).Response).Checks);
    }

    [Theory]
    [InlineData("gone1", "", "deregister", "", true)]
    [InlineData("gone2", ""","Checks":[]""", "deregister", "", true)]
    [InlineData("gone3", "", "deregister", ""","CheckID":"serfHealth" """, true)]
    [InlineData("gone4", "", "register", ""","SkipNodeUpdate":true,"Check":{"CheckID":"serfHealth","Status":"critical"}""", true)]
    [InlineData("gone5", ""","Checks":[]""", "deregister", ""","CheckID":"serfHealth" """, false)]
    public async Task Session_EndsWithItsNode_OrWithTheCheckOfItsAgent(string node, string settings, string action, string change, bool ends)
    {
        await store.SendAsync("PUT", "catalog/register", $$"""{"Node":"{{node}}","Check":{"CheckID":"serfHealth","Status":"passing"},"Address":"::1"}""");
        var session = (string)JsonNode.Parse((await store.SendAsync("PUT", "session/create", $$"""{"Node":"{{node}}"{{settings}} }""")).Body)!["ID"]!;
        var bystander = (await store.Client.Session.Create()).Response;
        Assert.True((await store.Client.KV.Acquire(new(node) { Session = session })).Response);
        var token = await store.CreateUserAsync(node, "_nodes/");

        Assert.Equal((200, "true"), await store.SendAsync("PUT", $"catalog/{action}?token={token}", $$"""{"Node":"{{node.ToUpperInvariant()}}"{{change}} }"""));

        Assert.Equal(ends ? null : session, (await store.Client.KV.Get(node)).Response.Session);
        Assert.NotNull((await store.Client.Session.Info(bystander)).Response);
    }

    [Fact]
    public async Task Sessions_OfAMachineThatRegisteredNothing_EndWithItsDeregistration()
    {
        var other = await store.ServeMachineAsync("127.0.0.2");
        await store.Client.Catalog.Deregister(new() { Node = "ip-127-0-0-2" });
        await Parallel.ForAsync(0, 501, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, token) =>
            (await store.Http.PutAsync($"{other}/v1/session/create?token={store.RootToken}", null, token)).EnsureSuccessStatusCode());
        var stranger = await store.CreateUserAsync("stranger", "stranger/");

        Assert.Equal(403, (await store.SendAsync("PUT", $"catalog/deregister?token={stranger}", """{"Node":"ip-127-0-0-2"}""")).Status);
        Assert.Equal(501, (await store.Client.Session.Node("ip-127-0-0-2")).Response.Length);
        await store.Client.Catalog.Deregister(new() { Node = "ip-127-0-0-2" });
        Assert.Empty((await store.Client.Session.Node("ip-127-0-0-2")).Response);
    }
}
