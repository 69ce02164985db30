using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class ClientCertificateTests(AccessFixture store) : IDisposable, IClassFixture<AccessFixture>
{
    private readonly TestFolder _folder = new();
    private readonly TestAuthority _authority = new();

    [Fact]
    public async Task Certificate_IdentifiesItsUser_OnlyIfTheAuthoritySignedIt_AndNoTokenIsSent()
    {
        var user = await store.CreateUserAsync(credential: ""","kind":"certificate","subject":"orders" """);
        var (chain, key) = _authority.Issue("server");
        var files = new HttpTlsOptions(Write("tls.crt", chain), Write("tls.key", key)) { ClientAuthorityPath = Write("ca.crt", _authority.Pem) };
        using var tls = files.Load("secured", NullLoggerFactory.Instance, TimeProvider.System);
        await using var host = await TestHost.StartAsync(
            store.Store, configure: builder => builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, tls.Protect)));
        using var otherAuthority = new TestAuthority();
        using var valid = Connect(host, _authority.Issue("orders", TestAuthority.ClientRole));
        using var foreign = Connect(host, otherAuthority.Issue("orders", TestAuthority.ClientRole));
        using var unknown = Connect(host, _authority.Issue("root", TestAuthority.ClientRole));

        Assert.StartsWith($$"""200 {"user":"{{user.Name}}",""", await CallAsync(valid), StringComparison.Ordinal);
        Assert.Matches("^401 .*not signed by an authority", await CallAsync(foreign));
        Assert.Matches("^401 .*No user has the certificate name", await CallAsync(unknown));
        Assert.StartsWith("""200 {"user":"root",""", await CallAsync(valid, store.Root.Value), StringComparison.Ordinal);
        Assert.StartsWith("""200 {"user":"root",""", await CallAsync(foreign, store.Root.Value), StringComparison.Ordinal);
        Assert.StartsWith("401", await CallAsync(valid, "Bearer wrong"), StringComparison.Ordinal);
        using var login = await valid.PostAsync("/v1/login", null);
        Assert.Contains("; secure", Assert.Single(login.Headers.GetValues("Set-Cookie")), StringComparison.Ordinal);

        // The connection stays open, and has cached its user.
        await store.RevokeAsync(user);
        Assert.StartsWith("401", await CallAsync(valid), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CN=orders, O=Shop", "orders", "other")]
    [InlineData("O=Shop", "orders.example.com", "orders.example.com")]
    [InlineData("O=Shop", null)]
    [InlineData("O=Shop", null, "a.example.com", "b.example.com")]
    [InlineData("CN=orders, CN=admin", null, "orders")]
    public void Name_IsTheOnlyCommonName_OrElseTheOnlyDnsName(string subject, string? expected, params string[] dnsNames)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddEmailAddress("admin@example.com");
        Array.ForEach(dnsNames, names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        using var created = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        using var certificate = X509CertificateLoader.LoadCertificate(created.RawData);

        Assert.Equal(expected, CertificateLogins.NameOf(certificate));
    }

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    private static async Task<string> CallAsync(HttpClient client, string? authorization = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/access/whoami");
        if (authorization is not null)
        {
            request.Headers.Add("Authorization", authorization);
        }

        using var response = await client.SendAsync(request);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private string Write(string name, string text)
    {
        var path = _folder.Child(name);
        File.WriteAllText(path, text);
        return path;
    }

    private HttpClient Connect(TestHost host, (string Chain, string Key) pair)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, UseCookies = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { _authority.Certificate },
        };
        handler.SslOptions.ClientCertificateContext =
            SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(pair.Chain, pair.Key), null, offline: true);
        return new HttpClient(handler) { BaseAddress = new(host.App.Urls.Single(static url => url.StartsWith("https", StringComparison.Ordinal))) };
    }
}
