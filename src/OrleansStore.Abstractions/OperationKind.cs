namespace OrleansStore;

/// <summary>The kind of an <see cref="Operation"/>. The values are part of the log and wire formats: they are append-only, and 0 is never valid.</summary>
public enum OperationKind : byte
{
    /// <summary>Creates or replaces a whole record. An expiry, owner or flags that the put does not specify are cleared.</summary>
    Put = 1,

    /// <summary>Removes a record.</summary>
    Delete = 2,

    /// <summary>Reads a record.</summary>
    Get = 3,

    /// <summary>Adds to the number that a record holds.</summary>
    Increment = 4,

    /// <summary>Reads or counts the records whose keys begin with a prefix.</summary>
    GetRange = 5,

    /// <summary>Acquires a lock or joins its wait queue. Deleting the queue entry releases the lock.</summary>
    Lock = 6,

    /// <summary>Removes the first records whose keys begin with a prefix.</summary>
    DeleteRange = 7,
}
