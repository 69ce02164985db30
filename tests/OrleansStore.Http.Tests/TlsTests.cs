using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class TlsTests : IAsyncLifetime, ILoggerFactory, ILogger
{
    private readonly TestFolder _folder = new();
    private readonly TestAuthority _root = new();
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly ConcurrentQueue<string> _warnings = new();
    private ServerTls? _tls;
    private TestHost? _host;

    private HttpTlsOptions Files => new(PathOf("tls.crt"), PathOf("tls.key"));

    private Uri Address => new(_host!.App.Urls.Single(url => url.StartsWith("https", StringComparison.Ordinal)));

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Server_ServesBothProtocols_AndSendsItsIntermediateCertificate(string version)
    {
        using var intermediate = new TestAuthority(_root);
        Write(intermediate.Issue("first"));
        await StartAsync(Files);
        using var client = CreateClient();
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) = (Version.Parse(version), HttpVersionPolicy.RequestVersionExact);
        var value = new string('v', 300_000);

        using var put = await client.PutAsync("/v1/kv/a%2Fb%20c", new StringContent(value));
        using var tooLarge = await client.PutAsync("/v1/kv/large", new ByteArrayContent(new byte[(1024 * 1024) + 1]));

        Assert.Equal((true, version), (put.IsSuccessStatusCode, put.Version.ToString()));
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, tooLarge.StatusCode);
        Assert.Equal(value, await client.GetStringAsync("/v1/kv/a/b%20c"));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task PlainRequest_IsToldToUseHttps()
    {
        Write(_root.Issue("first"));
        await StartAsync(Files);

        using var response = await _host!.Client.PutAsync($"http://{Address.Authority}/v1/kv/a", new StringContent("v"));

        var problem = Contract.ContractJson.TryRead<Contract.ProblemAnswer>(await response.Content.ReadAsByteArrayAsync());
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "unavailable"), (response.StatusCode, problem?.Code));
        Assert.Contains("https://", problem!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task HalfWrittenFiles_KeepTheOldCertificate_AndWarnOnce()
    {
        Write(_root.Issue("first"));
        await StartAsync(Files);
        using var intermediate = new TestAuthority(_root);
        var (chain, key) = intermediate.Issue("second");

        File.WriteAllText(Files.CertificatePath, chain);
        Assert.Equal(("CN=first", "CN=first"), (await CheckAndConnectAsync(), await CheckAndConnectAsync()));
        Assert.Contains($"{Files.KeyPath} does not contain the private key", Assert.Single(_warnings), StringComparison.Ordinal);

        Write((chain[..^100], key));
        Assert.Equal("CN=first", await CheckAndConnectAsync());
        Assert.Contains("incomplete", _warnings.Last(), StringComparison.Ordinal);

        Write((chain, key));
        Assert.Equal("CN=second", await CheckAndConnectAsync());
    }

    [Theory]
    [InlineData(-9, -1)]
    [InlineData(1, 9)]
    public async Task ValidCertificate_IsNotReplacedByOneThatIsNotValidNow(int fromDays, int toDays)
    {
        Write(_root.Issue("first"));
        await StartAsync(Files);

        Write(_root.Issue("second", fromDays: fromDays, toDays: toDays));

        Assert.Equal("CN=first", await CheckAndConnectAsync());
        Assert.Contains("valid only from", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    // Kubernetes renames a link to a new folder, and the links to the files never change. Other servers missed the first or the second swap.
    [LinuxFact]
    public async Task SwappedLinks_AreFollowedEveryTime()
    {
        Publish("first");
        File.CreateSymbolicLink(Files.CertificatePath, Path.Combine("data", "tls.crt"));
        File.CreateSymbolicLink(Files.KeyPath, Path.Combine("data", "tls.key"));
        await StartAsync(Files);
        foreach (var name in (string[])["second", "third"])
        {
            File.Delete(PathOf("data"));
            Publish(name);
            Assert.Equal($"CN={name}", await CheckAndConnectAsync());
        }

        void Publish(string name)
        {
            var (folder, (chain, key)) = (Directory.CreateDirectory(_folder.Child(name)).FullName, _root.Issue(name));
            File.WriteAllText(Path.Combine(folder, "tls.crt"), chain);
            File.WriteAllText(Path.Combine(folder, "tls.key"), key);
            Directory.CreateSymbolicLink(PathOf("data"), name);
        }
    }

    [Fact]
    public async Task EndingCertificate_ShowsInTheMetric_AndWarnsEveryTenMinutes()
    {
        Write(_root.Issue("first", fromDays: -10, toDays: 1));
        await StartAsync(Files, "ending");

        _time.Advance(TimeSpan.FromMinutes(9));
        Assert.Contains("The HTTP certificate of ending is valid only until", Assert.Single(_warnings), StringComparison.Ordinal);
        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal(2, _warnings.Count);
        Assert.Matches(@"(?m)^orleansstore_http_certificate_left_seconds\S* 857\d\d", (await _host!.GetAsync("/metrics")).Text);
    }

    [Fact]
    public async Task ClientCertificate_IsOptional_AndGetsAVerdict()
    {
        using var intermediate = new TestAuthority(_root);
        using var stranger = new TestAuthority();
        await StartWithClientAuthorityAsync();

        Assert.Equal("none", await IdentifyAsync(null));
        Assert.Equal("CN=app", await IdentifyAsync(intermediate.Issue("app", TestAuthority.ClientRole)));
        Assert.Contains("not signed by", await IdentifyAsync(stranger.Issue("app", TestAuthority.ClientRole)), StringComparison.Ordinal);
        Assert.Contains("expired", await IdentifyAsync(_root.Issue("app", TestAuthority.ClientRole, -9, -1)), StringComparison.Ordinal);
        Assert.Contains("clientAuth", await IdentifyAsync(_root.Issue("app")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task IntermediateAuthority_AdmitsOnlyItsOwnClients()
    {
        using TestAuthority ours = new(_root), sibling = new(_root), child = new(ours), namesake = new(_root, ours.Certificate.Subject);
        await StartWithClientAuthorityAsync(ours.Pem);

        foreach (var issuer in (TestAuthority[])[ours, child, sibling, namesake, _root])
        {
            Assert.Equal(issuer == ours || issuer == child, await IdentifyAsync(issuer.Issue("app", TestAuthority.ClientRole)) == "CN=app");
        }

        using var misnamed = X509Certificate2.CreateFromPem(namesake.Issue("app").Chain);
        var policy = Trust().CertificateChainPolicy!;
        policy.CustomTrustStore[0] = ours.Certificate;
        Assert.NotEqual(X509ChainStatusFlags.NoError, TrustAnchors.Verify([misnamed, ours.Certificate], policy, _time.GetUtcNow()).Status);
        Assert.Contains("clientAuth", await IdentifyAsync(ours.Issue("app")), StringComparison.Ordinal);
        Assert.Contains("expired", await IdentifyAsync(ours.Issue("app", TestAuthority.ClientRole, -9, -1)), StringComparison.Ordinal);

        File.WriteAllText(PathOf("ca.crt"), ours.Reissue(_root, toDays: -1));
        _time.Advance(ServerTls.CheckInterval);
        Assert.Contains("expired", await IdentifyAsync(ours.Issue("app", TestAuthority.ClientRole)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task OurClient_MayTrustAnIntermediateAuthorityAlone()
    {
        using TestAuthority ours = new(_root), sibling = new(_root);
        Write(ours.Issue("first"));
        await StartAsync(Files);

        Assert.Equal("none", await CallAsync(ours));
        await Assert.ThrowsAsync<HttpRequestException>(() => CallAsync(sibling));

        async Task<string> CallAsync(TestAuthority trusted)
        {
            SslClientAuthenticationOptions tls = new();
            using var store = new Client.HttpStore(new Client.StoreClientOptions
            {
                Endpoints = [Address],
                TrustedAuthorities = { trusted.Certificate },
                ConfigureHandler = handler => tls = handler.SslOptions,
            });
            using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = tls });
            return await client.GetStringAsync(new Uri(Address, "/presented"));
        }
    }

    [Fact]
    public async Task RequiredCertificate_FailsEveryOtherHandshake()
    {
        using var stranger = new TestAuthority();
        await StartWithClientAuthorityAsync(isRequired: true);

        Assert.Equal("CN=app", await IdentifyAsync(_root.Issue("app", TestAuthority.ClientRole)));
        await Assert.ThrowsAsync<HttpRequestException>(() => IdentifyAsync(null));
        await Assert.ThrowsAsync<HttpRequestException>(() => IdentifyAsync(stranger.Issue("app", TestAuthority.ClientRole)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OpenConnection_StaysTrusted_WhenItsAuthorityIsIssuedAgain(bool isIntermediate)
    {
        using var ours = new TestAuthority(isIntermediate ? _root : null);
        await StartWithClientAuthorityAsync(ours.Pem);
        using var client = CreateClient(ours.Issue("app", TestAuthority.ClientRole));
        var before = await client.GetStringAsync("/presented?connection");

        File.WriteAllText(PathOf("ca.crt"), ours.Reissue(isIntermediate ? _root : ours, toDays: 800));
        _time.Advance(2 * ServerTls.CheckInterval);

        Assert.StartsWith("CN=app", before, StringComparison.Ordinal);
        Assert.Equal(before, await client.GetStringAsync("/presented?connection"));
    }

    [Fact]
    public async Task Connection_IsLeftBeforeItsCertificateExpires_AndItsStreamsAreBrokenThen()
    {
        await StartWithClientAuthorityAsync();
        var pair = _root.Issue("app", TestAuthority.ClientRole, toDays: 1);
        using var certificate = X509Certificate2.CreateFromPem(pair.Chain);
        using var client = CreateClient(pair);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        client.DefaultRequestVersion = HttpVersion.Version20;
        var first = await client.GetStringAsync("/presented?connection");
        await using var stream = await client.GetStreamAsync("/presented?stream");

        _time.AdjustTime(certificate.NotAfter.ToUniversalTime().AddSeconds(-5));
        _time.Advance(ServerTls.CheckInterval);
        while (await client.GetStringAsync("/presented?connection", deadline.Token) == first)
        {
            await Task.Yield();
        }

        _time.Advance(2 * ServerTls.CheckInterval);
        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null, deadline.Token));
    }

    [Theory]
    [InlineData("chain")]
    [InlineData("authority")]
    public async Task EarliestExpiry_IsReported(string place)
    {
        using var middle = new TestAuthority(_root);
        var ((chain, key), ending) = (middle.Issue("first"), middle.Reissue(_root, toDays: 1));
        Write((place == "chain" ? chain.Replace(middle.Pem, ending, StringComparison.Ordinal) : chain, key));
        File.WriteAllText(PathOf("ca.crt"), _root.Reissue(_root, toDays: -1) + _root.Pem + (place == "chain" ? "" : ending));
        await StartAsync(Files with { ClientAuthorityPath = PathOf("ca.crt") }, place);

        Assert.Contains(middle.Certificate.Subject, Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Matches(@"(?m)^orleansstore_http_certificate_left_seconds\S* 86\d{3}\b", (await _host!.GetAsync("/metrics")).Text);
    }

    [Fact]
    public async Task OpenConnection_LosesItsTrust_WhenTheAuthorityIsRemoved_OrTheCertificateExpires()
    {
        await StartWithClientAuthorityAsync();
        using var client = CreateClient(_root.Issue("app", TestAuthority.ClientRole, toDays: 1));
        await using var stream = await client.GetStreamAsync("/presented?stream");
        using var other = new TestAuthority();

        File.WriteAllText(PathOf("ca.crt"), other.Pem);
        _time.Advance(2 * ServerTls.CheckInterval);
        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null).WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Contains("not signed by", await client.GetStringAsync("/presented"), StringComparison.Ordinal);

        File.WriteAllText(PathOf("ca.crt"), other.Pem + _root.Pem);
        _time.Advance(ServerTls.CheckInterval);
        Assert.Equal("CN=app", await client.GetStringAsync("/presented"));
        Assert.Contains("expired", await client.GetStringAsync("/presented?days=2"), StringComparison.Ordinal);
    }

    [Fact]
    public void UnusableFiles_AreRefusedWithTheReason()
    {
        var (chain, key) = _root.Issue("first");
        Assert.Contains($"Cannot read {Files.CertificatePath}", Refusal(), StringComparison.Ordinal);
        Write((key, chain));
        Assert.Contains("contains no certificate", Refusal(), StringComparison.Ordinal);
        Write((chain, key.Replace("PRIVATE", "ENCRYPTED PRIVATE", StringComparison.Ordinal)));
        Assert.Contains("is encrypted", Refusal(), StringComparison.Ordinal);
        Write((chain.TrimEnd() + _root.Pem, key));
        Assert.Contains("own BEGIN and END lines", Refusal(), StringComparison.Ordinal);
        Write((chain + new string(' ', 1024 * 1024), key));
        Assert.Contains("is longer than", Refusal(), StringComparison.Ordinal);
        Write(_root.Issue("first", TestAuthority.ClientRole));
        Assert.Contains("serverAuth", Refusal(), StringComparison.Ordinal);
        const string Ed25519 = """
            -----BEGIN CERTIFICATE-----
            MIIBLDCB36ADAgECAhQu39dqfSMMTR2lC8LPswx1FBl4tjAFBgMrZXAwDDEKMAgG
            A1UEAwwBYTAeFw0yNjEyMjgxMTIwMTNaFw0yNzAxMjcxMTIwMTNaMAwxCjAIBgNV
            BAMMAWEwKjAFBgMrZXADIQAZotmtl0igDAl9VkQqHmMR8Bl7OBTJBMLyvJf0j0we
            kqNTMFEwHQYDVR0OBBYEFCbkPYVltTeRAp4LL88b0LcIjj8bMB8GA1UdIwQYMBaA
            FCbkPYVltTeRAp4LL88b0LcIjj8bMA8GA1UdEwEB/wQFMAMBAf8wBQYDK2VwA0EA
            9L6cATLLuen27PW8twBfE5a29uwsVhRAKontakUPT1sdJ5iXIDo9BHLhWizqtxiq
            Iopviu7OsUPDGxqVsU/fDw==
            -----END CERTIFICATE-----
            """;
        Write((Ed25519, key));
        Assert.Contains("Use an ECDSA or RSA key", Refusal(), StringComparison.Ordinal);

        string Refusal() => Assert.Throws<ArgumentException>(() => Files.Load("dc1", this, _time)).Message;
    }

    [Fact]
    public async Task OneFile_MayHoldKeyAndCertificate_AsWindowsSavesIt()
    {
        var (chain, key) = _root.Issue("first");
        File.WriteAllText(Files.KeyPath, $"Bag Attributes\n{key}{chain}".ReplaceLineEndings("\r\n").TrimEnd(), Encoding.Unicode);
        await StartAsync(Files with { CertificatePath = Files.KeyPath });

        Assert.Equal("CN=first", await CheckAndConnectAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_host?.DisposeAsync() ?? ValueTask.CompletedTask);
        _tls?.Dispose();
        _folder.Dispose();
    }

    public void Dispose() => _root.Dispose();

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _warnings.Enqueue(formatter(state, exception));

    private string PathOf(string name) => _folder.Child(name);

    private void Write((string Chain, string Key) pair)
    {
        File.WriteAllText(Files.CertificatePath, pair.Chain);
        File.WriteAllText(Files.KeyPath, pair.Key);
    }

    private async Task<string> IdentifyAsync((string, string)? certificate)
    {
        using var client = CreateClient(certificate);
        return await client.GetStringAsync("/presented");
    }

    private Task StartWithClientAuthorityAsync(string? authority = null, bool isRequired = false)
    {
        Write(_root.Issue("first"));
        File.WriteAllText(PathOf("ca.crt"), authority ?? _root.Pem);
        return StartAsync(Files with { ClientAuthorityPath = PathOf("ca.crt"), RequireClientCertificate = isRequired });
    }

    private async Task StartAsync(HttpTlsOptions files, string datacenter = "tls")
    {
        _tls = files.Load(datacenter, this, _time);
        _host = await TestHost.StartAsync(
            new MemoryStore { Datacenter = datacenter },
            configure: builder => builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, _tls.Protect)),
            use: app => app.Use((context, next) => context.Request.Path == "/presented" ? AnswerAsync(context) : next(context)));

        async Task AnswerAsync(HttpContext context)
        {
            await context.Response.WriteAsync(Describe(context) + (context.Request.Query.ContainsKey("connection") ? context.Connection.Id : ""));
            await Task.Delay(context.Request.Query.ContainsKey("stream") ? Timeout.Infinite : 0, context.RequestAborted);
        }

        string Describe(HttpContext context) => context.Features.Get<PresentedCertificate>() is { } presented
            ? presented.FindError(_time.GetUtcNow().AddDays(context.Request.Query.ContainsKey("days") ? 2 : 0)) ?? presented.Certificate.Subject
            : "none";
    }

    private SslClientAuthenticationOptions Trust() => new()
    {
        TargetHost = "127.0.0.1",
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { _root.Certificate },
        },
    };

    private HttpClient CreateClient((string Chain, string Key)? certificate = null)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = Trust() };
        if (certificate is var (chain, key))
        {
            X509Certificate2Collection intermediates = [];
            intermediates.ImportFromPem(chain);
            handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(chain, key), intermediates, true);
        }

        return new HttpClient(handler) { BaseAddress = Address };
    }

    /// <summary>Lets the server check its files, and returns the subject of the certificate that a new connection gets.</summary>
    private async Task<string> CheckAndConnectAsync()
    {
        _time.Advance(ServerTls.CheckInterval);
        using var socket = new System.Net.Sockets.TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, Address.Port);
        await using var stream = new SslStream(socket.GetStream());
        await stream.AuthenticateAsClientAsync(Trust());
        return stream.RemoteCertificate!.Subject;
    }
}
