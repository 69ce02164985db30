namespace OrleansStore;

/// <summary>The rights that a rule grants for the keys or lock names with a prefix.</summary>
[Flags]
public enum KeyRights
{
    /// <summary>No right.</summary>
    None = 0,

    /// <summary>Get, scan, count, compare and watch records.</summary>
    Read = 1,

    /// <summary>Change records. It includes <see cref="Read"/>, because the result of a write reveals the record's existence and revision.</summary>
    Write = 2,

    /// <summary>Acquire, keep, release and show locks.</summary>
    Lock = 4,

    /// <summary>Add jobs without ids to the queues whose keys have the prefix. It shows no job. <see cref="Write"/> includes it.</summary>
    Enqueue = 8,
}
