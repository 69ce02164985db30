namespace OrleansStore.Files.Copies;

/// <summary>A block that is filled in memory and then stored. Its calls must not overlap.</summary>
/// <remarks>Disposing of it frees its memory as soon as no late copy needs it.</remarks>
internal interface IBlockDraft : IDisposable
{
    /// <summary>The number of bytes that were added.</summary>
    int Length { get; }

    /// <summary>Returns space for the next bytes.</summary>
    /// <returns>Empty if the block is full, or must be closed early because memory is short. It is never empty for an empty block.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the block is empty, and no memory became free.</exception>
    ValueTask<Memory<byte>> GetMemoryAsync(CancellationToken cancellationToken);

    /// <summary>Adds the first bytes of the latest space to the block.</summary>
    void Advance(int count);

    /// <summary>Closes the block, which is not empty, and returns when enough copies are synced. Each call stores new copies under new ids.</summary>
    /// <param name="content">The content to which the block belongs.</param>
    /// <param name="deadline">The deadline of all copies of this call.</param>
    /// <param name="cancellationToken">Ends the attempt. It does not end the late copies of an attempt that has succeeded.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/> or <see cref="ErrorCode.DiskFull"/>: too few disks took the block.</exception>
    ValueTask<StoredBlock> StoreAsync(ContentId content, WallTime deadline, CancellationToken cancellationToken);
}
