namespace OrleansStore.Client;

/// <summary>
/// The lock operations that a store implementation provides. Each can be repeated. Applications call <see cref="LockExtensions"/>, which is built on them.
/// </summary>
public interface ILockSource
{
    /// <summary>The clock by which holders count their time.</summary>
    TimeProvider LockClock { get; }

    /// <summary>Acquires a lock or joins its wait queue.</summary>
    /// <param name="name">The name.</param>
    /// <param name="options">The lock options. The caller enforces the wait time.</param>
    /// <param name="waits">Whether to join the wait queue if the lock is held.</param>
    /// <param name="timeout">The timeout of the call; null for the client's default.</param>
    /// <param name="cancellationToken">Cancels the call. A lock that was acquired anyway expires after its time to live.</param>
    /// <returns>The queue entry; null if the lock is held and the caller does not wait or the queue is full.</returns>
    /// <exception cref="StoreException">The store was unavailable or refused the request.</exception>
    ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Sends a keep-alive. A waiter gets <see cref="LockStanding.Waiting"/> after half a second or when its turn comes, and asks again.</summary>
    /// <remarks>Pass the time to live as the timeout: an address that takes more than a sixth of it is abandoned for the next.</remarks>
    /// <exception cref="StoreException">The call timed out.</exception>
    ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Releases a lock or leaves its wait queue.</summary>
    /// <returns>False if the queue entry was already lost.</returns>
    /// <exception cref="StoreException">The store was unavailable.</exception>
    ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Returns the holder of a lock without renewing the lock.</summary>
    /// <returns>Null if the lock is free.</returns>
    /// <exception cref="StoreException">The call timed out.</exception>
    ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Lists the held locks whose names start with a prefix.</summary>
    /// <exception cref="StoreException">The call timed out.</exception>
    IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType().Name} cannot list locks.");
}
