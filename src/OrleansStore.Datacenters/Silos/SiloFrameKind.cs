namespace OrleansStore.Datacenters.Silos;

/// <summary>The purpose of a <see cref="SiloFrame"/>. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum SiloFrameKind : byte
{
    /// <summary>A payload for a bucket of this datacenter, or the answer to a call of one of its silos.</summary>
    Inward = 1,

    /// <summary>A payload for another datacenter, to be sent by the silo that holds the links.</summary>
    Outward = 2,

    /// <summary>A <see cref="LinkReport"/>.</summary>
    Report = 3,

    /// <summary>
    /// The sender's resource pressure, for the silo that holds the links: 4 bytes, <see cref="Service.Peers.DatacenterCondition"/>.
    /// </summary>
    Condition = 4,

    /// <summary>
    /// The highest feature level of data that the sender knows, for the silo that holds the links: 2 bytes.
    /// </summary>
    Support = 5,

    /// <summary>A <see cref="SiloNotice"/>, for the silo that holds the links.</summary>
    Notice = 6,

    /// <summary>
    /// Asks the silo that holds the links to raise the feature level of the data now. The payload is empty.
    /// </summary>
    Rise = 7,
}
