using OrleansStore.Placement;

namespace OrleansStore.Service.Availability;

/// <summary>The voters and intact copies that exist, as the silos have reported them at one moment. Does no IO.</summary>
/// <param name="placement">The topology, which says only where the buckets should be.</param>
/// <param name="answers">The response of every reachable silo, including the local one.</param>
internal sealed class CopyView(PlacementMap placement, IReadOnlyDictionary<SiloId, PositionAnswer> answers)
{
    /// <summary>Returns the silos that have a voting copy of a bucket. A silent voter is included, but not one that reports an unusable replica.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="lastKnown">The result if too few voters answer to confirm their set.</param>
    public SiloId[] HoldersOf(BucketId bucket, ReadOnlySpan<SiloId> lastKnown) => VotersOf(bucket) is { IsEmpty: false } voters
        ? Array.FindAll(voters.ToArray(), voter => ReportOf(voter)?[bucket].Votes != false)
        : lastKnown.ToArray();

    /// <summary>Whether a bucket has, or may have, no majority of intact voters without a silo. Voters that are merely behind count as intact.</summary>
    public bool Needs(SiloId silo) => !new StopDecider(placement, silo).Decide(new Dictionary<BucketId, LogIndex>(), answers, ReportOf(silo)).IsSafe;

    /// <summary>Lists the silos that certainly vote nowhere, and are not meant to.</summary>
    public List<SiloId> ListEmptied() =>
    [
        .. placement.Topology.Silos.Where(static silo => !silo.IsServing).Select(static silo => silo.Id).Where(silo => placement.AllBuckets.All(
            bucket => !placement.IsHeldBy(bucket, silo) && VotersOf(bucket) is { IsEmpty: false } voters && !voters.Contains(silo))),
    ];

    private ReadOnlySpan<SiloId> VotersOf(BucketId bucket) => KnownVoters.Of(placement, bucket, ReportOf);

    private PositionReport? ReportOf(SiloId silo) => answers.GetValueOrDefault(silo).Report;
}
