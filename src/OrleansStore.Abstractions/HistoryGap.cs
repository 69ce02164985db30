namespace OrleansStore;

/// <summary>The part of the history that a scan of deleted records could not read, because buckets had already dropped it.</summary>
/// <param name="Buckets">How many buckets no longer have their history back to the requested time.</param>
/// <param name="CompleteSince">The time since which all buckets know their deletions. Records that were deleted earlier may be missing.</param>
public readonly record struct HistoryGap(int Buckets, WallTime CompleteSince);
