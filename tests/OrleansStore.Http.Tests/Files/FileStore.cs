using System.Runtime.CompilerServices;
using OrleansStore.Files;
using OrleansStore.Files.Copies;
using OrleansStore.Http.Tests.Access;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Service.Routing;

namespace OrleansStore.Http.Tests.Files;

/// <summary>A real store of one datacenter with small blocks, whose reads of blocks can be made to fail.</summary>
public sealed class FileStore : AccessFixture, IBlockStore
{
    internal const int BlockBytes = 128 * 1024;

    private IBlockStore _blocks = null!;
    private int _openReads;

    public FileStore() => (Names, Mode) = (["files"], AccessMode.Off);

    /// <summary>Blocks of this length are damaged.</summary>
    internal int DamagedLength { get; set; }

    /// <summary>The reads of blocks that have begun and have not been disposed of.</summary>
    internal int OpenReads => Volatile.Read(ref _openReads);

    internal static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        var router = ((StoreRouter)Store).DefaultKeyspace;
        var runtime = FileRuntime.Of(router);
        _blocks = runtime.Blocks;
        router.Environment.Files = runtime with { Blocks = this, Options = runtime.Options with { BlockBytes = BlockBytes } };
    }

    /// <summary>Writes a file, which must succeed.</summary>
    internal async Task<TestReply> PutAsync(string path, byte[] bytes)
    {
        var reply = await SendAsync("PUT", $"/v1/files/{path}", bytes);
        Assert.True(reply.Status is 200 or 201, reply.Text);
        return reply;
    }

    internal async Task<TestReply> SendAsync(string method, string target, byte[] body)
    {
        using var client = await Host.ConnectAsync();
        await client.SendAsync($"{method} {target} HTTP/1.1\r\nHost: localhost\r\nOrleansStore-Timeout: 30000\r\nContent-Length: {body.Length}\r\n\r\n");
        await client.SendAsync(body);
        return await client.ReadAsync();
    }

    bool IBlockStore.WantsMoreBlocks => _blocks.WantsMoreBlocks;

    IBlockDraft IBlockStore.Begin(KeyspaceId keyspace, int maxBytes, bool isFirst) => _blocks.Begin(keyspace, maxBytes, isFirst);

    IBlockDraft IBlockStore.BeginEncrypted(KeyspaceId keyspace, int maxBytes) => _blocks.BeginEncrypted(keyspace, maxBytes);

    async IAsyncEnumerable<ReadOnlyMemory<byte>> IBlockStore.ReadAsync(
        BlockHome home, BlockRecord block, int offset, int length, Action<BlockCopy> reportDamage, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _openReads);
        try
        {
            await foreach (var piece in _blocks.ReadAsync(home, block, offset, length, reportDamage, cancellationToken))
            {
                yield return block.Length == DamagedLength ? throw new StoreException(ErrorCode.FileDamaged, "The test damaged this block.") : piece;
            }
        }
        finally
        {
            Interlocked.Decrement(ref _openReads);
        }
    }
}
