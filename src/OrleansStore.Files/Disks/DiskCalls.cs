using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Disks;

/// <summary>Short forms of the calls of a disk.</summary>
internal static class DiskCalls
{
    /// <summary>Stores a block that is complete in memory, and returns when the copy is durable.</summary>
    /// <remarks>Only the silo that received the upload has such a block. Its caller is the most likely reader, so the copy stays in the page cache.</remarks>
    public static async ValueTask StoreAsync(this IDisk disk, CopyName copy, EncodedBlock block, CancellationToken cancellationToken)
    {
        await using var writer = disk.BeginCopy(copy, block.Shape, isCached: true);
        await writer.CommitAsync(block.Frames, cancellationToken);
    }

    /// <summary>Deletes copies of one content. A copy that is not there is ignored.</summary>
    public static ValueTask DropAsync(this IDisk disk, BlockHome home, IEnumerable<CopyId> copies, CancellationToken cancellationToken) =>
        disk.DropAsync([.. copies.Select(id => new ListedCopy(new CopyName(home, id)))], cancellationToken);
}
