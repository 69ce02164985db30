namespace OrleansStore.Buckets.Parts;

/// <summary>The state of an attempt in one bucket. The values are part of the snapshot format: append only, 0 is never valid.</summary>
internal enum PartState : byte
{
    /// <summary>The bucket has voted yes, and keeps the locks until it hears how the others have voted.</summary>
    Prepared = 1,

    /// <summary>The part is committed. Other buckets may not know the outcome yet.</summary>
    Committed = 2,

    /// <summary>All buckets have committed their parts.</summary>
    Finished = 3,

    /// <summary>The bucket voted no, or aborted because another bucket did. It will never vote yes again.</summary>
    Refused = 4,
}
