using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Builder;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Files;

/// <summary>The streaming of bodies in both directions, with callers that are slow or go away.</summary>
[Trait("Category", "Integration")]
public sealed class FileTransferTests(FileStore store) : IClassFixture<FileStore>
{
    private const int Block = FileStore.BlockBytes;
    private const int Size = (2 * Block) + 1000;

    private TestHost Host => store.Host;

    [Fact]
    public async Task ChunkedBodyAboveTheLimitOfValues_ComesBackWhole()
    {
        var bytes = FileStore.RandomBytes(StoreLimits.DefaultMaxValueBytes + 1);
        using var client = await Host.ConnectAsync();
        await client.SendAsync("PUT /v1/files/chunked HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n");
        Assert.Equal(100, (await client.ReadAsync()).Status);
        foreach (var chunk in bytes.Chunk(100_003))
        {
            await client.SendAsync([.. Encoding.ASCII.GetBytes($"{chunk.Length:x}\r\n"), .. chunk, .. "\r\n"u8]);
        }

        await client.SendAsync("0\r\n\r\n");

        Assert.Equal(201, (await client.ReadAsync()).Status);
        Assert.Equal(bytes, (await client.ExchangeAsync("GET /v1/files/chunked HTTP/1.1")).Body);
        var blocks = (await Host.GetAsync("/v1/files/chunked?blocks=true")).Json["blocks"]!.AsArray();
        Assert.Equal(bytes.Length, blocks.Sum(static block => (int)block!["size"]!));
        Assert.All(blocks, static block => Assert.Equal("files", (string?)Assert.Single(block!["copies"]!.AsArray())!["datacenter"]));
    }

    [Fact]
    public async Task Range_SelectsBytes_AsRfc9110Says()
    {
        var bytes = FileStore.RandomBytes(Size);
        var tag = (await store.PutAsync("ranges", bytes)).Header("ETag")!;
        (string Range, int Offset, int Length)[] partial =
        [
            ("0-0", 0, 1), ($"{Block - 1}-{Block}", Block - 1, 2), ($"{Size - 1}-", Size - 1, 1), ("-8", Size - 8, 8), ($"-{Size + 1}", 0, Size),
            ($"5-{long.MaxValue}", 5, Size - 5),
        ];
        foreach (var (range, offset, length) in partial)
        {
            var reply = await Host.GetAsync("/v1/files/ranges", ("Range", $"bytes={range}"), ("If-Range", tag));
            Assert.Equal((206, $"bytes {offset}-{offset + length - 1}/{Size}"), (reply.Status, reply.Header("Content-Range")));
            Assert.Equal(bytes[offset..(offset + length)], reply.Body);
        }

        foreach (var range in new[] { $"{Size}-", "-0" })
        {
            var reply = await Host.GetAsync("/v1/files/ranges", ("Range", $"bytes={range}"));
            Assert.Equal($"bytes */{Size}", reply.AssertProblem(416, "range-not-satisfiable").Header("Content-Range"));
        }

        (string Range, string Tag)[] ignored =
        [
            ("bytes=0-1,5-6", tag), ("bytes=2-1", tag), ("lines=0-1", tag), ("bytes=0-1", "\"999999999\""), ("bytes=0-1", $"W/{tag}"),
            ("bytes=0-1", "Sun, 06 Nov 2094 08:49:37 GMT"),
        ];
        foreach (var (range, ifRange) in ignored)
        {
            var reply = await Host.GetAsync("/v1/files/ranges", ("Range", range), ("If-Range", ifRange));
            Assert.Equal((200, Size), (reply.Status, reply.Body.Length));
        }
    }

    [Theory, InlineData("bytes=0-", 416), InlineData("bytes=-0", 416), InlineData("bytes=-5", 200)]
    public async Task RangeOfAnEmptyFile_IsNeverPartial(string range, int status)
    {
        await store.PutAsync("empty", []);

        Assert.Equal(status, (await Host.GetAsync("/v1/files/empty", ("Range", range))).Status);
    }

    [Fact]
    public async Task DamagedBlock_IsAnErrorAtTheStart_AndCutsTheConnectionLater()
    {
        await store.PutAsync("damaged", FileStore.RandomBytes((4 * Block) + 777));
        store.DamagedLength = 777;

        var atTheStart = await Host.GetAsync("/v1/files/damaged", ("Range", "bytes=-10"));
        var later = await Record.ExceptionAsync(() => Host.GetAsync("/v1/files/damaged"));

        Assert.Null(atTheStart.AssertProblem(500, "file-damaged").Header("Content-Range"));
        Assert.IsType<HttpRequestException>(later);
        Assert.Contains(Host.Complaints, static line => line.Contains("cut off with FileDamaged", StringComparison.Ordinal));
        await Until.TrueAsync("all reads have ended", () => store.OpenReads == 0);
    }

