namespace OrleansStore.Client;

/// <summary>The result of restoring deleted records.</summary>
/// <param name="Restored">The number of records that were restored, or that would be with <see cref="UndeleteOptions.IsDryRun"/>.</param>
/// <param name="Replaced">How many were not restored because another record was put under their key meanwhile.</param>
public readonly record struct UndeleteOutcome(long Restored, long Replaced)
{
    /// <summary>How many were not restored because their time to live has passed or their lease has ended.</summary>
    public long Ended { get; init; }

    /// <summary>How many documents were not restored because their collection refused them. A dry run does not find those.</summary>
    public long Refused { get; init; }

    /// <summary>How many were not restored because they belong to queues.</summary>
    public long QueueRecords { get; init; }

    /// <summary>The history that was missing, with <see cref="UndeleteOptions.AllowsGaps"/>; null if all deletions were found.</summary>
    public HistoryGap? Gap { get; init; }
}
