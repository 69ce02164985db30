namespace OrleansStore.Service.Availability;

/// <summary>The progress of moving the buckets to a topology, as one datacenter sees it.</summary>
/// <param name="Epoch">The topology.</param>
/// <param name="Settled">The number of buckets that have exactly the replicas of that topology.</param>
/// <param name="Total">The total number of buckets.</param>
public sealed record MoveProgress(Epoch Epoch, int Settled, int Total)
{
    /// <summary>Whether all buckets are settled.</summary>
    public bool IsComplete => Settled == Total;

    /// <summary>The estimated remaining time at the rate of the last few minutes; null if no bucket finished moving in that time.</summary>
    public TimeSpan? Remaining { get; init; }
}
