using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Databases;

/// <summary>A database that can encrypt its entries and snapshot chunks.</summary>
internal interface IEncryptingDatabase : IReplicaDatabase
{
    /// <summary>Returns the store of the keyring.</summary>
    /// <param name="environment">Retries the calls.</param>
    /// <param name="claim">The claim of this silo.</param>
    /// <param name="hasMasterKey">Whether this silo has a master key. The keyring is created only if all running silos have one.</param>
    /// <exception cref="MasterKeyException">There is a master key, but the database has no table for the keyring.</exception>
    ValueTask<IKeyringStore> OpenKeyringAsync(DatabaseEnvironment environment, SiloClaim claim, bool hasMasterKey);

    /// <summary>Gives the stored identity the encrypted format, and encrypts all later writes. Call it before any replica is opened.</summary>
    ValueTask<IEncryptedData> StartEncryptingAsync(DatabaseEnvironment environment, Keyring keyring);
}
