using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Sweeping;

/// <summary>What the sweep and the scrub need to know from the topology and the block records. Safe for concurrent use.</summary>
/// <remarks>A method throws <see cref="StoreException"/> if the store does not answer, and <see cref="InvalidDataException"/> for a malformed record.</remarks>
internal interface IBlockCatalog
{
    /// <summary>The keyspaces that serve requests, in ascending order.</summary>
    IReadOnlyList<KeyspaceId> Keyspaces { get; }

    /// <summary>The number of keyspaces that have ever been deleted.</summary>
    long DeletedKeyspaceCount { get; }

    /// <summary>Whether the topology shows that a keyspace existed and is gone. False for one that this silo has not heard of yet.</summary>
    bool IsDeleted(KeyspaceId keyspace);

    /// <summary>Returns the bucket of a content's records.</summary>
    ValueTask<BucketId> FindBucketAsync(BlockHome home, CancellationToken cancellationToken);

    /// <summary>Returns a committed time of a content's bucket. From then on no write can begin to name a copy whose deadline is not later.</summary>
    ValueTask<WallTime> AdvanceTimeAsync(BlockHome home, CancellationToken cancellationToken);

    /// <summary>Lists the block records of a range of keys, linearizably and in order.</summary>
    IAsyncEnumerable<(StoreKey Key, BlockRecord Block)> ListAsync(KeyspaceId keyspace, KeyRange range, CancellationToken cancellationToken);

    /// <summary>Marks a copy as damaged, so that the keeper replaces it.</summary>
    /// <returns>False if the record no longer names the copy, or has marked it already.</returns>
    ValueTask<bool> MarkDamagedAsync(KeyspaceId keyspace, StoreKey key, CopyId copy, CancellationToken cancellationToken);
}
