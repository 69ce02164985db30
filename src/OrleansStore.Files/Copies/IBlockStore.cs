namespace OrleansStore.Files.Copies;

/// <summary>Stores blocks on the disks of the store and reads them back. It knows nothing of records. Safe for concurrent use.</summary>
internal interface IBlockStore
{
    /// <summary>Whether an upload should store more blocks at once than usual, because round trips limit it and memory is free.</summary>
    bool WantsMoreBlocks { get; }

    /// <summary>Begins a block. It takes memory only as bytes arrive. The caller disposes of it.</summary>
    /// <param name="keyspace">The keyspace, whose policy decides on compression and placement.</param>
    /// <param name="maxBytes">The length at which the block is full, at most <see cref="FileLimits.MaxBlockBytes"/>.</param>
    /// <param name="isFirst">Whether the block begins a transfer. Only such a block is refused for lack of memory.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the memory for transfers is used up.</exception>
    IBlockDraft Begin(KeyspaceId keyspace, int maxBytes, bool isFirst);

    /// <summary>Begins a block that is encrypted whether or not a datacenter has a master key.</summary>
    IBlockDraft BeginEncrypted(KeyspaceId keyspace, int maxBytes);

    /// <summary>Reads verified bytes of a block from the nearest copy, and continues with another copy after damage or silence.</summary>
    /// <param name="home">The owner of the block.</param>
    /// <param name="block">The block.</param>
    /// <param name="offset">The first byte in the block.</param>
    /// <param name="length">The number of bytes, above 0.</param>
    /// <param name="reportDamage">Is called for each copy that is missing or has a bad frame. It does not block.</param>
    /// <param name="cancellationToken">Ends the read.</param>
    /// <returns>Exactly the requested bytes, in pieces. A piece is valid until the enumeration continues or is disposed of.</returns>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.FileDamaged"/>: a frame is bad or missing in all copies; <see cref="ErrorCode.Unavailable"/>: no good copy answered;
    /// <see cref="ErrorCode.Throttled"/>: no memory became free.
    /// </exception>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        BlockHome home, BlockRecord block, int offset, int length, Action<BlockCopy> reportDamage, CancellationToken cancellationToken);
}
