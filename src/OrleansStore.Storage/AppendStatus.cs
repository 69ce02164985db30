namespace OrleansStore.Storage;

/// <summary>Whether the log accepted an append into its queue.</summary>
public enum AppendStatus
{
    /// <summary>The append is queued. Exactly one completion follows.</summary>
    Queued = 1,

    /// <summary>The queue is full, and nothing was queued. <see cref="ILogCompletions.OnCapacity"/> signals when to retry.</summary>
    Throttled = 2,

    /// <summary>Free space is far below the reserve, and the append carries entries. Nothing was queued. Appends without entries are still accepted.</summary>
    DiskFull = 3,

    /// <summary>A newer writer of this replica was opened, or this one was closed. Nothing was queued; this activation must stop.</summary>
    Fenced = 4,

    /// <summary>The storage failed or was closed. Nothing was queued and nothing will be; see <see cref="IReplicaStorage.Failure"/>.</summary>
    Failed = 5,
}
