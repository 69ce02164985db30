namespace OrleansStore.Backup.Cuts;

/// <summary>How the logs of a bucket's voters compare with an index.</summary>
internal enum LogComparison
{
    /// <summary>A majority had no later entry, so none was committed.</summary>
    Confirmed = 1,

    /// <summary>A later entry may have been committed.</summary>
    Longer = 2,

    /// <summary>Fewer than a majority of the voters responded.</summary>
    TooFewVoters = 3,
}
