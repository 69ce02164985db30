namespace OrleansStore.Service.Status;

/// <summary>The engine port for the encryption at rest of this datacenter. Safe for concurrent use.</summary>
internal interface IEncryptionControl
{
    /// <summary>Counts the stored bytes of each data key. It wakes no bucket.</summary>
    /// <exception cref="StoreException">The storage is not available.</exception>
    ValueTask<EncryptionStatus> GetStatusAsync(CancellationToken cancellationToken);

    /// <summary>Reads the master keys again and adds a data key, which is durable on completion. Older data is rewritten afterwards.</summary>
    /// <exception cref="StoreException">The datacenter has no master key or cannot read it, or its storage is not available.</exception>
    ValueTask<EncryptionStatus> RotateAsync(CancellationToken cancellationToken);
}
