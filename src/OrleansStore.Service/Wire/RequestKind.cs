namespace OrleansStore.Service.Wire;

/// <summary>Which <see cref="Buckets.Replicas.BucketRequest"/> is forwarded. The values stand on the wire: append only, 0 is never valid.</summary>
internal enum RequestKind : byte
{
    Write = 1,
    Outcome = 2,
    Read = 3,
    Page = 4,

    /// <summary>A write whose rejection is to be remembered.</summary>
    RememberedWrite = 5,

    /// <summary>What has changed. From feature level 3 on.</summary>
    History = 6,

    /// <summary>A part of a transaction over several buckets. From feature level 3 on.</summary>
    Part = 7,

    /// <summary>A transaction that changes nothing. From feature level 3 on.</summary>
    Query = 8,

    /// <summary>Stands before the kind of a write or part whose keyspace has used up its quota. From feature level 3 on.</summary>
    OverQuota = 9,
}
