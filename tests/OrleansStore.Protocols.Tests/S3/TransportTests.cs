using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Amazon.S3;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Hosting;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Tests.Support;
using static OrleansStore.S3.Tests.Support.S3Fixture;

namespace OrleansStore.S3.Tests;

[Trait("Category", "Integration")]
public sealed class TransportTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    [Fact]
    public async Task Front_ServesTls_WithTheCertificateOfTheHttpApi()
    {
        using var folder = new TestFolder();
        using var authority = new TestAuthority();
        var (chain, key) = authority.Issue("localhost");
        await Task.WhenAll(File.WriteAllTextAsync(folder.Child("pem"), chain), File.WriteAllTextAsync(folder.Child("key"), key));
        using var tls = new HttpTlsOptions(folder.Child("pem"), folder.Child("key")).Load("one", NullLoggerFactory.Instance, TimeProvider.System);
        var endpoint = await store.ServeS3Async(new(new(KeyId, Secret, "default"), new()), tls);
        using var signer = Connect(endpoint.Replace("127.0.0.1", "localhost", StringComparison.Ordinal), KeyId, Secret, retries: 0);
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority.Certificate);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });

        var url = await signer.GetPreSignedURLAsync(
            new() { BucketName = await store.CreateBucketAsync("k"), Key = "k", Protocol = Protocol.HTTPS, Expires = DateTime.UtcNow.AddHours(1) });

        Assert.Equal("k", await client.GetStringAsync(url));
    }

    [Fact]
    public async Task Request_IsSlowedDown_WhileAllSlotsAreTaken()
    {
        var bucket = await store.CreateBucketAsync();
        using var s3 = Connect(await store.ServeS3Async(new(new(KeyId, Secret, "default"), new() { MaxConcurrentRequests = 1 })), KeyId, Secret, retries: 0);
        var url = new Uri(await s3.GetPreSignedURLAsync(
            new() { Verb = HttpVerb.PUT, BucketName = bucket, Key = "k", Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) }));
        using (var upload = new TcpClient())
        {
            await upload.ConnectAsync(url.Host, url.Port);
            var head = $"PUT {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n";
            await upload.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head));
            using var answer = new StreamReader(upload.GetStream());
            Assert.Equal("HTTP/1.1 100 Continue", await answer.ReadLineAsync());
            await upload.GetStream().WriteAsync("half"u8.ToArray());
            await RefusedAsync(503, "SlowDown", s3.GetBucketLocationAsync(bucket));
        }

        await Until.TrueAsync("the broken upload has left", async () => await Record.ExceptionAsync(() => s3.GetBucketLocationAsync(bucket)) is null);
        await RefusedAsync(404, "NoSuchKey", store.S3.GetObjectAsync(bucket, "k"));
    }

    [Fact]
    public async Task Xml_TakesMemory_OnlyAsItArrives()
    {
        var (bucket, shared) = (await store.CreateBucketAsync(), new SharedLimits(new(), TimeProvider.System));
        using var s3 = Connect(await store.ServeS3Async(new(new(KeyId, Secret, "default"), new() { Shared = shared })), KeyId, Secret, retries: 0);
        var url = new Uri(await s3.GetPreSignedURLAsync(
            new() { Verb = HttpVerb.PUT, BucketName = bucket, Protocol = Protocol.HTTP, Expires = DateTime.UtcNow.AddHours(1) }));
        using (var slow = new TcpClient())
        {
            await slow.ConnectAsync(url.Host, url.Port);
            var head = $"PUT {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\nContent-Length: 4000000\r\nExpect: 100-continue\r\n\r\n";
            await slow.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head));
            using var answer = new StreamReader(slow.GetStream());
            Assert.Equal("HTTP/1.1 100 Continue", await answer.ReadLineAsync());
            Assert.Equal(0, shared.Answers.Used);

            await slow.GetStream().WriteAsync(new byte[1_000_000]);
            await Until.TrueAsync("the received bytes are counted", () => shared.Answers.Used > 0);
        }

        await Until.TrueAsync("the memory is released", () => shared.Answers.Used == 0);
    }

    [Fact]
    public async Task LongWork_SendsSpaces_UntilItsResult()
    {
        var (time, work, body) = (new FakeTimeProvider(), new TaskCompletionSource<int>(), new MemoryStream());
        var http = new DefaultHttpContext { Response = { Body = body } };
        var waiting = XmlAnswer.KeepAliveAsync(http, work.Task, time);
        Assert.Equal(0, body.Length);

        time.Advance(TimeSpan.FromSeconds(10));
        await Until.TrueAsync("the response has started", () => body.Length > 0);
        work.SetResult(7);

        Assert.Equal(7, await waiting);
        Assert.Equal("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n ", Encoding.UTF8.GetString(body.ToArray()));
    }
}
