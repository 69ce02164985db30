using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client.Files;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Files;

/// <summary>Transfers against servers that fail in chosen ways.</summary>
[Trait("Category", "Unit")]
public sealed class FileFailureTests
{
    // The check value of CRC-32C.
    private const string Digits = "123456789";
    private const string DigitsChecksum = "e3069283";
    private const string Written = """
        {"path":"a","revision":7,"size":9,"crc32c":"e3069283","contentType":"a/b","modified":"2026-01-01T00:00:00.000Z","bucket":1,"durability":2,
        "requestId":"k:r"}
        """;

    [Fact]
    public async Task Read_Throws_WhenTheBytesHaveAnotherChecksum()
    {
        await using var server = ScriptedServer.Answering(FileReply(200, "123456780"));
        using var store = Scripted.Connect(server);

        Assert.Equal(ErrorCode.ChecksumMismatch, await CodeOfAsync(store.Files.ReadAllBytesAsync("a")));
    }

    [Fact]
    public async Task Read_Throws_WhenTheFileHasAnotherVersionAfterAFailover()
    {
        await using var server = new ScriptedServer(request => request.Number == 0 ? FileReply(200, Digits).Truncated(4) : Rest(request, revision: 8));
        using var store = Scripted.Connect(server);

        Assert.Equal(ErrorCode.Compacted, await CodeOfAsync(store.Files.ReadAllBytesAsync("a")));
        Assert.Contains("version=7", server.Requests[^1].Target);
    }

    [Fact]
    public async Task Read_Throws_WhenAProxyIgnoresTheRange()
    {
        await using var server = ScriptedServer.Answering(FileReply(200, Digits));
        using var store = Scripted.Connect([server.Address], options => options.Timeout = TimeSpan.FromMilliseconds(20));
        await using var file = await store.Files.OpenReadAsync("a");
        await file.ReadExactlyAsync(new byte[5]);
        file.Position = 3;

        Assert.Equal(ErrorCode.Unavailable, await CodeOfAsync(file.ReadAsync(new byte[1])));
    }

    [Fact]
    public async Task Read_GivesUp_WhenNoDownloadDeliversAByte()
    {
        await using var server = ScriptedServer.Answering(FileReply(200, Digits).Truncated(Digits.Length));
        using var store = Scripted.Connect(server);

        Assert.Equal(ErrorCode.Unavailable, await CodeOfAsync(store.Files.ReadAllBytesAsync("a")));
    }

    [Theory]
    [InlineData(403, "forbidden", ErrorCode.OutcomeUnknown)]
    [InlineData(412, "precondition-failed", ErrorCode.PreconditionFailed)]
    public async Task Write_TrustsOnlyARecordedRefusal_AfterALostAttempt(int status, string code, ErrorCode expected)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Reset(), ScriptedReply.Problem(status, code));
        using var store = Scripted.Connect(server);

        Assert.Equal(expected, await CodeOfAsync(store.Files.WriteAsync("a", "123456789"u8.ToArray())));
        Assert.NotNull(Assert.Single(server.Requests.Select(request => request.IdempotencyKey).Distinct()));
        Assert.All(server.Requests, request => Assert.Contains($"crc32c={DigitsChecksum}", request.Target));
    }

    [Fact]
    public async Task Write_OutlastsItsTimeout_AndIsRetried_WhileBytesKeepMoving()
    {
        var time = new SteppedTime();
        var link = new SlowLink(time);
        var options = new StoreClientOptions { Endpoints = [new Uri("http://127.0.0.1:1")], LearnsEndpoints = false };
        using var store = new HttpStore(options, link, new SplitMix64(1), time, NullLogger<HttpStore>.Instance);

        await store.Files.WriteAsync("a", new byte[4 << 20]);

        Assert.Equal(2, link.Attempts);
    }

    [Fact]
    public void Files_AreNotSupported_ByAForeignStore()
    {
        using var store = Scripted.Connect([Scripted.Nobody()]);

        Assert.Throws<NotSupportedException>(() => ((IStore)new FaultyStore(store)).Namespace("n").Files);
    }

    [Theory]
    [InlineData(0L), InlineData(10_000L << 23), InlineData((10_000L << 23) + 1), InlineData(FileLimits.MaxFileBytes), InlineData(null)]
    public void Parts_HoldTheWholeFile(long? length)
    {
        var sizes = Enumerable.Range(1, FileLimits.MaxParts).Select(PartSizes.For(given: null, length).Of).ToList();

        Assert.True(sizes.Sum(size => (long)size) >= (length ?? (2L << 40)));
        Assert.Equal(length > 10_000L << 23, sizes[0] > FileLimits.MaxBlockBytes);
    }

    private static ScriptedReply FileReply(int status, string body, int revision = 7, params (string, string)[] headers) => ScriptedReply.Of(
        status,
        body,
        [("ETag", $"\"{revision}\""), ("OrleansStore-Crc32c", DigitsChecksum), ("OrleansStore-Modified", "2026-01-01T00:00:00.000Z"), .. headers]);

    private static ScriptedReply Rest(ScriptedRequest request, int revision) => request.Headers.GetValueOrDefault("Range") is [.., var digit, '-']
        ? FileReply(206, Digits[(digit - '0')..], revision, ("Content-Range", $"bytes {digit}-8/9"))
        : FileReply(200, Digits, revision);

    private static async Task<ErrorCode> CodeOfAsync<T>(ValueTask<T> call) => (await Assert.ThrowsAsync<StoreException>(call.AsTask)).Code;

    /// <summary>Takes 3 s for each write of a body, and breaks at the end of the first request.</summary>
    private sealed class SlowLink(SteppedTime time) : HttpMessageHandler
    {
        public int Attempts { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await request.Content!.CopyToAsync(new Sink(time), cancellationToken);
            return ++Attempts == 1 ? throw new IOException("reset") : new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(Written) };
        }

        private sealed class Sink(SteppedTime time) : MemoryStream
        {
            public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
            {
                time.Advance(TimeSpan.FromSeconds(3));
                return cancellationToken.IsCancellationRequested ? ValueTask.FromCanceled(cancellationToken) : ValueTask.CompletedTask;
            }
        }
    }
}
