using OrleansStore.Diagnostics;

namespace OrleansStore.Files.Blocks;

/// <summary>A pooled buffer for one encoded frame. It returns to its pool when each of its owners has disposed of it exactly once.</summary>
/// <remarks>A frame with several owners must not be changed. The object is reused, so an owner must not touch it after disposing of it.</remarks>
internal sealed class Frame(BlockPool pool) : IDisposable
{
    private int _owners;
    private int _length;

    /// <summary>The whole buffer, of <see cref="FrameFormat.MaxBytes"/>. Encoding and decoding may replace it with another one.</summary>
    public byte[] Buffer { get; set; } = AllocateBuffer();

    /// <summary>The length of the encoded frame in <see cref="Buffer"/>. It is 0 for a new frame, and for one that could not be read.</summary>
    public int Length
    {
        get => _length;
        set
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)value, (uint)FrameFormat.MaxBytes, nameof(value));
            _length = value;
        }
    }

    /// <summary>The encoded frame.</summary>
    public ReadOnlyMemory<byte> Bytes => Buffer.AsMemory(0, _length);

    public PoolShare Share { get; private set; }

    /// <summary>Allocates on the pinned heap, so that the garbage collector never copies the buffer from one generation to the next.</summary>
    public static byte[] AllocateBuffer() => GC.AllocateUninitializedArray<byte>(FrameFormat.MaxBytes, pinned: true);

    /// <summary>Replaces the content with an encoded frame of at most <see cref="FrameFormat.MaxBytes"/>.</summary>
    public void CopyFrom(ReadOnlySpan<byte> encoded)
    {
        Length = encoded.Length;
        encoded.CopyTo(Buffer);
    }

    /// <summary>Adds an owner.</summary>
    public Frame Retain()
    {
        Invariant.Check(Interlocked.Increment(ref _owners) > 1, $"A frame was retained after its release.");
        return this;
    }

    public void Dispose()
    {
        var owners = Interlocked.Decrement(ref _owners);
        Invariant.Check(owners >= 0, $"A frame was released more often than it was retained.");
        if (owners == 0)
        {
            pool.Return(this);
        }
    }

    /// <summary>Gives the frame to its first owner. Only the pool calls this.</summary>
    public Frame Lend(PoolShare share)
    {
        (Share, _owners, _length) = (share, 1, 0);
        return this;
    }
}
