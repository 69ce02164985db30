using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters.Homes;

/// <summary>Where one datacenter keeps its data, taken for this process alone until it is disposed of.</summary>
internal interface IDatacenterHome : IAsyncDisposable
{
    /// <summary>What formation keeps there.</summary>
    IFormationHome Formation { get; }

    /// <summary>Reports that the datacenter has started. From now on calls wait for a database that is unavailable instead of failing.</summary>
    /// <param name="stopping">Cancelled when the datacenter stops; ends the waiting.</param>
    void OnStarted(CancellationToken stopping)
    {
    }

    /// <summary>Recovers what is there, once the store is known. The home disposes of the storage, before itself.</summary>
    /// <exception cref="CorruptionException">Something is damaged; names what.</exception>
    /// <exception cref="StoreException">Something belongs to another store, has a newer format, or cannot be reached.</exception>
    /// <exception cref="IOException">The operating system failed.</exception>
    ValueTask<IReplicaStorage> OpenStorageAsync(ILogCompletions completions);

    /// <summary>Gives back room that nothing needs, if there is any. Called while storage is short of it.</summary>
    /// <exception cref="IOException">The operating system failed. The next call tries again.</exception>
    ValueTask MakeRoomAsync() => ValueTask.CompletedTask;
}
