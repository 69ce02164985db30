using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <summary>
/// Stages snapshots and makes them current, independently of the storage backend. The bytes are the same in every backend, because datacenters send snapshots
/// to each other in their stored form.
/// </summary>
internal interface ISnapshotStaging
{
    /// <summary>Writes to a staged file. An error fails only the snapshot, never the storage.</summary>
    /// <exception cref="StoreException">The write failed.</exception>
    ValueTask WriteAsync(IFile file, long position, ReadOnlyMemory<byte> bytes);

    /// <summary>Closes and deletes a staged file.</summary>
    ValueTask DiscardAsync(IFile file);

    /// <summary>Verifies every byte of a snapshot, and checks that it is the expected snapshot.</summary>
    /// <exception cref="CorruptionException">The snapshot is damaged or is not the expected one.</exception>
    ValueTask VerifyAsync(IFile file, SnapshotDescriptor expected);

    /// <summary>Makes a complete staged file the newest snapshot of its bucket. On completion it is durable, and older ones are deleted.</summary>
    /// <returns>The new snapshot, or the existing one if it already covers at least the same entries.</returns>
    /// <exception cref="StoreException">The snapshot could not be made durable.</exception>
    ValueTask<SnapshotDescriptor> SwitchAsync(IFile file, SnapshotDescriptor snapshot);
}
