using OrleansStore.Files.Blocks;

namespace OrleansStore.Files.Transfer;

/// <summary>Operations on lists that own their frames.</summary>
internal static class FrameLists
{
    /// <summary>Disposes of the frames and empties the list.</summary>
    public static void Release(this List<Frame> frames)
    {
        frames.ForEach(static frame => frame.Dispose());
        frames.Clear();
    }
}
