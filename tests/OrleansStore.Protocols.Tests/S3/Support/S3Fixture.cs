using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Claims;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Listening;
using OrleansStore.S3.Lifecycle;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Tests.Support;

/// <summary>A store with an S3 front. Access control is on.</summary>
public sealed class S3Fixture : StoreFixture
{
    internal const string KeyId = "root-key";
    internal const string Secret = "secret/of+the-root-key";

    private static readonly Meter Meter = new(nameof(S3Fixture));

    private ClaimsPrincipal _root = null!;
    private int _buckets;

    // No test may look for credentials or settings outside this machine.
    static S3Fixture() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    public S3Fixture() => (Names, BucketCount, Mode) = (["one"], 4, AccessMode.On);

    internal static S3Options Options =>
        new(new(KeyId, Secret, "default"), new() { MaxAuthenticationFailures = 1000, DefaultTimeout = RequestTimeout }) { PublicBuckets = ["bucket-*"] };

    internal string Endpoint { get; private set; } = "";

    internal RequestContext RootContext => new(TimeSpan.FromSeconds(30), _root);

    internal string HttpEndpoint => Addresses[0].GetLeftPart(UriPartial.Authority);

    /// <summary>A client with the root key.</summary>
    internal AmazonS3Client S3 { get; private set; } = null!;

    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    internal SweepLog SweepLog { get; } = new(NullLogger.Instance, Meter);

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Endpoint = await ServeS3Async(Options);
        S3 = Connect(KeyId, Secret);
        _root = await Store.Access!.Authenticator.AuthenticateTokenAsync(RootToken, default);
    }

    public override Task DisposeAsync()
    {
        S3.Dispose();
        Http.Dispose();
        return base.DisposeAsync();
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

    internal LifecycleSweeper CreateSweeper(ILogger? logger = null) =>
        new(Store, RequestTimeout, logger is null ? SweepLog : new(logger, Meter), TimeProvider.System);

    /// <summary>Starts another S3 front, and returns its address.</summary>
    internal async Task<string> ServeS3Async(S3Options options, ServerTls? tls = null) =>
        (await Datacenters[0].ServeAsync(server => server.ListenForS3(new(IPAddress.Loopback, 0), tls), app => app.MapS3(Store, options, Clock))).Urls.First();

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
    internal ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request) => Store.ExecuteAsync(request, RootContext, default);
}
