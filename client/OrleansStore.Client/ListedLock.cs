namespace OrleansStore.Client;

/// <summary>A lock in the result of <see cref="LockExtensions.ListLocksAsync"/>.</summary>
/// <param name="Name">The name of the lock.</param>
/// <param name="Info">Its holders and waiters.</param>
public sealed record ListedLock(StoreKey Name, LockInfo Info);
