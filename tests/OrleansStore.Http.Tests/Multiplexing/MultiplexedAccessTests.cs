using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Tests.Access;

namespace OrleansStore.Http.Tests.Multiplexing;

/// <summary>Each request on a multiplexed connection is authenticated and authorized on its own.</summary>
[Trait("Category", "Integration")]
public sealed class MultiplexedAccessTests(AccessFixture secured) : IClassFixture<AccessFixture>
{
    [Fact]
    public async Task Request_IsRefused_WithoutTheRight_AndAfterItsTokenIsRevoked()
    {
        var user = await secured.CreateUserAsync("""{"rules":[{"prefix":"warm","rights":["write"]}]}""");
        await using var server = await MultiplexHost.StartAsync(secured.Store);
        using var store = await server.ConnectMultiplexedAsync(options => options.Token = user.Token);
        var plain = server.PlainRequests;

        await store.PutAsync("warm/a", "1").ThrowIfNotApplied();
        Assert.Equal(ErrorCode.Forbidden, await RefusalAsync(store, "other"));
        await secured.RevokeAsync(user);

        Assert.Equal(ErrorCode.Unauthenticated, await RefusalAsync(store, "warm/a"));
        Assert.Equal(plain, server.PlainRequests);
    }

    [Fact]
    public async Task RotatedToken_FailsNoCall_AndGetsItsOwnConnection()
    {
        var user = await secured.CreateUserAsync();
        var token = user.Token;
        await using var server = await MultiplexHost.StartAsync(secured.Store);
        using var store = await server.ConnectMultiplexedAsync(options => options.TokenProvider = _ => new(token));

        token = (await secured.AdministerAsync("POST", "/v1/access/credentials", $$"""{"user":"{{user.Name}}"}""")).Member("token")!;
        await secured.RevokeAsync(user);

        Assert.Equal(1, (await store.IncrementAsync($"{user.Name}/count").ThrowIfNotApplied()).Number);
        await server.AwaitMultiplexedAsync(store);
        Assert.Equal(2, server.Upgrades);
    }

    [Fact]
    public async Task ClientCertificate_IdentifiesEachRequest_UntilItIsRevoked()
    {
        var user = await secured.CreateUserAsync(credential: ""","kind":"certificate","subject":"multiplexed" """);
        var folder = Directory.CreateTempSubdirectory("multiplex");
        using var authority = new TestAuthority();
        var (own, client) = (authority.Issue("server"), authority.Issue("multiplexed", TestAuthority.ClientRole));
        var files = new HttpTlsOptions(Write("tls.crt", own.Chain), Write("tls.key", own.Key)) { ClientAuthorityPath = Write("ca.crt", authority.Pem) };
        using var tls = files.Load("secured", NullLoggerFactory.Instance, TimeProvider.System);
        using var certificate = X509Certificate2.CreateFromPem(client.Chain, client.Key);
        await using var server = await MultiplexHost.StartAsync(
            secured.Store, configure: builder => builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, tls.Protect)));
        using var store = await server.ConnectMultiplexedAsync(options =>
        {
            options.Endpoints[0] = new(server.Host.App.Urls.Single(static url => url.StartsWith("https", StringComparison.Ordinal)));
            options.TrustedAuthorities.Add(authority.Certificate);
            options.ClientCertificate = certificate;
        });
        var plain = server.PlainRequests;

        await secured.RevokeAsync(user);

        Assert.Equal(ErrorCode.Unauthenticated, await RefusalAsync(store, "a"));
        Assert.Equal(plain, server.PlainRequests);
        folder.Delete(recursive: true);

        string Write(string name, string text)
        {
            File.WriteAllText(Path.Combine(folder.FullName, name), text);
            return Path.Combine(folder.FullName, name);
        }
    }

    private static async Task<ErrorCode> RefusalAsync(HttpStore store, string key) =>
        (await Assert.ThrowsAsync<StoreException>(async () => await store.PutAsync(key, "2"))).Code;
}
