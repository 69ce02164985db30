namespace OrleansStore.Client;

/// <summary>The holders and waiters of a lock.</summary>
/// <param name="FencingToken">The fencing token of the oldest holder.</param>
/// <param name="Value">The value that the oldest holder supplied (<see cref="LockOptions.Value"/>).</param>
/// <param name="Since">When the oldest holder got the lock, by the store's clock.</param>
/// <param name="Holders">The number of holders.</param>
/// <param name="Waiters">The number of waiters.</param>
public sealed record LockInfo(ulong FencingToken, string Value, DateTimeOffset Since, int Holders, int Waiters);
