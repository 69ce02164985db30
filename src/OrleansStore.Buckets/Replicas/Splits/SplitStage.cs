namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>How far a replica has come with its next split.</summary>
internal enum SplitStage
{
    None,

    /// <summary>It moves its changes to tables, because requests will wait while those in memory are divided.</summary>
    Flushing,

    /// <summary>The driver divides the tables while the replica serves. Flushes wait from here on.</summary>
    Preparing,

    /// <summary>The tables are divided, and the leader may propose the split.</summary>
    Prepared,

    /// <summary>The split is committed. The driver divides the rest, and makes the child durable.</summary>
    Dividing,

    /// <summary>The replica has its half, and may apply the split.</summary>
    Divided,
}
