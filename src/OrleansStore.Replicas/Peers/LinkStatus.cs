namespace OrleansStore.Service.Peers;

/// <summary>The status and metrics of the link to one datacenter.</summary>
/// <param name="Peer">The datacenter.</param>
/// <param name="State">Whether it can be reached.</param>
/// <param name="Reason">The reason why the link is not up; null if it is up.</param>
public sealed record LinkStatus(DatacenterId Peer, LinkState State, string? Reason)
{
    /// <summary>The last measured round trip of a heartbeat; null before the first one.</summary>
    public TimeSpan? RoundTrip { get; init; }

    /// <summary>The estimate of the peer's wall clock minus ours; null before the first heartbeat.</summary>
    public TimeSpan? Skew { get; init; }

    /// <summary>As <see cref="IPeerLinks.ConditionOf"/>.</summary>
    public DatacenterCondition Condition { get; init; }

    /// <summary>The link level of the peer's release. It is 1 while the link is closed.</summary>
    public uint FeatureLevel { get; init; } = 1;

    /// <summary>Bytes that wait to be sent.</summary>
    public long QueuedBytes { get; init; }

    /// <summary>Payloads refused because the queue was full, since the process started.</summary>
    public long Refused { get; init; }

    /// <summary>Bytes sent and received since the process started.</summary>
    public (long Sent, long Received) Bytes { get; init; }
}
