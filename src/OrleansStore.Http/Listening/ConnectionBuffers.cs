using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using OrleansStore.Service.Memory;

namespace OrleansStore.Http.Listening;

/// <summary>The buffers of the connections of one server. It keeps a bounded number of free ones. Safe for concurrent use.</summary>
/// <remarks>
/// Kestrel's own pools keep their peak for many minutes, and those of four fronts can fill a small heap. Half of the memory is in large buffers, and small
/// ones are lent when those are all in use.
/// </remarks>
internal sealed class ConnectionBuffers(long maxFreeBytes) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 4096;

    private readonly ConcurrentQueue<Block> _free = new();
    private readonly LargeBuffers _large = new(maxFreeBytes / 2);
    private long _freeBytes;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);

        // An account pays for a whole buffer, however little it holds.
        var account = ReadAheadAccount.Current;
        if (account is null && _large.TryRent() is { } large)
        {
            return large;
        }

        if (_free.TryDequeue(out var block))
        {
            Interlocked.Add(ref _freeBytes, -BlockBytes);
        }

        block ??= new Block(this);
        block.Account = account;
        block.Account?.Add(BlockBytes);
        return block;
    }

    protected override void Dispose(bool disposing)
    {
        // The listeners share this pool, and it holds only managed memory.
    }

    private void Return(Block block)
    {
        block.Account?.Add(-BlockBytes);
        block.Account = null;
        if (Volatile.Read(ref _freeBytes) < maxFreeBytes / 2)
        {
            Interlocked.Add(ref _freeBytes, BlockBytes);
            _free.Enqueue(block);
        }
    }

    private sealed class Block(ConnectionBuffers pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes);

        public ReadAheadAccount? Account { get; set; }

        public void Dispose() => pool.Return(this);
    }
}