    [Theory]
    [InlineData("Content-Length: 999999", "", "")]
    [InlineData("Transfer-Encoding: chunked", "50000\r\n", "")]
    [InlineData("Transfer-Encoding: chunked", "403e8\r\n", "\r\n")]
    [InlineData("Transfer-Encoding: chunked", "403e8\r\n", "\r\nzz\r\n")]
    public async Task BodyThatBreaksOff_ChangesNothing(string framing, string before, string after)
    {
        await using var host = await TestHost.StartAsync(store.Store);
        await store.PutAsync("broken", "old"u8.ToArray());
        using (var client = await host.ConnectAsync())
        {
            await client.SendAsync($"PUT /v1/files/broken HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n{framing}\r\n\r\n");
            Assert.Equal(100, (await client.ReadAsync()).Status);
            await client.SendAsync([.. Encoding.ASCII.GetBytes(before), .. FileStore.RandomBytes(Size), .. Encoding.ASCII.GetBytes(after)]);
            client.FinishSending();
            await client.EndsAsync();
        }

        await Until.TrueAsync("the connection is closed", () => host.Connections == 0);
        Assert.Equal("old", (await Host.GetAsync("/v1/files/broken")).Text);
        Assert.Empty(host.Complaints);
    }

    [Fact]
    public async Task StalledBody_HoldsNoSlot_AndEndsAtItsDeadline()
    {
        await using var host = await TestHost.StartAsync(store.Store, new() { MaxConcurrentRequests = 1 });
        using var client = await host.ConnectAsync();
        await client.SendAsync("PUT /v1/files/stalled HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        Assert.Equal(100, (await client.ReadAsync()).Status);

        // The server sends 100 Continue just before it gives up the slot.
        await Until.TrueAsync("the stalled upload has left its slot", async () => (await host.GetAsync("/v1/files/stalled")).Status == 404);

        using var hasty = await Host.ConnectAsync();
        var late = await hasty.ExchangeAsync("PUT /v1/files/stalled HTTP/1.1\nOrleansStore-Timeout: 50\nContent-Length: 2", "1");
        Assert.Equal("close", late.AssertProblem(503, "unavailable").Header("Connection"));
        await client.SendAsync("12");
        Assert.Equal(201, (await client.ReadAsync()).Status);
    }

    [Fact]
    public async Task Deadline_CountsFromTheLastProgress()
    {
        // A write to this pipe ends when the server has read it.
        var (time, body) = (new DrainingFakeTime(), new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1)));
        await using var host = await TestHost.StartAsync(store.Store, time: time, use: app => app.Use((http, next) =>
        {
            http.Request.Body = body.Reader.AsStream();
            return next(http);
        }));

        var upload = host.SendAsync("PUT", "/v1/files/trickle", new string('x', 25), ("OrleansStore-Timeout", "60000"));
        for (var i = 0; i < 25 && !upload.IsCompleted; i++)
        {
            time.Advance(TimeSpan.FromSeconds(10));
            await Task.WhenAny(upload, body.Writer.WriteAsync("x"u8.ToArray()).AsTask());
        }

        await body.Writer.CompleteAsync();
        Assert.Equal(201, (await upload).Status);
    }

    [Fact]
    public async Task EarlyRefusal_ComesInPlaceOf100Continue_OrKeepsTheConnection()
    {
        await store.PutAsync("early", []);
        using var waiting = await Host.ConnectAsync();
        using var eager = await Host.ConnectAsync();
        var body = new string('x', 3 << 20);

        var first = await waiting.ExchangeAsync("PUT /v1/files/early HTTP/1.1\nIf-None-Match: *\nExpect: 100-continue\nContent-Length: 9999999999");
        var second = await eager.ExchangeAsync($"PUT /v1/files/early HTTP/1.1\nIf-None-Match: *\nContent-Length: {body.Length}", body);

        Assert.Equal((412, "close", 412), (first.Status, first.Header("Connection"), second.Status));
        Assert.Equal(200, (await eager.ExchangeAsync("HEAD /v1/files/early HTTP/1.1")).Status);
    }

    [Theory]
    [InlineData("PUT", "", FileLimits.MaxFileBytes + 1)]
    [InlineData("POST", "?append=true", FileLimits.MaxBlockBytes + 1)]
    public async Task DeclaredLengthAboveTheLimit_IsRefusedAtOnce(string method, string query, long length)
    {
        using var client = await Host.ConnectAsync();

        (await client.ExchangeAsync($"{method} /v1/files/huge{query} HTTP/1.1\nExpect: 100-continue\nContent-Length: {length}"))
            .AssertProblem(413, "value-too-large");
    }

    [Fact]
    public async Task SlowReader_HoldsNoSlot_AndFreesItsBuffersWhenItGoes()
    {
        await using var host = await TestHost.StartAsync(store.Store, new() { MaxConcurrentRequests = 1 });
        await store.PutAsync("slow", FileStore.RandomBytes(6 * Block));
        using (var client = await host.ConnectAsync(new PausedOutput()))
        {
            await client.SendAsync("GET /v1/files/slow HTTP/1.1\r\nHost: localhost\r\n\r\n");
            await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"files\"} 262144");

            Assert.Equal(200, (await host.SendAsync("HEAD", "/v1/files/slow")).Status);
        }

        await host.AwaitMetricAsync("orleansstore_http_answer_bytes{datacenter=\"files\"} 0");
        await Until.TrueAsync("all reads have ended", () => store.OpenReads == 0);
    }
}
