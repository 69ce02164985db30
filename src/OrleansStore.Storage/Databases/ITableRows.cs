using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Databases;

/// <summary>The statements on sorted tables. Errors are those of <see cref="IReplicaDatabase"/>, and every call is safe to repeat.</summary>
/// <remarks>A change returns false, and has no effect, if its writer is no longer the newest of the bucket.</remarks>
internal interface ITableRows
{
    const int ChunkBytes = 64 << 10;

    ValueTask<List<(TableName Name, bool IsComplete)>> ListAsync(BucketId bucket, CancellationToken cancellationToken);

    /// <summary>Lists, at one instant, the complete tables of all buckets that still have their last chunk.</summary>
    ValueTask<List<TableName>> ListWholeAsync(CancellationToken cancellationToken);

    ValueTask<bool> CreateAsync(ReplicaWriter writer, TableName name);

    ValueTask<bool> WriteAsync(ReplicaWriter writer, TableName name, int firstChunk, IReadOnlyList<ReadOnlyMemory<byte>> chunks);

    /// <summary>Completes a table. Either the next writer lists it, or this call fails.</summary>
    ValueTask<bool> CommitAsync(ReplicaWriter writer, TableName name, long sizeBytes);

    /// <summary>Deletes a table if it exists. A table that the next writer has listed is not deleted.</summary>
    ValueTask<bool> DeleteAsync(ReplicaWriter writer, TableName name);

    /// <summary>Returns the size of a table, or 0 if it does not exist. The call blocks.</summary>
    long GetLength(TableName name);

    /// <summary>Reads up to the first missing byte, and returns the number of bytes. The call blocks.</summary>
    /// <exception cref="CorruptionException">A row cannot be decrypted.</exception>
    int Read(TableName name, long offset, Span<byte> buffer);

    /// <summary>Returns whether a writer is the newest of its bucket. The call blocks.</summary>
    bool IsNewest(ReplicaWriter writer);
}
