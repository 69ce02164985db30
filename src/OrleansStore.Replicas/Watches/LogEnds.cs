using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Watches;

/// <summary>The last log indexes of the buckets at the time of a position query. Immutable.</summary>
/// <remarks>
/// A committed entry is on a majority of voters, and any two majorities share a voter. So a replica that has applied the longest log of a majority has every
/// write that was acknowledged before the query. The local log counts too, because its tail may be committed without this datacenter knowing.
/// </remarks>
/// <param name="requestedAt">The log ends cover every write that was acknowledged before this time.</param>
/// <param name="placement">The placement of the buckets.</param>
/// <param name="local">This datacenter.</param>
/// <param name="own">The positions of the local replicas.</param>
/// <param name="others">The responses of the other datacenters.</param>
internal sealed class LogEnds(
    MonotonicTime requestedAt, PlacementMap placement, DatacenterId local, PositionReport own, IReadOnlyDictionary<DatacenterId, PositionAnswer> others)
{
    public MonotonicTime RequestedAt => requestedAt;

    /// <summary>The index that a replica must have applied to have missed nothing; null if too few voters have responded.</summary>
    public LogIndex? Of(BucketId bucket)
    {
        var holders = placement.Contains(bucket) ? KnownVoters.Of(placement, bucket, ReportOf) : [];
        var (end, heard) = (LogIndex.None, 0);
        foreach (var holder in holders)
        {
            var position = ReportOf(holder)?[bucket];
            if (position is { Votes: true } voter)
            {
                heard++;
                end = voter.Last > end ? voter.Last : end;
            }
        }

        return heard > holders.Length / 2 ? end : null;

        PositionReport? ReportOf(DatacenterId datacenter) => datacenter == local ? own : others.GetValueOrDefault(datacenter).Report;
    }
}
