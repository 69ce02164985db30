namespace OrleansStore.Buckets.Restores;

/// <summary>The kinds of <see cref="RestoreStep"/>. The values are part of the log format: append only, and 0 is never valid.</summary>
internal enum RestoreAction : uint
{
    /// <summary>Closes an empty bucket, advances its revision, and forgets earlier requests.</summary>
    Begin = 1,

    /// <summary>Adds the records of a <see cref="RecordBatch"/>. A file that the bucket already has stays as it is.</summary>
    Load = 2,

    /// <summary>Tests whether a file is loaded.</summary>
    FindFile = 3,

    /// <summary>Opens the bucket.</summary>
    Finish = 4,

    /// <summary>Removes some of the loaded records, and opens the bucket when none is left.</summary>
    Abort = 5,

    /// <summary>Closes a bucket and removes some of its records. When none is left, it acts as <see cref="Begin"/>.</summary>
    Replace = 6,
}
