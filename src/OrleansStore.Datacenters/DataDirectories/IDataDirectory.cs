using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.DataDirectories;

/// <summary>The folder or database in which a datacenter keeps its data. This process holds it until it is disposed of.</summary>
internal interface IDataDirectory : IAsyncDisposable
{
    /// <summary>The storage for the state of cluster bootstrap (formation).</summary>
    IFormationStorage Formation { get; }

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

    /// <summary>Deletes data that is no longer needed, if there is any. Called while storage is low on space.</summary>
    /// <exception cref="IOException">The operating system failed. The next call tries again.</exception>
    ValueTask FreeSpaceAsync() => ValueTask.CompletedTask;
}
