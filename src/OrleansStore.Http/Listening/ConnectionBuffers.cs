using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;

namespace OrleansStore.Http.Listening;

/// <summary>The buffers of the connections of one server. It keeps a bounded number of free ones. Safe for concurrent use.</summary>
/// <remarks>
/// Kestrel's own pools keep their peak for many minutes, and those of four fronts can fill a small heap. Kestrel fills one buffer with each system call, so
/// half of the memory is in large buffers. Small ones are lent when those are all in use.
/// </remarks>
internal sealed class ConnectionBuffers(long maxFreeBytes) : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 4096;
    private const int LargeBlockBytes = 64 << 10;

    private readonly ConcurrentQueue<Block> _free = new();
    private readonly ConcurrentQueue<LargeBlock> _freeLarge = new();
    private long _freeBytes;

    // The large buffers that exist, whether they are free or lent. Concurrent callers may exceed the limit by one each.
    private long _largeBytes;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);

        // An account pays for a whole buffer, however little it holds.
        var account = ReadAheadAccount.Current;
        if (account is null && TryRentLarge() is { } large)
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

    private LargeBlock? TryRentLarge() =>
        _freeLarge.TryDequeue(out var block) ? block : Volatile.Read(ref _largeBytes) < maxFreeBytes / 2 ? new LargeBlock(this) : null;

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

    private sealed class LargeBlock : IMemoryOwner<byte>
    {
        private readonly ConnectionBuffers _pool;

        public LargeBlock(ConnectionBuffers pool)
        {
            _pool = pool;
            Interlocked.Add(ref pool._largeBytes, LargeBlockBytes);
            Memory = GC.AllocateUninitializedArray<byte>(LargeBlockBytes, pinned: true);
        }

        // An aborted connection may leave its buffers to the garbage collector.
        ~LargeBlock() => Interlocked.Add(ref _pool._largeBytes, -LargeBlockBytes);

        public Memory<byte> Memory { get; }

        [SuppressMessage("Usage", "CA1816", Justification = "The buffer is lent again, so it still needs its finalizer.")]
        public void Dispose() => _pool._freeLarge.Enqueue(this);
    }
}
