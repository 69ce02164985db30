using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Blocks;

/// <summary>The facts about a block that are needed to store and verify its frames. It has no key, so it can be sent to any disk.</summary>
/// <param name="Id">The id of the block.</param>
/// <param name="Length">The number of plain bytes, from 1 to <see cref="FileLimits.MaxBlockBytes"/>.</param>
internal readonly record struct BlockShape(BlockId Id, int Length)
{
    public bool IsValid => Length is > 0 and <= FileLimits.MaxBlockBytes;

    public int FrameCount => (Length + FrameFormat.PlainBytes - 1) / FrameFormat.PlainBytes;

    /// <summary>An upper bound of the length of all encoded frames.</summary>
    public int MaxEncodedBytes => Length + (FrameCount * FrameFormat.MaxOverheadBytes);

    public static BlockShape Of(BlockRecord block) => new(block.Id, block.Length);

    /// <summary>Returns the number of plain bytes in a frame. Only the last frame can be short.</summary>
    public int PlainBytesOf(int frame) => Math.Min(FrameFormat.PlainBytes, Length - (frame * FrameFormat.PlainBytes));

    /// <summary>Checks that the block is valid and has a range of frames.</summary>
    /// <exception cref="ArgumentException">It does not.</exception>
    public void Require(int firstFrame, int count)
    {
        if (!IsValid || firstFrame < 0 || count > FrameCount - firstFrame)
        {
            throw new ArgumentException($"Block {Id} of {Length} bytes is not valid, or does not have {count} frames from frame {firstFrame}.");
        }
    }

    /// <summary>Checks that a writer may add frames: not too many, and all that remain if they are its last.</summary>
    /// <exception cref="ArgumentException">It may not.</exception>
    public void RequireNext(int written, int count, bool isLast)
    {
        if (written + count > FrameCount || (isLast && written + count < FrameCount))
        {
            throw new ArgumentException($"Block {Id} has {FrameCount} frames, not {written + count}.");
        }
    }
}
