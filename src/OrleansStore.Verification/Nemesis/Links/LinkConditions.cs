namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>The latency and bandwidth of a healthy link between datacenters. Immutable. The default adds no delay and no limit.</summary>
public sealed record LinkConditions
{
    /// <summary>The one-way delay. Not negative.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The maximum extra delay, chosen at random for each chunk. Not negative. Chunks are never reordered, because the link is a TCP stream.</summary>
    public TimeSpan Jitter { get; init; }

    /// <summary>The bandwidth of one direction of a connection, above 0, or null for no limit.</summary>
    public long? BytesPerSecond { get; init; }

    internal bool AddsNothing => Delay == TimeSpan.Zero && Jitter == TimeSpan.Zero && BytesPerSecond is null;
}
