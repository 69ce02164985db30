namespace OrleansStore.Buckets.Records;

/// <summary>How far a restore has got in one bucket. The values are stored: append only, and 0 is never valid.</summary>
internal enum RestorePhase : byte
{
    /// <summary>The bucket is closed to callers and accepts records.</summary>
    Loading = 1,

    /// <summary>The bucket has all its records and serves callers.</summary>
    Complete = 2,

    /// <summary>The bucket is closed to callers, and the loaded records are being removed.</summary>
    Aborting = 3,

    /// <summary>The bucket has no loaded record and serves callers.</summary>
    Aborted = 4,

    /// <summary>The bucket is closed to callers, and the records that the backup replaces are being removed.</summary>
    Clearing = 5,
}
