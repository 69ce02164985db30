using OrleansStore.Files.Blocks;

namespace OrleansStore.Files.Disks;

/// <summary>Stores one copy. Calls must not overlap. Disposing of the writer before the commit removes what it wrote, and does not throw.</summary>
/// <remarks>
/// The writer does not verify frames, so a damaged copy can be moved as it is. The caller keeps the frames, and may release them when the call has ended. Each
/// call is handed to another thread, so pass all frames that are at hand at once. A call throws <see cref="StoreException"/> with
/// <see cref="ErrorCode.DiskFull"/> or <see cref="ErrorCode.Unavailable"/>; after that the writer can only be disposed of.
/// </remarks>
internal interface ICopyWriter : IAsyncDisposable
{
    /// <summary>Writes the next frames. They are not durable yet.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken);

    /// <summary>Writes the remaining frames, if any, and returns when the copy is durable and can be read.</summary>
    ValueTask CommitAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken);
}
