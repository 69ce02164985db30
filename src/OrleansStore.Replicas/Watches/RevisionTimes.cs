using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Looks up in the history of a replica when a revision was applied.</summary>
internal static class RevisionTimes
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    // The clocks of leaders differ by at most this much.
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(1);

    /// <summary>Reads the history from a revision on.</summary>
    public static ValueTask<HistoryAnswer> ReadAsync(IWatchedBuckets buckets, BucketId bucket, Revision revision, CancellationToken cancellationToken) =>
        buckets.ReadAsync(bucket, new HistoryRequest(null, revision, Waits: false, buckets.Now + ReadTimeout) { OmitsPrevious = true }, cancellationToken);

    /// <summary>Finds a time that is not before the time of a revision. The clock stands in if the history no longer has the revision.</summary>
    public static async ValueTask<WallTime> FindBoundAsync(IWatchedBuckets buckets, BucketId bucket, Revision revision, CancellationToken cancellationToken)
    {
        if (revision == Revision.None)
        {
            return WallTime.Zero;
        }

        var answer = await ReadAsync(buckets, bucket, revision, cancellationToken);
        return answer.Changes.IsEmpty ? buckets.Wall + MaxClockSkew : answer.Changes[0].Time;
    }
}
