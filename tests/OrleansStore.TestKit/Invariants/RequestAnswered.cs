namespace OrleansStore.TestKit.Invariants;

/// <summary>The outcome of a request as reported to a client, either in the response or by a later outcome query.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Mark">The value that identifies the request. Never 0.</param>
/// <param name="Fate">The reported outcome.</param>
/// <param name="Revision">The revision at which the request was applied, or <see cref="Revision.None"/> if none was reported.</param>
public readonly record struct RequestAnswered(BucketId Bucket, ulong Mark, RequestFate Fate, Revision Revision)
{
    /// <summary>Returns the outcome that a write result reports, or null if the result is not definite.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="mark">The request's mark.</param>
    /// <param name="result">The answer.</param>
    public static RequestAnswered? From(BucketId bucket, ulong mark, WriteResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return result.Status switch
        {
            WriteStatus.Applied => new(bucket, mark, RequestFate.Applied, result.Revision),
            WriteStatus.PreconditionFailed or WriteStatus.NotFound or WriteStatus.OutOfRange or WriteStatus.NotANumber or WriteStatus.LockLost
                or WriteStatus.LockHeld
                or WriteStatus.LeaseEnded or WriteStatus.LeaseLimit =>
                new(bucket, mark, RequestFate.ChangedNothing, Revision.None),
            WriteStatus.NeverApplied => new(bucket, mark, RequestFate.ChangedNothing, Revision.None),

            // These requests were not proposed and the caller makes no further attempt, so they can never take effect.
            WriteStatus.Unavailable or WriteStatus.Throttled or WriteStatus.DiskFull or WriteStatus.MemoryFull or WriteStatus.NotLeader
                or WriteStatus.NotUpgraded or WriteStatus.RangeTooLarge
                or WriteStatus.QuotaExceeded or WriteStatus.KeyspaceDeleting =>
                new(bucket, mark, RequestFate.ChangedNothing, Revision.None),
            _ => null,
        };
    }

    /// <summary>Returns the outcome that an outcome query reports, or null if the result is not definite.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="mark">The mark of the queried request.</param>
    /// <param name="result">The answer.</param>
    public static RequestAnswered? From(BucketId bucket, ulong mark, OutcomeResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        return result.Status switch
        {
            OutcomeStatus.Applied => new(bucket, mark, RequestFate.Applied, result.Result?.Revision ?? Revision.None),
            OutcomeStatus.Rejected or OutcomeStatus.NeverApplied => new(bucket, mark, RequestFate.ChangedNothing, Revision.None),
            _ => null,
        };
    }
}
