using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Service.Memory;

/// <summary>A bounded number of large buffers for sockets. Kestrel makes one system call for each buffer that it fills. Safe for concurrent use.</summary>
/// <param name="maxBytes">The limit for all buffers, whether they are free or lent. Concurrent callers may exceed it by one buffer each.</param>
internal sealed class LargeBuffers(long maxBytes)
{
    public const int BufferBytes = 64 << 10;

    private readonly ConcurrentQueue<Block> _free = new();
    private long _bytes;

    /// <summary>Returns a buffer, or null if all are lent.</summary>
    public IMemoryOwner<byte>? TryRent() => _free.TryDequeue(out var block) ? block : Volatile.Read(ref _bytes) < maxBytes ? new Block(this) : null;

    private sealed class Block : IMemoryOwner<byte>
    {
        private readonly LargeBuffers _pool;

        public Block(LargeBuffers pool)
        {
            _pool = pool;
            Interlocked.Add(ref pool._bytes, BufferBytes);
            Memory = GC.AllocateUninitializedArray<byte>(BufferBytes, pinned: true);
        }

        // An aborted connection may leave its buffers to the garbage collector.
        ~Block() => Interlocked.Add(ref _pool._bytes, -BufferBytes);

        public Memory<byte> Memory { get; }

        [SuppressMessage("Usage", "CA1816", Justification = "The buffer is lent again, so it still needs its finalizer.")]
        public void Dispose() => _pool._free.Enqueue(this);
    }
}
