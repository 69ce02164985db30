using Medallion.Threading;
using OrleansStore.Client;

namespace OrleansStore.DistributedLock;

/// <summary>Creates the locks and semaphores of one store. A lock is the same as a semaphore of one with its name.</summary>
/// <param name="store">The store.</param>
/// <param name="options">The time to live and the description of holders; null for 30 s and none.</param>
public sealed class StoreLockProvider(IStore store, LockOptions? options = null) : IDistributedLockProvider, IDistributedSemaphoreProvider
{
    private readonly IStore _store = store ?? throw new ArgumentNullException(nameof(store));
    private readonly LockOptions _options = options ?? new LockOptions();

    /// <summary>Creates a lock without contacting the store.</summary>
    /// <param name="name">Any text, case-sensitive.</param>
    public StoreDistributedLock CreateLock(string name) => CreateSemaphore(name, 1);

    /// <summary>Creates a semaphore without contacting the store.</summary>
    /// <param name="name">Any text, case-sensitive.</param>
    /// <param name="maxCount">The number of holders, from 1 to 1,000. Callers with different numbers never hold the semaphore together.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is out of range.</exception>
    public StoreDistributedLock CreateSemaphore(string name, int maxCount) => new(_store, name, _options with { Permits = maxCount });

    IDistributedLock IDistributedLockProvider.CreateLock(string name) => CreateLock(name);

    IDistributedSemaphore IDistributedSemaphoreProvider.CreateSemaphore(string name, int maxCount) => CreateSemaphore(name, maxCount);
}
