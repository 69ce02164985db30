using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Checks that the store still has the history that a token stands for.</summary>
/// <remarks>
/// A store that was restored from a copy of all its folders keeps its id and uses revisions a second time. Until it reaches the token's revision, the
/// token is ahead of it. Afterwards, the revision with that number has a later time than the token allows.
/// </remarks>
/// <param name="buckets">The replicas.</param>
/// <param name="starts">The positions of the watch. Their feeds must be up to date if <see cref="NeedsCurrentFeeds"/> said so.</param>
internal sealed class ResumeCheck(IWatchedBuckets buckets, List<FeedStart> starts)
{
    private const int ParallelReads = 32;
    private const string Advice = "Read the records again, for example with initial=true, and watch from there.";

    /// <summary>The end of a watch whose token belongs to a deleted keyspace.</summary>
    public static WatchEvent DeletedKeyspace(BucketId bucket) => End(bucket, "The token comes from a keyspace that has since been deleted.");

    /// <summary>Whether the feeds must first read everything that was acknowledged, because a lagging replica would look like a restored one.</summary>
    public static bool NeedsCurrentFeeds(ResumePoint point, List<FeedStart> starts) =>
        point.Width > 0 || starts.Exists(static start => start.Position > start.Feed.Through);

    /// <returns>The positions to resume from, or else the event that ends the watch.</returns>
    /// <exception cref="StoreException">A replica cannot be read now.</exception>
    public async ValueTask<(Revision[]? Positions, WatchEvent? End)> RunAsync(ResumePoint point, CancellationToken cancellationToken)
    {
        if (!point.Confirms(starts.Select(static start => (start.Feed.Bucket, start.Position))))
        {
            var limit = ulong.MaxValue >> (64 - (8 * point.Width));
            return (null, End(point.First, $"A bucket is more than {limit} revisions past the token, or the store was restored from a copy."));
        }

        foreach (var chunk in starts.Chunk(ParallelReads))
        {
            var checks = Array.ConvertAll(chunk, start => IsLostAsync(start.Feed, start.Position, point.Time, cancellationToken));
            if (Array.IndexOf(await Task.WhenAll(checks), true) is >= 0 and var index)
            {
                var (bucket, position) = (chunk[index].Feed.Bucket, chunk[index].Position);
                var reason = $"The store was restored from a copy: bucket {bucket} no longer has the revision {position} that this watch has seen.";
                return (null, End(bucket, reason));
            }
        }

        return ([.. starts.Select(static start => start.Position)], null);
    }

    private static WatchEvent End(BucketId bucket, string reason) => new(WatchEventKind.Compacted) { Bucket = bucket, Detail = $"{reason} {Advice}" };

    private async Task<bool> IsLostAsync(BucketFeed feed, Revision position, WallTime? tokenTime, CancellationToken cancellationToken)
    {
        if (position > feed.Through)
        {
            return true;
        }

        if (position == Revision.None || tokenTime is not { } limit || feed.LatestTime <= limit)
        {
            return false;
        }

        if (feed.FindTime(position) is { } time)
        {
            return time > limit;
        }

        var answer = await RevisionTimes.ReadAsync(buckets, feed.Lineage.RecorderOf(feed.Bucket, position), position, cancellationToken);
        if (answer.Status == HistoryAnswerStatus.Unavailable || answer.Through < position)
        {
            throw new StoreException(ErrorCode.Unavailable, $"Bucket {feed.Bucket} cannot be read now to check the token.", isTransient: true);
        }

        if (answer.Status == HistoryAnswerStatus.Compacted)
        {
            // The watch ends as compacted by itself if it needs a revision that is gone.
            return false;
        }

        // An import skips revisions. A watch can stand at the end of such a gap, but not inside it.
        return answer.Changes.IsEmpty ? answer.Through > position
            : answer.Changes[0].Revision == position ? answer.Changes[0].Time > limit
            : answer.Changes[0].Revision > position.Next;
    }
}
