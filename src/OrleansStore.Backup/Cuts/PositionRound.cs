using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Backup.Cuts;

/// <summary>The log positions that the silos reported to one query. Immutable, and does no IO.</summary>
/// <remarks>
/// Two rounds prove a cut. Take an instant after the first has ended and before the second has begun. Each entry up to <see cref="CommitOf"/> of the first was
/// committed by then. A later entry was not, because a majority of the voters would still hold it, and <see cref="Compare"/> of the second found a majority
/// without it.
/// </remarks>
internal sealed class PositionRound
{
    private readonly PlacementMap _placement;
    private readonly SortedList<ushort, PositionReport> _reports = [];

    public PositionRound(PlacementMap placement, IEnumerable<(DatacenterId From, PositionReport? Report)> reports)
    {
        _placement = placement;
        foreach (var (silo, report) in reports)
        {
            // In another topology, the buckets may have other voters.
            if (report?.Epoch == placement.Topology.Epoch)
            {
                _reports.Add(silo.Value, report);
            }
        }
    }

    /// <summary>The last entry that any replica knew to be committed.</summary>
    public LogIndex CommitOf(BucketId bucket)
    {
        var commit = LogIndex.None;
        for (var i = 0; i < _reports.Count; i++)
        {
            commit = _reports.GetValueAtIndex(i)[bucket].Commit is var known && known > commit ? known : commit;
        }

        return commit;
    }

    /// <summary>Tells whether a majority of a bucket's voters had no entry after an index.</summary>
    public LogComparison Compare(BucketId bucket, LogIndex index)
    {
        var voters = KnownVoters.Of(_placement, bucket, ReportOf);
        var (heard, within) = (0, 0);
        foreach (var voter in voters)
        {
            if (ReportOf(voter)?[bucket] is { Votes: true } position)
            {
                heard++;
                within += position.Last <= index ? 1 : 0;
            }
        }

        return within > voters.Length / 2 ? LogComparison.Confirmed : heard > voters.Length / 2 ? LogComparison.Longer : LogComparison.TooFewVoters;
    }

    /// <summary>The silos whose log of a bucket ended exactly at an index.</summary>
    public IEnumerable<DatacenterId> EndingAt(BucketId bucket, LogIndex index) =>
        _reports.Where(each => each.Value[bucket].Last == index).Select(static each => new DatacenterId(each.Key));

    /// <summary>Whether a bucket is the child of an open doubling that no silo had yet.</summary>
    public bool LacksChild(BucketId bucket) => _placement.IsNewChild(bucket) && _reports.Values.All(report => report[bucket].Last == LogIndex.None);

    private PositionReport? ReportOf(DatacenterId silo) => _reports.GetValueOrDefault(silo.Value);
}
