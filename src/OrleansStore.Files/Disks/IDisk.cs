using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Disks;

/// <summary>A disk that this silo serves. It knows nothing of records. Safe for concurrent use, and no call blocks the caller's thread.</summary>
/// <remarks>
/// A method throws <see cref="StoreException"/> with <see cref="ErrorCode.Unavailable"/> if the disk cannot do the work. That says nothing about a copy. A call
/// never ends while it still uses the caller's frames, even if it is cancelled.
/// </remarks>
internal interface IDisk : IAsyncDisposable
{
    DiskId Id { get; }

    /// <summary>Whether every silo of the datacenter serves this disk under the same id.</summary>
    bool IsShared { get; }

    /// <summary>The space, load and state of the disk.</summary>
    DiskState State { get; }

    /// <summary>Measures the space and updates <see cref="State"/>. If that fails, the disk accepts no copies until a measurement succeeds.</summary>
    ValueTask MeasureAsync(CancellationToken cancellationToken);

    /// <summary>Begins a copy. The caller disposes of the writer.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="block">The block.</param>
    /// <param name="isCached">Whether the copy is likely to be read soon. Otherwise it may bypass the page cache.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.DiskFull"/>, or <see cref="ErrorCode.Unavailable"/> if it is draining or has failed.</exception>
    ICopyWriter BeginCopy(CopyName copy, BlockShape block, bool isCached = false);

    /// <summary>Reads consecutive frames without verifying them. A frame that cannot be read gets the length 0, which no verification accepts.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="block">The block.</param>
    /// <param name="firstFrame">The number of the first frame.</param>
    /// <param name="frames">Frames that the caller has rented. They must not reach past the end of the block.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>False if the disk does not have the copy.</returns>
    ValueTask<bool> ReadAsync(CopyName copy, BlockShape block, int firstFrame, ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken);

    /// <summary>Reads a whole copy, from the device if possible, and verifies it.</summary>
    ValueTask<CopyCondition> VerifyAsync(CopyName copy, BlockShape block, CancellationToken cancellationToken);

    /// <summary>Returns the stored bytes of a copy, or 0 if it is encrypted or gone. It needs no record.</summary>
    ValueTask<long> MeasurePlaintextAsync(ListedCopy copy, CancellationToken cancellationToken);

    /// <summary>Deletes copies. A copy that is not there is ignored. A power failure may bring a copy back, which the sweep then removes.</summary>
    ValueTask DropAsync(IReadOnlyList<ListedCopy> copies, CancellationToken cancellationToken);

    /// <summary>Lists the keyspaces for which the disk may hold copies.</summary>
    ValueTask<IReadOnlyList<KeyspaceId>> ListKeyspacesAsync(CancellationToken cancellationToken);

    /// <summary>Lists the shards of a keyspace in which the disk may hold copies, in order.</summary>
    ValueTask<IReadOnlyList<byte>> ListShardsAsync(KeyspaceId keyspace, CancellationToken cancellationToken);

    /// <summary>Lists the copies of one shard. It also removes the temporary files of writers that no longer exist.</summary>
    ValueTask<IReadOnlyList<ListedCopy>> ListAsync(KeyspaceId keyspace, byte shard, CancellationToken cancellationToken);

    /// <summary>Sets a copy aside, or puts it back in place if <paramref name="asideSince"/> is null. A copy that is not there is ignored.</summary>
    ValueTask SetAsideAsync(ListedCopy copy, WallTime? asideSince, CancellationToken cancellationToken);

    /// <summary>Deletes all copies of a keyspace.</summary>
    ValueTask DropKeyspaceAsync(KeyspaceId keyspace, CancellationToken cancellationToken);

    /// <summary>Reads the bytes in which the scrub keeps its place; empty if there are none.</summary>
    ValueTask<byte[]> ReadScrubPositionAsync(CancellationToken cancellationToken);

    /// <summary>Atomically replaces the bytes in which the scrub keeps its place.</summary>
    ValueTask WriteScrubPositionAsync(byte[] position, CancellationToken cancellationToken);
}
