using System.Net;
using System.Security.Claims;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Tests.Support;

/// <summary>A real store of one datacenter in this process, with its HTTP API and an S3 front. Access control is on.</summary>
public sealed class S3Store : IAsyncLifetime, IDisposable
{
    internal const string KeyId = "root-key";
    internal const string Secret = "secret/of+the-root-key";

    private readonly TestFolder _folder = new();
    private readonly string _rootToken = AccessTokens.Create();
    private readonly List<WebApplication> _servers = [];
    private EmbeddedDatacenter _datacenter = null!;
    private ClaimsPrincipal _root = null!;
    private int _buckets;

    // No test may look for credentials or settings outside this machine.
    static S3Store() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    internal AccessMode Mode { get; init; } = AccessMode.On;

    internal string Endpoint { get; private set; } = "";

    internal string HttpEndpoint { get; private set; } = "";

    /// <summary>A client with the root key.</summary>
    internal AmazonS3Client S3 { get; private set; } = null!;

    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>A client of the HTTP API with the root token.</summary>
    internal HttpStore Administrator { get; private set; } = null!;

    internal string RootToken => _rootToken;

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder.Child("root"), $"{TokenHash.Of(_rootToken)}\n");
        var options = new EmbeddedOptions
        {
            Datacenter = "one",
            Peers = new Dictionary<string, PeerEndpoint> { ["one"] = new("127.0.0.1", FreePorts.Take()) },
            DataDirectory = _folder.Path,
            BucketCount = 4,
            Access = new() { Mode = Mode, RootTokenFile = _folder.Child("root"), AuditLogFile = _folder.Child("audit.log") },
        };
        _datacenter = await EmbeddedDatacenter.StartAsync(options, NullLoggerFactory.Instance, TimeProvider.System);
        HttpEndpoint = await ServeAsync(
            server => server.Listen(IPAddress.Loopback, 0), app => app.MapOrleansStore(_datacenter.Store, new(), TimeProvider.System));
        Endpoint = await ServeS3Async(new(new(KeyId, Secret, "default"), new() { MaxAuthenticationFailures = 1000 }));
        S3 = Connect(KeyId, Secret);
        Administrator = new HttpStore(new StoreClientOptions { Endpoints = [new(HttpEndpoint)], Token = _rootToken, LearnsEndpoints = false });
        _root = await _datacenter.Store.FindAccessControl()!.Authenticator.AuthenticateTokenAsync(_rootToken, default);
        await Until.TrueAsync("the store is ready", () => _datacenter.Store.NotReadyReason is null);
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.StopAsync();
            await server.DisposeAsync();
        }

        await _datacenter.DisposeAsync();
    }

    public void Dispose()
    {
        S3.Dispose();
        Administrator.Dispose();
        Http.Dispose();
        _folder.Dispose();
    }

    internal static AmazonS3Client Connect(string endpoint, string id, string secret, int retries) => new(
        new BasicAWSCredentials(id, secret),
        new AmazonS3Config { ServiceURL = endpoint, AuthenticationRegion = "us-east-1", ForcePathStyle = true, MaxErrorRetry = retries });

    /// <summary>Asserts the status and the code of a refusal.</summary>
    internal static async Task RefusedAsync(int status, string code, Task call)
    {
        var refusal = await Assert.ThrowsAnyAsync<AmazonS3Exception>(() => call);
        Assert.Equal((status, code), ((int)refusal.StatusCode, refusal.ErrorCode));
    }

    internal static byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    internal AmazonS3Client Connect(string id, string secret) => Connect(Endpoint, id, secret, retries: 0);

    /// <summary>Starts another S3 front, and returns its address.</summary>
    internal Task<string> ServeS3Async(S3Options options, ServerTls? tls = null) => ServeAsync(
        server => server.ListenForS3(new(IPAddress.Loopback, 0), tls), app => app.MapS3(_datacenter.Store, options, TimeProvider.System));

    /// <summary>Creates a bucket with objects whose bodies are their keys.</summary>
    internal async Task<string> CreateBucketAsync(params string[] keys)
    {
        var bucket = $"bucket-{Interlocked.Increment(ref _buckets)}";
        await S3.PutBucketAsync(bucket);
        await Task.WhenAll(keys.Select(key => S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = key })));
        return bucket;
    }

    internal async Task<byte[]> ReadAsync(string bucket, string key)
    {
        using var response = await S3.GetObjectAsync(new() { BucketName = bucket, Key = key, ChecksumMode = ChecksumMode.ENABLED });
        using var bytes = new MemoryStream();
        await response.ResponseStream.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    /// <summary>Executes a request as the other fronts do.</summary>
    internal ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request) => _datacenter.Store.ExecuteAsync(request, new(TimeSpan.FromSeconds(30), _root), default);

    internal async Task<string> ReadAuditLogAsync()
    {
        using var reader = new StreamReader(new FileStream(_folder.Child("audit.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return await reader.ReadToEndAsync();
    }

    private async Task<string> ServeAsync(Action<KestrelServerOptions> listen, Action<WebApplication> map)
    {
        var builder = StoreHttpServer.CreateBuilder(NullLoggerFactory.Instance);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            listen(server);
        });
        var app = builder.Build();
        _servers.Add(app);
        map(app);
        await app.StartAsync();
        return app.Urls.First();
    }
}

/// <summary>The tests that share one <see cref="S3Store"/>.</summary>
[CollectionDefinition(Name)]
public sealed class SharedStore : ICollectionFixture<S3Store>
{
    public const string Name = "S3 store";
}
