using System.Collections.Concurrent;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>
/// The last known applied index of each bucket's leader, for bounded-staleness reads. It has one entry for each bucket that is read that way. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// A leader that may serve reads has applied every write that was acknowledged before the query began. A replica that has reached the same index is therefore
/// at least as recent as the start of the query. The arrival time of a response or heartbeat proves nothing, because the message may have been delayed and its
/// sender replaced meanwhile.
/// </remarks>
internal sealed class LeaderPositions
{
    private readonly ConcurrentDictionary<BucketId, Position> _positions = new();

    /// <summary>Finds the applied index that meets a staleness bound.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="now">The time.</param>
    /// <param name="maxStaleness">How old the replica may be.</param>
    /// <param name="isRenewalDue">
    /// Whether the caller should also refresh the position, because half of the bound has passed. Only one caller at a time gets true.
    /// </param>
    /// <returns>Null if the leader must be queried first.</returns>
    public LogIndex? Find(BucketId bucket, MonotonicTime now, TimeSpan maxStaleness, out bool isRenewalDue)
    {
        isRenewalDue = false;
        if (!_positions.TryGetValue(bucket, out var known) || now - known.AskedAt > maxStaleness)
        {
            return null;
        }

        // A lost refresh is repeated after the same interval.
        if (now - known.AskedAt > maxStaleness / 2 && now - known.RenewalBegunAt > maxStaleness / 2)
        {
            isRenewalDue = _positions.TryUpdate(bucket, known with { RenewalBegunAt = now }, known);
        }

        return known.Index;
    }

    /// <summary>Records the applied index of a leader that may serve reads.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="sentAt">The start of the query, or an earlier time.</param>
    /// <param name="index">The leader's applied index in the response.</param>
    public void Note(BucketId bucket, MonotonicTime sentAt, LogIndex index) => _positions.AddOrUpdate(
        bucket,
        static (_, latest) => latest,
        static (_, known, latest) => latest.AskedAt > known.AskedAt ? latest : known,
        new Position(sentAt, sentAt, index));

    private readonly record struct Position(MonotonicTime AskedAt, MonotonicTime RenewalBegunAt, LogIndex Index);
}
