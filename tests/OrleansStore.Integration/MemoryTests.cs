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
    public async Task Records_OutgrowTheHeap_AndSurviveARestart()
    {
        // The three copies take twice the heap.
        const int Count = 2_000;
        var value = new string('v', 100_000);
        await using (var first = Run(limit: 300 * Megabyte))
        {
            using var client = new StoreClient((await first.ReadyAsync(Cluster.Size))[0]);
            for (var i = 0; i < Count; i++)
            {
                Assert.Equal(HttpStatusCode.Created, (await WriteAsync(client, "PUT", $"/v1/kv/{i}", value)).Status);
            }

            Assert.Equal(0, await first.TerminateAsync());
        }

        await using var second = Run(limit: 300 * Megabyte);
        using var again = new StoreClient((await second.ReadyAsync(Cluster.Size))[1]);
        for (var i = 0; i < Count; i++)
        {
            Assert.Equal(HttpStatusCode.OK, (await again.SendAsync("GET", $"/v1/kv/{i}")).Status);
        }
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

    /// <summary>Repeats a write while it must wait for a flush or a garbage collection.</summary>
    private static async Task<Answer> WriteAsync(StoreClient client, string method, string path, string? value = null)
    {
        Answer answer = null!;
        await Until.TrueAsync("the write is not throttled", async () =>
            (answer = await client.SendAsync(method, path, value)).Status != HttpStatusCode.ServiceUnavailable
            || answer["code"] is not ("throttled" or "memory-full"));
        return answer;
    }

    private SiloRun Run(int limit) =>
        new(_folder.Path, $"--engine embedded --http-port 0 --peer-port {_peerPort}", ("DOTNET_GCHeapHardLimit", $"{limit:x}"));
}
