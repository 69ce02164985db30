using System.Net;
using System.Security.Cryptography.X509Certificates;
using Consul;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Consul.Tests.Support;
using OrleansStore.Http.Hosting;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class AccessTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    [Fact]
    public async Task EveryRouteButTheStatus_RefusesAnUnknownToken()
    {
        foreach (var route in ConsulRoutes.All.Where(static route => route.Path is not ("status/leader" or "status/peers")))
        {
            var (status, body) = await store.SendAsync(route.Method, $"{route.Path}{(route.Path[^1] == '/' ? "x" : "")}?token={Guid.NewGuid()}");

            Assert.True(status == 403 && body.StartsWith("ACL not found", StringComparison.Ordinal), $"{route.Name}: {status} {body}");
        }
    }

    [Fact]
    public async Task User_HasOnlyTheRightsOfItsRoles()
    {
        using var user = store.Connect(await store.CreateUserAsync("app", "app/"));
        var (own, foreign) = ((await user.Session.Create()).Response, (await store.Client.Session.Create()).Response);

        Assert.True((await user.KV.Acquire(new("app/lock") { Session = own })).Response);
        Assert.Single((await user.KV.List("app/")).Response);
        Assert.Equal(own, (await user.Session.Renew(own)).Response.ID);
        await DeniedAsync(user.KV.Get("secret"));
        await DeniedAsync(user.KV.Get("secret", new QueryOptions { WaitIndex = ulong.MaxValue }));
        Assert.All((await user.KV.Keys("")).Response, static key => Assert.StartsWith("app/", key, StringComparison.Ordinal));
        await DeniedAsync(user.KV.DeleteTree("ap"));
        await DeniedAsync(user.KV.Txn([new("app/a", KVTxnVerb.Set), new("secret", KVTxnVerb.Get)]));
        await DeniedAsync(user.KV.Acquire(new("app/other") { Session = foreign }));
        await DeniedAsync(user.Session.Destroy(foreign));
        await DeniedAsync(user.Agent.ServiceRegister(new() { Name = "private" }));
        await DeniedAsync(user.Health.Service("private"));
        Assert.True((await user.Session.Destroy(own)).Response);
    }

    [Theory]
    [InlineData("leader", "\"one:8500\"")]
    [InlineData("peers", "[\"one:8500\"]")]
    public async Task Status_NeedsNoRight(string path, string expected) =>
        Assert.Equal((200, expected), await store.SendAsync("GET", $"status/{path}?token={Guid.NewGuid()}"));

    [Fact]
    public async Task List_HasOnlyTheKeysThatTheUserMayRead()
    {
        await store.CreateUserAsync("lister2", "tree/c/");
        using var user = store.Connect(await store.CreateUserAsync("lister", "tree/a/"));
        await store.Administrator.Access.GrantRolesAsync("lister", ["lister2"]);
        await Task.WhenAll(((string[])["tree/a", "tree/a/1", "tree/a0", "tree/b/1", "tree/c/1"]).Select(key => store.Client.KV.Put(new(key))));

        Assert.Equal(["tree/a/1", "tree/c/1"], (await user.KV.List("tree")).Response.Select(static pair => pair.Key));
        Assert.Equal(["tree/a/1", "tree/c/1"], (await user.KV.Txn([new("tree", KVTxnVerb.GetTree)])).Response.Results.Select(static pair => pair.Key));
        Assert.Equal(["tree/a/", "tree/c/"], (await user.KV.Keys("tree/", "/")).Response);
        Assert.Equal(["tree/a/1"], (await user.KV.Keys("tree/a", "", new QueryOptions { Consistency = ConsistencyMode.Stale })).Response);
        Assert.Equal(HttpStatusCode.NotFound, (await user.KV.List("tree/b")).StatusCode);
    }

    [Fact]
    public async Task FilteredList_WakesOnlyForReadableKeys()
    {
        using var user = store.Connect(await store.CreateUserAsync("waiter", "awaited/own/"));
        var index = (await user.KV.List("awaited")).LastIndex;
        await store.Client.KV.Put(new("awaited/other"));
        var waiting = user.KV.List("awaited", new QueryOptions { WaitIndex = index });
        await store.WaitForBlockedAsync(1);

        await store.Client.KV.Put(new("awaited/own/1"));

        Assert.Equal("awaited/own/1", Assert.Single((await waiting).Response).Key);
    }

    [Fact]
    public async Task OwnToken_ShowsItsRoles()
    {
        var token = await store.CreateUserAsync("curious", "curious/");
        using var user = store.Connect(token);

        var own = (await user.Token.Read("self")).Response;

        Assert.Equal((token, "curious"), (own.SecretID, Assert.Single(own.Roles).Name));
    }

    [Fact]
    public async Task Alias_NeedsTheRightToReadItsTarget()
    {
        using var user = store.Connect(await store.CreateUserAsync("team", "_services/team-"));
        await store.Client.Agent.ServiceRegister(new() { ID = "team-secret", Name = "secret" });
        await user.Agent.ServiceRegister(new() { Name = "team-db" });

        await RegisterAsync(new() { AliasService = "team-db" });
        await DeniedAsync(RegisterAsync(new() { AliasService = "team-secret" }));
        await DeniedAsync(RegisterAsync(new() { AliasService = "team-later" }));
        await DeniedAsync(RegisterAsync(new() { AliasNode = "other" }));

        Task RegisterAsync(AgentServiceCheck check) => user.Agent.ServiceRegister(new() { Name = "team-web", Check = check });
    }

    // Consul accepts the empty header that many clients send when they have no token.
    [Fact]
    public async Task EmptyToken_IsAnonymous()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { DefaultRequestHeaders = { { "X-Consul-Token", "" } } };

        Assert.Equal("[]", await client.GetStringAsync($"{store.Endpoint}/v1/health/service/{ConsulFixture.PublicPrefix}none?token="));
        Assert.Equal(HttpStatusCode.Forbidden, (await client.GetAsync($"{store.Endpoint}/v1/kv/a")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await client.PutAsync($"{store.Endpoint}/v1/session/create", null)).StatusCode);
    }

    [Fact]
    public async Task Front_ServesTls_AndLimitsTheSizeOfAnswers()
    {
        using var folder = new TestFolder();
        using var authority = new TestAuthority();
        var (chain, key) = authority.Issue("localhost");
        await Task.WhenAll(File.WriteAllTextAsync(folder.Child("pem"), chain), File.WriteAllTextAsync(folder.Child("key"), key));
        using var tls = new HttpTlsOptions(folder.Child("pem"), folder.Child("key")).Load("one", NullLoggerFactory.Instance, TimeProvider.System);
        var front = await store.ServeConsulAsync(new() { MaxBufferedAnswerBytes = 100_000 }, tls);
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority.Certificate);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        client.DefaultRequestHeaders.Add("X-Consul-Token", store.RootToken);
        var root = $"https://localhost:{new Uri(front.Urls.First()).Port}/v1/kv/large";
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => store.Client.KV.Put(new($"large/{i}") { Value = new byte[60_000] })));

        Assert.Equal(new byte[60_000], await client.GetByteArrayAsync($"{root}/1?raw"));
        Assert.Equal(HttpStatusCode.InternalServerError, (await client.GetAsync($"{root}/?recurse")).StatusCode);
    }

    private static async Task DeniedAsync(Task call)
    {
        var refusal = await Assert.ThrowsAsync<ConsulRequestException>(() => call);
        Assert.Equal(HttpStatusCode.Forbidden, refusal.StatusCode);
        Assert.Contains("Permission denied", refusal.Message, StringComparison.Ordinal);
    }
}
