using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Etcd;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;

namespace OrleansStore.Protocols.Tests;

/// <summary>A real server echoes a body, but reads it only when the test allows. The test also holds the memory of other connections.</summary>
[Trait("Category", "Integration")]
public sealed class Http2InputTests
{
    private const int BudgetBytes = 16 << 20;
    private const int OtherBytes = BudgetBytes / 2;
    private const int MaxStreams = 80;

    private readonly byte[] _body = RandomNumberGenerator.GetBytes(500_000);
    private readonly Http2Budget _budget = new(BudgetBytes, MaxStreams);
    private readonly DrainingFakeTime _time = new();
    private readonly TaskCompletionSource _mayRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Func<HttpClient>? _connect;

    [Theory, InlineData(false), InlineData(true)]
    public Task UnreadBody_Counts_UntilItIsRead(bool usesTls) => UploadAsync(usesTls, otherBytes: 0, async (response, _) =>
    {
        await Until.TrueAsync("the whole body is buffered", () => _budget.Bytes >= _body.Length);
        _mayRead.SetResult();

        Assert.Equal(_body, await response);
        await Until.TrueAsync("the idle connection holds nothing", () => _budget.Bytes == 0);
    });

    // The fake clock is not advanced, so only the request's own reads can resume the connection.
    // The echo also needs the client's window updates.
    [Theory, InlineData(false), InlineData(true)]
    public Task PausedConnection_Resumes_AsItsRequestReads(bool usesTls) => UploadAsync(usesTls, OtherBytes, async (response, _) =>
    {
        await WaitForPauseAsync();
        _mayRead.SetResult();

        Assert.Equal(_body, await response);
    });

    [Fact]
    public Task PausedConnection_Resumes_WhenOthersReleaseMemory() => UploadAsync(usesTls: false, OtherBytes, async (response, _) =>
    {
        await WaitForPauseAsync();
        _budget.AddBytes(-OtherBytes);

        await AdvanceUntilAsync("the whole body is buffered", TimeSpan.FromMilliseconds(10), () => _budget.Bytes >= _body.Length);
        _budget.AddBytes(OtherBytes);
        _mayRead.SetResult();
        Assert.Equal(_body, await response);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task PausedConnection_IsClosedAtLast(bool usesTls) => UploadAsync(usesTls, OtherBytes, async (response, limit) =>
    {
        var started = _time.GetTimestamp();

        await AdvanceUntilAsync("the connection is refused", TimeSpan.FromSeconds(1), () => limit.Refused > 0);

        Assert.InRange(_time.GetElapsedTime(started), Http2Input.MaxPause, TimeSpan.MaxValue);
        await Assert.ThrowsAsync<HttpRequestException>(() => response);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Connection_IsClosed_WhenTheBudgetIsUsedUp(bool usesTls) => UploadAsync(usesTls, BudgetBytes, async (response, limit) =>
    {
        await Assert.ThrowsAsync<HttpRequestException>(() => response);

        Assert.NotEqual(0, limit.Refused);
    });

    [Fact]
    public Task Connection_IsClosed_WhenItOpensTooManyStreams() => ServeAsync(usesTls: false, otherBytes: 0, async (client, limit) =>
    {
        var responses = Enumerable.Range(0, MaxStreams).Select(_ => SendAsync(client, [1])).ToList();
        await Until.TrueAsync("the streams are open", () => _budget.Streams == MaxStreams);
        Assert.Equal(0, limit.Refused);

        await Assert.ThrowsAsync<HttpRequestException>(() => Task.WhenAll([.. responses, SendAsync(client, [1])]));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task FinishedStreams_MakeRoomForOthers(bool usesTls) => ServeAsync(usesTls, otherBytes: 0, async (client, limit) =>
    {
        _mayRead.SetResult();
        for (var number = 0; number < 3 * MaxStreams; number++)
        {
            Assert.Equal(_body[..(100 * number)], await SendAsync(client, _body[..(100 * number)]));
        }

        Assert.Equal(0, limit.Refused);
    });

    [Theory, InlineData(false, 5), InlineData(true, 3)]
    public Task Connection_CountsAsSeveral(bool usesTls, int fitting) => ServeAsync(usesTls, otherBytes: 0, async (last, limit) =>
    {
        _mayRead.SetResult();
        var clients = Enumerable.Range(0, fitting).Select(_ => _connect!()).ToList();
        foreach (var client in clients)
        {
            await SendAsync(client, [1]);
        }

        await Assert.ThrowsAnyAsync<Exception>(() => SendAsync(last, [1]));
        Assert.NotEqual(0, limit.Refused);
        clients.ForEach(static client => client.Dispose());
    });

    private Task<TimeSpan> WaitForPauseAsync() => Until.TrueAsync("the connection pauses", () => _budget.Bytes > OtherBytes + Http2Budget.FrameBytes);

    private Task<TimeSpan> AdvanceUntilAsync(string condition, TimeSpan step, Func<bool> check) => Until.TrueAsync(condition, () =>
    {
        _time.Advance(step);
        return check();
    });

    private async Task EchoAsync(HttpContext http)
    {
        await _mayRead.Task.WaitAsync(http.RequestAborted);
        using var copy = new MemoryStream();
        await http.Request.Body.CopyToAsync(copy);
        await http.Response.Body.WriteAsync(copy.ToArray());
    }

    private Task UploadAsync(bool usesTls, long otherBytes, Func<Task<byte[]>, ConnectionLimit, Task> check) =>
        ServeAsync(usesTls, otherBytes, (client, limit) => check(SendAsync(client, _body), limit));

    private async Task ServeAsync(bool usesTls, long otherBytes, Func<HttpClient, ConnectionLimit, Task> check)
    {
        _budget.AddBytes(otherBytes);
        using var folder = new TestFolder();
        using var authority = new TestAuthority();
        var (chain, key) = authority.Issue("localhost");
        await File.WriteAllTextAsync(folder.Child("pem"), $"{chain}\n{key}");
        using var tls = new HttpTlsOptions(folder.Child("pem"), folder.Child("pem")).Load("one", NullLoggerFactory.Instance, TimeProvider.System);
        using var limit = new ConnectionLimit("http", int.MaxValue, _time, NullLoggerFactory.Instance) { Http2 = _budget, MemoryCapacity = 15 };
        var builder = StoreHttpServer.CreateBuilder(NullLoggerFactory.Instance);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore(limit);
            server.ListenForEtcd(new IPEndPoint(IPAddress.Loopback, 0), usesTls ? tls : null);
            server.Limits.Http2.InitialStreamWindowSize = 2 * _body.Length;
        });
        await using var app = builder.Build();
        app.Run(EchoAsync);
        await app.StartAsync();

        _connect = () => CreateClient(authority, new Uri(app.Urls.First()));
        using (var client = _connect())
        {
            await check(client, limit);
        }

        await Until.TrueAsync("the connection has ended", () => limit.Count == 0);
        Assert.Equal((otherBytes, 0L), (_budget.Bytes, _budget.Streams));
    }

    private static async Task<byte[]> SendAsync(HttpClient client, byte[] body)
    {
        using var content = new ByteArrayContent(body);
        using var response = await client.PostAsync(client.BaseAddress, content);
        return await response.Content.ReadAsByteArrayAsync();
    }

    private static HttpClient CreateClient(TestAuthority authority, Uri address)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority.Certificate);
        return new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } })
        {
            BaseAddress = address,
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            DefaultRequestHeaders = { Host = "localhost" },
        };
    }
}
