using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class AddressingTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    [Theory]
    [InlineData("photos.s3.test", "photos")]
    [InlineData("My.Photos.S3.test.", "my.photos")]
    [InlineData("photos.eu.s3.test", "photos")]
    [InlineData("photos.localhost", "photos")]
    [InlineData("eu.s3.test", "")]
    [InlineData("store.localhost", "")]
    [InlineData("127.0.0.1", "")]
    [InlineData("[::ffff:127.0.0.1]", "")]
    [InlineData("store", "")]
    [InlineData("s3.localhost", null)]
    [InlineData("photos.nos3.test", null)]
    public void Bucket_PrecedesTheLongestDomain(string host, string? bucket) =>
        Assert.Equal(bucket, new S3Domains(["S3.test", "eu.s3.test", "store.localhost"]).BucketOf(host));

    [Theory]
    [InlineData("localhost", "hosted-local")]
    [InlineData("s3.test", "hosted-named")]
    public async Task BucketInTheHostName_IsServed(string domain, string bucket)
    {
        var other = await store.CreateBucketAsync("logo");
        using var s3 = await ConnectAsync(domain, isPathStyle: false);
        using var http = new LoopbackClients().CreateHttpClient(s3.Config);
        var key = $"{other}/logo";
        await RefusedAsync(404, "NoSuchBucket", s3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "new" }));

        await s3.PutBucketAsync(bucket);
        await s3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "new" });
        await s3.CopyObjectAsync(other, "logo", bucket, "copy");
        var url = await s3.GetPreSignedURLAsync(new() { BucketName = bucket, Key = key, Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) });

        Assert.Equal(($"{bucket}.{domain}", "new"), (new Uri(url).Host, await http.GetStringAsync(url)));
        Assert.Equal([key, "copy"], (await s3.ListObjectsV2Async(new() { BucketName = bucket })).S3Objects.Select(static each => each.Key));
        Assert.Equal("logo"u8.ToArray(), await store.ReadAsync(bucket, "copy"));
    }

    // This version does not sign the host, so only the bucket in the signed path keeps a URL from working for other buckets.
    [Fact]
    public void SignatureOfVersion2_CoversTheBucketOfTheHost()
    {
        Assert.Equal((true, false), (IsValidFor("photos"), IsValidFor("others")));

        static bool IsValidFor(string bucket)
        {
            var target = S3Target.Parse("/a?AWSAccessKeyId=id&Expires=1&Signature=R%2BGZRdPcb5OeD%2BsTewonmZz%2Figk%3D", bucket);
            var request = new DefaultHttpContext { Request = { Method = "GET" } }.Request;
            return SignatureV2.ReadQuery(request, target, DateTimeOffset.UnixEpoch).Verify("secret", new SigningKeys());
        }
    }

    [Fact]
    public async Task BucketInAnUnknownDomain_IsRefused()
    {
        var (bucket, other) = (await store.CreateBucketAsync("a"), await store.CreateBucketAsync("logo"));
        using var s3 = await ConnectAsync("unknown.test", isPathStyle: false);

        await RefusedAsync(400, "InvalidRequest", s3.ListObjectsAsync(bucket));
        await RefusedAsync(400, "InvalidRequest", s3.ListObjectsV2Async(new() { BucketName = "missing" }));
        await RefusedAsync(400, "InvalidRequest", s3.PutObjectAsync(new() { BucketName = bucket, Key = $"{other}/logo", ContentBody = "new" }));
        await RefusedAsync(400, "InvalidRequest", s3.DeleteObjectAsync(bucket, $"{other}/logo"));

        Assert.Equal("logo"u8.ToArray(), await store.ReadAsync(other, "logo"));
    }

    [Theory]
    [InlineData("s3.test")]
    [InlineData("store.unknown.test")]
    [InlineData("BUCKET.unknown.test")]
    public async Task BucketInThePath_IsServedUnderAnyNameOfTheServer(string host)
    {
        var bucket = await store.CreateBucketAsync("a");
        using var s3 = await ConnectAsync(host.Replace("BUCKET", bucket, StringComparison.Ordinal), isPathStyle: true);

        Assert.Equal("a", Assert.Single((await s3.ListObjectsAsync(bucket)).S3Objects).Key);
    }

    private async Task<AmazonS3Client> ConnectAsync(string host, bool isPathStyle)
    {
        var front = new Uri(await store.ServeS3Async(new(new(KeyId, Secret, "default"), new()) { Domains = ["s3.test"] }));
        return new(new BasicAWSCredentials(KeyId, Secret), new AmazonS3Config
        {
            ServiceURL = $"http://{host}:{front.Port}",
            AuthenticationRegion = "us-east-1",
            ForcePathStyle = isPathStyle,
            MaxErrorRetry = 0,
            HttpClientFactory = new LoopbackClients(),
        });
    }

    /// <summary>Connects to the loopback address whatever the host name is, so that no name is resolved.</summary>
    private sealed class LoopbackClients : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = static async (context, token) =>
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, token);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
    }
}
