using OrleansStore.Archive.Manifests;
using OrleansStore.Storage.Space;

namespace OrleansStore.Archive.Objects;

/// <summary>The size of the JSON of a manifest that a process can write or read. A manifest is held in memory as a whole.</summary>
/// <param name="memoryBytes">The memory of the process.</param>
internal readonly struct ManifestLimit(long memoryBytes)
{
    // The usual sizes in JSON, without the bytes of keys.
    private const int BucketBytes = 100;
    private const int ChunkBytes = 350;
    private const int BasisBytes = 150;
    private const int KeyBytes = 30;

    // A run holds the objects of two manifests, and then the JSON, its compressed form and the copy that it reads back.
    private long MaxWrittenBytes => Math.Min(memoryBytes / 10, ManifestFormat.MaxBytes);

    // A reader holds the stored form, the JSON and the objects.
    private long MaxReadBytes => memoryBytes / 3;

    /// <summary>Estimates the JSON of a chunk.</summary>
    public static long SizeOf(ChunkReference chunk) => ChunkBytes + (chunk.FirstKey.Length * 4L / 3);

    /// <summary>Estimates the JSON of a bucket.</summary>
    public static long SizeOf(BackupBucket bucket) => BucketBytes + bucket.AllChunks.Sum(SizeOf)
        + (bucket.Basis is { } basis ? BasisBytes + (basis.PreparedKeys?.Sum(static key => KeyBytes + (key.Bytes.Length * 4L / 3)) ?? 0) : 0);

    /// <exception cref="StoreException"><see cref="ErrorCode.ValueTooLarge"/>.</exception>
    public void RequireWritable(long bytes)
    {
        if (bytes > MaxWrittenBytes)
        {
            throw new StoreException(
                ErrorCode.ValueTooLarge,
                $"The backup was given up, because its manifest has outgrown {ByteText.Of(MaxWrittenBytes)}. The limit is a tenth of the memory of this " +
                $"process, and at most {ByteText.Of(ManifestFormat.MaxBytes)}. Give the process more memory, or exclude keyspaces from the backup.");
        }
    }

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>, as for a missing key, because the backup is not damaged.</exception>
    public void RequireReadable(BackupId id, long bytes)
    {
        if (bytes > MaxReadBytes)
        {
            throw new StoreException(
                ErrorCode.BadRequest,
                $"The manifest of backup {id} has {ByteText.Of(bytes)}, which is more than a third of the {ByteText.Of(memoryBytes)} of memory of this " +
                "process. Give the process more memory.");
        }
    }
}
