namespace OrleansStore.Storage.Encryption;

/// <summary>Stores the keyring of a data folder or database. The keyring remains when the data is set aside or wiped.</summary>
/// <remarks>Every method throws <see cref="StoreException"/> if the folder or database fails.</remarks>
internal interface IKeyringStore
{
    /// <summary>The folder or database, for messages.</summary>
    string Location { get; }

    /// <summary>Returns the durable keyring, or null if there is none.</summary>
    ValueTask<byte[]?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Atomically replaces the keyring. The change is durable on completion.</summary>
    /// <param name="expected">The result of the last read. Null creates the keyring.</param>
    /// <param name="keyring">The new bytes.</param>
    /// <param name="current">The only key with which data may be written from now on.</param>
    /// <param name="cancellationToken">Cancels the wait. The outcome is then unknown.</param>
    /// <returns>False if another silo has changed the keyring since the read. Nothing was changed in that case.</returns>
    /// <exception cref="MasterKeyException">The keyring cannot be created yet.</exception>
    ValueTask<bool> TryReplaceAsync(byte[]? expected, byte[] keyring, DataKey current, CancellationToken cancellationToken);
}
