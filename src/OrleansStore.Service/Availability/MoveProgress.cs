namespace OrleansStore.Service.Availability;

/// <summary>How far the buckets have followed the topology, as one datacenter sees it.</summary>
/// <param name="Epoch">The topology.</param>
/// <param name="Settled">How many buckets are where it wants them, and nowhere else.</param>
/// <param name="Total">How many there are.</param>
public sealed record MoveProgress(Epoch Epoch, int Settled, int Total)
{
    /// <summary>Whether all of them are.</summary>
    public bool IsComplete => Settled == Total;

    /// <summary>How long the rest takes at the pace of the last minutes; null where no bucket has arrived in them.</summary>
    public TimeSpan? Remaining { get; init; }
}
