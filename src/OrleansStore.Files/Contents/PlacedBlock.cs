using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Contents;

/// <summary>A block with its place in a file.</summary>
/// <param name="Key">The key of its record.</param>
/// <param name="Offset">The position of its first byte in the file.</param>
/// <param name="Record">The block.</param>
internal sealed record PlacedBlock(StoreKey Key, long Offset, BlockRecord Record)
{
    public long End => Offset + Record.Length;
}
