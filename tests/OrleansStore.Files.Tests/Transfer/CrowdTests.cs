using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using static OrleansStore.Embedded.Testing.ClusterCalls;

namespace OrleansStore.Files.Tests.Transfer;

// SeaweedFS 401 and 1183, MinIO 6904: many transfers at once must be refused or served, and must not use up the memory.
[Trait("Category", "Slow")]
public sealed class CrowdTests
{
    private const int Callers = 1000;

    [Fact]
    public void ThousandSlowUploadsAndReaders_AreServedOrThrottled_AndFreeAllMemory()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { Blocks = new BlockOptions { PoolBytes = 16 << 20 } });
        var (upload, download) = (RandomBytes(80_000), RandomBytes(400_000, seed: 2));
        cluster.Put(1, "popular", download);

        // The readers get their bytes over the link, against the direction of the uploads.
        var local = cluster.BlocksOf(1, "popular")[0].Record.CopyIn(1);
        cluster.Damage(local, frame: 0);
        var uploads = Enumerable.Range(0, Callers).Select(i => Begin(1 + (i % 2), i, () => UploadAsync(1 + (i % 2), $"f{i}"))).ToList();
        var reads = Enumerable.Range(0, Callers).Select(i => Begin(1, i, ReadAsync)).ToList();
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        var began = cluster.Now;
        cluster.Put(1, "small", [1]);
        Assert.InRange((cluster.Now - began).TotalMilliseconds, 0, 50);
        Assert.InRange(uploads.Count(task => cluster.Finish(task)), 100, Callers - 1);
        Assert.InRange(reads.Count(task => cluster.Finish(task)), 50, Callers - 1);
        cluster.AssertClean();
        Assert.Equal(3, cluster.Put(1, "afterwards", download).Durability);

        Task<bool> Begin(int through, int milliseconds, Func<Task> work) => cluster.Begin(through, async () =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), cluster.ProcessOf(through).Time);
            try
            {
                await work();
                return true;
            }
            catch (StoreException refusal) when (refusal.Code == ErrorCode.Throttled)
            {
                return false;
            }
        });

        async Task UploadAsync(int through, string path)
        {
            await using var body = new SlowStream(upload, cluster.ProcessOf(through).Time);
            await cluster.ExecuteAsync(through, new PutFileRequest(path, new FileBody(body), FileDescription.None, FileTerms.None));
        }

        async Task ReadAsync()
        {
            using var file = await cluster.ExecuteAsync(1, new OpenFileRequest("popular"));
            var offset = 0;
            await foreach (var piece in file!.ReadAsync(0, download.Length, CancellationToken.None))
            {
                await Task.Delay(TimeSpan.FromSeconds(1), cluster.ProcessOf(1).Time);
                Assert.True(piece.Span.SequenceEqual(download.AsSpan(offset, piece.Length)));
                offset += piece.Length;
            }

            Assert.Equal(download.Length, offset);
        }
    }

    /// <summary>Gives 16 kB each second.</summary>
    private sealed class SlowStream(byte[] bytes, TimeProvider time) : MemoryStream(bytes)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = Read(buffer.Span[..Math.Min(buffer.Length, 16_000)]);
            await Task.Delay(TimeSpan.FromSeconds(count / 16_000.0), time, cancellationToken);
            return count;
        }
    }
}
