namespace OrleansStore.Service.Availability;

/// <summary>How many buckets of the store can work, as one datacenter sees it.</summary>
/// <param name="Total">All buckets.</param>
/// <param name="WithoutMajority">Those of whose voters it cannot reach a majority.</param>
/// <param name="Lost">Those among them that will never have one again: the data folders of the voters are gone.</param>
public sealed record BucketReach(int Total, int WithoutMajority, int Lost)
{
    /// <summary>The part of the buckets whose keyspaces name their datacenters. That these are away does not mean that this datacenter is cut off.</summary>
    internal (int Total, int WithoutMajority) Pinned { get; init; }
}
