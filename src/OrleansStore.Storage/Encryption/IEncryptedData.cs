namespace OrleansStore.Storage.Encryption;

/// <summary>The stored bytes of one kind of storage, as key rotation needs them.</summary>
/// <remarks>Counting is safe for concurrent use. The other methods have one caller at a time in each process.</remarks>
internal interface IEncryptedData
{
    /// <summary>
    /// Returns the stored bytes by key id, including dead and unfinished data. If a key was no longer current when the call began and the result lacks it, no
    /// data has that key and none ever will.
    /// </summary>
    ValueTask<IReadOnlyDictionary<uint, long>> CountBytesAsync(CancellationToken cancellationToken);

    /// <summary>Rewrites or deletes a limited amount of data that does not have the current key.</summary>
    /// <returns>The number of bytes, or 0 if nothing can be rewritten now.</returns>
    ValueTask<long> RewriteAsync(CancellationToken cancellationToken);

    /// <summary>Ensures that a crash cannot bring back data that an earlier count no longer found.</summary>
    ValueTask SyncRemovalsAsync();
}
