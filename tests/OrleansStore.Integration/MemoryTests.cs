using System.Net;

namespace OrleansStore.Integration;

/// <summary>A process whose memory runs out: three datacenters with a heap of a few hundred megabytes.</summary>
[Trait("Category", "Slow")]
public sealed class MemoryTests : IDisposable
{
    private const int Megabyte = 1 << 20;

    private readonly TestFolder _folder = new();
    private readonly int _peerPort = FreePorts.Take(Cluster.Size);

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public async Task Writes_AreRefusedWhenMemoryIsFull_AndTakenAgainAfterDeletes_AlsoAfterARestart()
    {
        var value = new string('v', 100_000);
        var count = 0;
        await using (var first = Run(limit: 300 * Megabyte))
        {
            using var client = new StoreClient((await first.ReadyAsync(Cluster.Size))[0]);
            Answer answer;
            while ((answer = await WriteAsync(client, "PUT", $"/v1/kv/{count}", value)).Status == HttpStatusCode.Created)
            {
                count++;
                Assert.True(count < 1_000, "Three copies of as much do not fit.");
            }

            Assert.Equal((HttpStatusCode.ServiceUnavailable, "memory-full"), (answer.Status, answer["code"]));
            Assert.True(count > 100, $"It was full after {count} records.");
            Assert.Equal(HttpStatusCode.OK, (await WriteAsync(client, "PUT", "/v1/kv/0", value)).Status);
            await Until.TrueAsync("the log says so", () => first.Errors.Contains("Memory is used up", StringComparison.Ordinal));
            Assert.Equal(0, await first.TerminateAsync());
        }

        await using var second = Run(limit: 300 * Megabyte);
        using var again = new StoreClient((await second.ReadyAsync(Cluster.Size))[1]);
        for (var i = 0; i < count; i++)
        {
            Assert.Equal(HttpStatusCode.OK, (await again.SendAsync("GET", $"/v1/kv/{i}")).Status);
        }

        for (var i = 0; i < count; i++)
        {
            Assert.Equal(HttpStatusCode.NoContent, (await WriteAsync(again, "DELETE", $"/v1/kv/{i}")).Status);
        }

        await Until.TrueAsync(
            "writes are taken again", async () => (await again.SendAsync("PUT", "/v1/kv/new", value)).Status is HttpStatusCode.Created or HttpStatusCode.OK);
    }

    // Each write of a megabyte leaves several behind as garbage, in each of the three datacenters.
    [LinuxFact, Trait("Category", "Long")]
    public async Task LargeValues_ThatAreOverwritten_DoNotUseMemoryUp()
    {
        await using var run = Run(limit: 512 * Megabyte);
        using var client = new StoreClient((await run.ReadyAsync(Cluster.Size))[0]);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async writer =>
        {
            var value = new string((char)('a' + writer), Megabyte);
            for (var i = 0; i < 60; i++)
            {
                var answer = await client.SendAsync("PUT", $"/v1/kv/{(i + writer) % 10}", value);
                Assert.True(answer.Status is HttpStatusCode.Created or HttpStatusCode.OK, $"{answer}");
            }
        }));

        Assert.Equal(0, await run.TerminateAsync());
    }

    /// <summary>Repeats a write while it is throttled, as it is when the heap is nearly full and a garbage collection is pending.</summary>
    private static async Task<Answer> WriteAsync(StoreClient client, string method, string path, string? value = null)
    {
        Answer answer = null!;
        await Until.TrueAsync("the write is not throttled", async () =>
            (answer = await client.SendAsync(method, path, value)).Status != HttpStatusCode.ServiceUnavailable || answer["code"] != "throttled");
        return answer;
    }

    private SiloRun Run(int limit) =>
        new(_folder.Path, $"--engine embedded --http-port 0 --peer-port {_peerPort}", ("DOTNET_GCHeapHardLimit", $"{limit:x}"));
}
