namespace OrleansStore.Buckets.Restores;

/// <summary>The result of a <see cref="RestoreStep"/>. The values are sent between datacenters: append only, and 0 is never valid.</summary>
internal enum RestoreOutcome
{
    /// <summary>The step has taken effect, now or in an earlier attempt.</summary>
    Done = 1,

    /// <summary>This restore has already opened the bucket. Nothing changed.</summary>
    Complete = 2,

    /// <summary>The restore has not begun here, was aborted, or was followed by another one. Nothing changed.</summary>
    Aborted = 3,

    /// <summary>The bucket has records of users that must stay, so the restore cannot begin. Nothing changed.</summary>
    NotEmpty = 4,

    /// <summary>The step is malformed, or has a record that cannot be restored. Nothing changed.</summary>
    Invalid = 5,

    /// <summary>The file is not loaded, or the upload that owned its blocks has expired. Nothing changed.</summary>
    FileMissing = 6,

    /// <summary>The step has more records to remove, and must be repeated.</summary>
    Repeat = 7,

    /// <summary>The bucket must first decide a prepared transaction, or raise its feature level. Nothing changed.</summary>
    Busy = 8,

    /// <summary>The restore has begun here, so the step that would abort it before that has changed nothing.</summary>
    Begun = 9,
}
