using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.DataDirectories;

/// <summary>The folder or database in which a datacenter keeps its data. This process holds it until it is disposed of.</summary>
internal interface IDataDirectory : IAsyncDisposable
{
    /// <summary>The storage for the state of cluster bootstrap (formation).</summary>
    IFormationStorage Formation { get; }

    /// <summary>The encryption of the open storage. Null before <see cref="OpenStorageAsync"/>, and if the data is not encrypted.</summary>
    StorageEncryption? Encryption { get; }

    /// <summary>The connections for the blocks of files; null if this is not a database.</summary>
    PostgresPool? BlockPool => null;

    /// <summary>Whether encryption was turned on at an earlier start. Changes nothing.</summary>
    ValueTask<bool> IsEncryptedAsync();

    /// <summary>Checks the keys against the keyring and changes nothing. Without keys, checks that the data is not encrypted.</summary>
    /// <exception cref="MasterKeyException">The keys are missing or wrong. Nothing was changed.</exception>
    ValueTask UnlockAsync(MasterKeys? keys);

    /// <summary>Reports that the datacenter has started. From now on calls wait for a database that is unavailable instead of failing.</summary>
    /// <param name="stopping">Cancelled when the datacenter stops; ends the waiting.</param>
    void OnStarted(CancellationToken stopping)
    {
    }

    /// <summary>
    /// Opens and recovers the storage, once the store's identity is known. This object disposes of the storage before it releases its own resources.
    /// </summary>
    /// <exception cref="CorruptionException">The data is damaged. The message says where.</exception>
    /// <exception cref="StoreException">The data belongs to another store, has a newer format, or cannot be reached.</exception>
    /// <exception cref="IOException">The operating system failed.</exception>
    ValueTask<IReplicaStorage> OpenStorageAsync(ILogCompletions completions);

    /// <summary>Reads and verifies the log and the snapshots of the open storage once.</summary>
    /// <param name="isOwn">Tells the buckets that this process verifies if several share the storage.</param>
    /// <param name="pace">Limits the rate.</param>
    /// <param name="cancellationToken">Ends a query of a database.</param>
    /// <exception cref="CorruptionException">The data is damaged. The message says where.</exception>
    /// <exception cref="StoreException">The database cannot be reached.</exception>
    /// <exception cref="IOException">The operating system failed.</exception>
    Task ScrubAsync(Predicate<BucketId> isOwn, ScrubPace pace, CancellationToken cancellationToken);

    /// <summary>Deletes data that is no longer needed, if there is any. Called while storage is low on space.</summary>
    /// <exception cref="IOException">The operating system failed. The next call tries again.</exception>
    ValueTask FreeSpaceAsync() => ValueTask.CompletedTask;
}
