namespace OrleansStore.Client;

/// <summary>What a flavour of the store does for locks: the steps that <see cref="LockExtensions"/> is made of, each of which may be repeated. Programs call those extensions.</summary>
public interface ILockSource
{
    /// <summary>The clock by which holders count their time.</summary>
    TimeProvider LockClock { get; }

    /// <summary>Takes a lock, or a place in the line for it.</summary>
    /// <param name="name">The name.</param>
    /// <param name="options">The terms; how long to wait is the caller's matter.</param>
    /// <param name="waits">Whether to stand in line while others hold it.</param>
    /// <param name="timeout">How long the call may take; null for the default of the store object.</param>
    /// <param name="cancellationToken">Ends the waiting. A lock that was taken all the same ends after its time to live.</param>
    /// <returns>The place; null where others hold the lock and the caller does not wait, or too many do.</returns>
    /// <exception cref="StoreException">The store could not take the request, or refused it.</exception>
    ValueTask<LockPlace?> TakeLockAsync(StoreKey name, LockOptions options, bool waits, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Sends a keep-alive. A waiter gets <see cref="LockStanding.Waiting"/> after half a second or when its turn comes, and asks again.</summary>
    /// <remarks>Pass the time to live as the timeout: an address that takes more than a sixth of it is abandoned for the next.</remarks>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    ValueTask<LockStanding> KeepLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Gives a place back.</summary>
    /// <returns>False where it was lost before.</returns>
    /// <exception cref="StoreException">The store could not take the request.</exception>
    ValueTask<bool> ReleaseLockAsync(LockToken place, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Tells who holds a lock; reading it keeps nobody's lock.</summary>
    /// <returns>Null where nobody does.</returns>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    ValueTask<LockInfo?> FindLockAsync(StoreKey name, TimeSpan? timeout, CancellationToken cancellationToken);

    /// <summary>Lists the held locks whose names start with a prefix.</summary>
    /// <exception cref="StoreException">There was no answer in time.</exception>
    IAsyncEnumerable<ListedLock> ScanLocksAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{GetType().Name} cannot list locks.");
}
