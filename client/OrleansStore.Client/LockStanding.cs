namespace OrleansStore.Client;

/// <summary>The state of an entry in the wait queue of a lock.</summary>
public enum LockStanding
{
    /// <summary>The entry no longer exists.</summary>
    Lost = 1,

    /// <summary>Others hold the lock.</summary>
    Waiting = 2,

    /// <summary>The entry holds the lock for the full time to live, counted from before the request.</summary>
    Held = 3,
}
