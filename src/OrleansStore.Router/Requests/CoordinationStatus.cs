namespace OrleansStore.Service.Requests;

/// <summary>How a request for a lock or a lease ended.</summary>
internal enum CoordinationStatus
{
    /// <summary>The request succeeded. After acquiring a lock or keeping it alive, the caller holds it.</summary>
    Ok = 1,

    /// <summary>The caller is in the wait queue of the lock.</summary>
    Queued = 2,

    /// <summary>Others hold the lock, and the caller is not in its wait queue.</summary>
    Busy = 3,

    /// <summary>The token no longer holds or awaits the lock, because it expired or was released.</summary>
    Lost = 4,

    /// <summary>The lock has no holder, or the lease does not exist.</summary>
    NotFound = 5,

    /// <summary>The store did not serve a step of the request. The reply has the result of that step.</summary>
    Failed = 6,
}
