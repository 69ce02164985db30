namespace OrleansStore.Buckets.Replicas;

/// <summary>Whether a replica could answer a <see cref="CutRequest"/>. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum CutStatus : byte
{
    Read = 1,

    /// <summary>The replica is busy, or has not applied the entry yet. A retry may succeed.</summary>
    Unavailable = 2,

    /// <summary>The replica does not have the state, and never will.</summary>
    Lost = 3,

    /// <summary>The history no longer has all the requested changes.</summary>
    Compacted = 4,
}
