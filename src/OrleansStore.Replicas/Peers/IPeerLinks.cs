namespace OrleansStore.Service.Peers;

/// <summary>The links to the other datacenters: a port of the engine. Payloads are opaque to it.</summary>
/// <remarks>
/// Payloads of one class to one peer arrive in order and at most once. Payloads that are queued or in flight when a connection breaks are lost and never
/// resent. A replica's refusal is therefore final, because no duplicate of the request can follow (invariant "unknown is not failed"). Safe for concurrent use.
/// </remarks>
public interface IPeerLinks
{
    /// <summary>The longest payload, in bytes; larger contents are sent in chunks.</summary>
    const int MaxPayloadBytes = 4 * 1024 * 1024;

    /// <summary>Queues a payload for the next flush. Does not block.</summary>
    /// <param name="to">Another datacenter.</param>
    /// <param name="linkClass">The connection to use.</param>
    /// <param name="payload">Copied; 1 to <see cref="MaxPayloadBytes"/> bytes.</param>
    /// <returns>
    /// False if the link is closed or its queue is full (invariant "everything is bounded"). The payload is then dropped, and the caller must count the drop
    /// and fail any waiting request.
    /// </returns>
    bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload);

    /// <summary>Whether a datacenter can be reached now.</summary>
    LinkState StateOf(DatacenterId peer);

    /// <summary>
    /// Describes the measured skew if the local wall clock is presumed wrong; otherwise null. A datacenter with a wrong clock must not lead, because a leader
    /// stamps entries with its time (invariant "state from the log alone").
    /// </summary>
    string? OwnClock { get; }

    /// <summary>
    /// Reports the resources that this process lacks. The links send the condition with every heartbeat to the datacenters that can read it. Before the first
    /// call, the condition is <c>None</c>.
    /// </summary>
    void ReportCondition(DatacenterCondition own)
    {
        // If the links do not report conditions, the peers assume that there is free capacity.
    }

    /// <summary>The condition that a datacenter last reported, even if it is unreachable now.</summary>
    DatacenterCondition ConditionOf(DatacenterId peer) => DatacenterCondition.None;

    /// <summary>The longest recent round trip to a datacenter, including the delays of busy machines. Zero if it is unknown.</summary>
    TimeSpan PeakRoundTripOf(DatacenterId peer) => TimeSpan.Zero;

    /// <summary>All links, ordered by datacenter.</summary>
    IReadOnlyList<LinkStatus> Status();
}
