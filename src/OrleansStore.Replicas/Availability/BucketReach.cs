namespace OrleansStore.Service.Availability;

/// <summary>Counts the available buckets of the store, as one datacenter sees them.</summary>
/// <param name="Total">All buckets.</param>
/// <param name="WithoutMajority">The buckets for which it cannot reach a majority of the voters.</param>
/// <param name="Lost">The buckets among those that have lost their majority permanently, because the data directories of the voters are gone.</param>
public sealed record BucketReach(int Total, int WithoutMajority, int Lost)
{
    /// <summary>
    /// The same counts for keyspaces that are pinned to named datacenters. If those are unreachable, this datacenter is not necessarily cut off.
    /// </summary>
    internal (int Total, int WithoutMajority) Pinned { get; init; }
}
