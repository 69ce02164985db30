using System.Collections.Immutable;

namespace OrleansStore.Service.Watches;

/// <summary>Finds the buckets in which a watch begins. It follows the splits that the feeds know, because the router may know more or fewer.</summary>
/// <param name="range">The keys.</param>
/// <param name="point">The token; null for a new watch.</param>
/// <param name="holdFeed">Returns the feed of a bucket, which may not have started yet.</param>
internal sealed class StartPlanner(KeyRange range, ResumePoint? point, Func<BucketId, BucketFeed> holdFeed)
{
    /// <inheritdoc cref="WatchRequest.FollowsAllBuckets"/>
    public bool FollowsAllBuckets { get; init; }

    /// <param name="routed">The buckets of the keys according to the router. Their feeds must have started.</param>
    /// <returns>Null if the token does not cover the keys, as far as the feeds know.</returns>
    public List<FeedStart>? Plan(ImmutableArray<BucketId> routed)
    {
        if (routed is [var only] && !FollowsAllBuckets)
        {
            return PlanOne(holdFeed(only)) is { } start ? [start] : null;
        }

        List<FeedStart> starts = [];
        var founders = routed.Select(holdFeed).Where(static feed => CountInherited(feed) == 0);
        return founders.All(feed => TryAddFamily(starts, feed, splits: 0)) ? starts : null;
    }

    /// <summary>Counts the splits up to the one that created a bucket.</summary>
    private static int CountInherited(BucketFeed feed) =>
        Enumerable.Range(0, feed.Lineage.Count).Count(splits => feed.Lineage.AncestorOf(feed.Bucket, splits).Number != feed.Bucket.Number);

    /// <summary>Adds a bucket, and the descendants whose splits the watch has passed. It adds the others when it reaches their splits.</summary>
    private bool TryAddFamily(List<FeedStart> starts, BucketFeed feed, int splits)
    {
        if ((point is null ? feed.Through : point.PositionIn(feed.Bucket, feed.Through)) is not { } position)
        {
            return false;
        }

        var place = starts.Count;
        starts.Add(default);
        while (feed.FindSplit(splits) is { } split && split.Revision <= position && holdFeed(split.Child) is var child)
        {
            WatchToken.RequireBuckets(1 << split.Hashes.Bits);
            if (!child.IsStarted || !TryAddFamily(starts, child, splits + 1))
            {
                break;
            }

            splits++;
        }

        starts[place] = new FeedStart(feed, splits, position);
        return true;
    }

    /// <summary>Begins in the bucket that has the keys now, even at an earlier revision: it has inherited their history.</summary>
    private FeedStart? PlanOne(BucketFeed feed)
    {
        var splits = CountInherited(feed);
        for (; feed.FindSplit(splits) is { } split; splits++)
        {
            feed = split.Moves(range) ? holdFeed(split.Child) : feed;
        }

        if (point is null)
        {
            return new FeedStart(feed, splits);
        }

        point.RequireWholeRevisions();
        var lineage = feed.Lineage;
        for (var passed = Math.Min(splits, lineage.Count); passed >= 0; passed--)
        {
            var ancestor = feed.Bucket with { Number = lineage.AncestorOf(feed.Bucket, passed).Number };
            if (point.PositionIn(ancestor, feed.Through) is { } position && (position != Revision.None || passed == 0 || point.Positions is [_]))
            {
                // The later revisions of an ancestor say nothing about the keys that have left it.
                return new FeedStart(feed, splits, ancestor != feed.Bucket && position > lineage.Revisions[passed] ? lineage.Revisions[passed] : position);
            }
        }

        return null;
    }
}
