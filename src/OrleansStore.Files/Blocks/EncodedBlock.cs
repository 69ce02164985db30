using System.Collections.Immutable;
using OrleansStore.Diagnostics;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Blocks;

/// <summary>A complete block in memory. Its frames return to the pool when each owner has disposed of it exactly once. Safe for concurrent use.</summary>
internal sealed class EncodedBlock(BlockShape shape, ReadOnlyMemory<byte> key, Frame[] frames) : IDisposable
{
    private int _owners = 1;

    public BlockShape Shape => shape;

    /// <summary>The frames, in order. They must not be changed or decoded.</summary>
    public ReadOnlyMemory<Frame> Frames => frames;

    /// <summary>The length of all encoded frames.</summary>
    public int EncodedBytes { get; } = frames.Sum(static frame => frame.Length);

    /// <summary>Returns the record of the block, which has its key.</summary>
    public BlockRecord ToRecord(ImmutableArray<BlockCopy> copies) => new(shape.Id, shape.Length, key, copies);

    /// <summary>Adds an owner, such as a copy that may outlast the request.</summary>
    public EncodedBlock Retain()
    {
        Invariant.Check(Interlocked.Increment(ref _owners) > 1, $"Block {shape.Id} was retained after its release.");
        return this;
    }

    public void Dispose()
    {
        var owners = Interlocked.Decrement(ref _owners);
        Invariant.Check(owners >= 0, $"Block {shape.Id} was released more often than it was retained.");
        if (owners == 0)
        {
            Array.ForEach(frames, static frame => frame.Dispose());
        }
    }
}
