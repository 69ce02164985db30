namespace OrleansStore.Client;

/// <summary>An entry in the wait queue of a lock.</summary>
/// <param name="Token">The token that identifies the entry.</param>
/// <param name="IsHeld">Whether the entry holds the lock.</param>
public sealed record LockPlace(LockToken Token, bool IsHeld);
