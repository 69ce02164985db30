namespace OrleansStore.Service.Wire;

/// <summary>
/// The type of a forwarded <see cref="Buckets.Replicas.BucketRequest"/>. The values are part of the wire format: append only, and 0 is never valid.
/// </summary>
internal enum RequestKind : byte
{
    Write = 1,
    Outcome = 2,
    Read = 3,
    Page = 4,

    /// <summary>A write whose rejection is to be remembered.</summary>
    RememberedWrite = 5,

    /// <summary>A read of the change history.</summary>
    History = 6,

    /// <summary>A prepare or resolve command of a transaction over several buckets.</summary>
    Part = 7,

    /// <summary>A read-only transaction.</summary>
    Query = 8,

    /// <summary>A prefix to the kind of a write or transaction part whose keyspace has used up its quota.</summary>
    OverQuota = 9,

    /// <summary>As <see cref="OverQuota"/>, which it precedes if both apply, for the quota on the size of files.</summary>
    OverFileQuota = 10,

    /// <summary>A read of the state that is retained for a backup.</summary>
    Cut = 11,
}
