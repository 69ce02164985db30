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
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("tls");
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
            var (folder, (chain, key)) = (_folder.CreateSubdirectory(name).FullName, _root.Issue(name));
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

        async Task<string> IdentifyAsync((string, string)? certificate)
        {
            using var client = CreateClient(certificate);
            return await client.GetStringAsync("/presented");
        }
    }

    [Fact]
    public async Task OpenConnection_LosesItsTrust_WhenTheAuthorityIsRemoved_OrTheCertificateExpires()
    {
        await StartWithClientAuthorityAsync();
        using var client = CreateClient(_root.Issue("app", TestAuthority.ClientRole, toDays: 1));
        Assert.Equal("CN=app", await client.GetStringAsync("/presented"));
        using var other = new TestAuthority();

        File.WriteAllText(PathOf("ca.crt"), other.Pem);
        _time.Advance(ServerTls.CheckInterval);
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
        _folder.Delete(recursive: true);
    }

    public void Dispose() => _root.Dispose();

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _warnings.Enqueue(formatter(state, exception));

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private void Write((string Chain, string Key) pair)
    {
        File.WriteAllText(Files.CertificatePath, pair.Chain);
        File.WriteAllText(Files.KeyPath, pair.Key);
    }

    private Task StartWithClientAuthorityAsync()
    {
        Write(_root.Issue("first"));
        File.WriteAllText(PathOf("ca.crt"), _root.Pem);
        return StartAsync(Files with { ClientAuthorityPath = PathOf("ca.crt") });
    }

    private async Task StartAsync(HttpTlsOptions files, string datacenter = "tls")
    {
        _tls = files.Load(datacenter, this, _time);
        _host = await TestHost.StartAsync(
            new MemoryStore { Datacenter = datacenter },
            configure: builder => builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, _tls.Protect)),
            use: app => app.Use((context, next) => context.Request.Path == "/presented" ? context.Response.WriteAsync(Describe(context)) : next(context)));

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
