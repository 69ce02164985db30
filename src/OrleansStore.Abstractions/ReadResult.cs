namespace OrleansStore;

/// <summary>The result of a read of one key.</summary>
/// <param name="Status">The status of the request.</param>
/// <param name="Record">The record; null unless the status is <see cref="ReadStatus.Found"/>.</param>
/// <param name="Revision">The bucket's revision that the read saw; <see cref="Revision.None"/> if it was not served.</param>
/// <param name="AppliedIndex">The log index that the serving replica had applied; <see cref="LogIndex.None"/> if it was not served.</param>
public sealed record ReadResult(ReadStatus Status, StoreRecord? Record, Revision Revision, LogIndex AppliedIndex)
{
    /// <summary>The suggested delay before a retry, counted from the response; null if there is no suggestion.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
