namespace OrleansStore.Archive.Folders;

/// <summary>The subfolders of a store's folder. In each of them, the next segment of a name is a backup id.</summary>
internal static class Area
{
    public const string Manifests = "manifests";

    public const string Chunks = "chunks";

    public const string Blobs = "blobs";

    /// <summary>One marker for each run that has not finished. It contains the id of the backup whose objects the run reuses.</summary>
    /// <remarks>A restore protects its backup with such a marker too. See <see cref="Archive.Manifests.BackupId.IsPin"/>.</remarks>
    public const string Runs = "runs";

    /// <summary>One marker for each backup that passed verification. It contains the time.</summary>
    public const string Verified = "verified";

    /// <summary>One marker for each backup that failed verification. See <see cref="DamageMarker"/>.</summary>
    public const string Damaged = "damaged";

    /// <summary>The schedule, which is a single object.</summary>
    public const string Schedule = "schedule";
}
