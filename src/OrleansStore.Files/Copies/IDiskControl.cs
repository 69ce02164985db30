using System.Collections.Immutable;

namespace OrleansStore.Files.Copies;

/// <summary>Gives orders to the disks of all datacenters. It knows nothing of records. Safe for concurrent use.</summary>
/// <remarks>A method throws <see cref="StoreException"/> with <see cref="ErrorCode.Unavailable"/> if the disk does not answer.</remarks>
internal interface IDiskControl
{
    /// <summary>The disks that have reported since this process started.</summary>
    ImmutableArray<DiskReport> Reports { get; }

    /// <summary>Has a disk fetch a block from its copies, verify it and sync it. Frames may come from different copies.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.FileDamaged"/>: a frame is bad in all copies; <see cref="ErrorCode.DiskFull"/>.</exception>
    ValueTask FetchAsync(BlockHome home, BlockRecord block, DiskId target, CopyId copy, CancellationToken cancellationToken);

    /// <summary>Has a disk read a copy, and returns whether it is there and whole.</summary>
    ValueTask<bool> VerifyAsync(BlockHome home, BlockRecord block, BlockCopy copy, CancellationToken cancellationToken);

    /// <summary>Has a disk delete copies that have left their records, or that can never be named. A copy that is not there is ignored.</summary>
    ValueTask DropAsync(BlockHome home, DiskId disk, ImmutableArray<CopyId> copies, CancellationToken cancellationToken);
}
