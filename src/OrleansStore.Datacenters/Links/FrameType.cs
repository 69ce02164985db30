namespace OrleansStore.Datacenters.Links;

/// <summary>The content of a frame. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum FrameType : byte
{
    /// <summary>The sender's identity. It is only ever the first frame in each direction of a connection.</summary>
    Hello = 1,

    /// <summary>The reason why the sender closes the connection, as text for the peer's status and log. It is the last frame in its direction.</summary>
    Goodbye = 2,

    /// <summary>A liveness signal with clock readings. Sent on control connections.</summary>
    Heartbeat = 3,

    /// <summary>A payload of the layers above.</summary>
    Payload = 4,

    /// <summary>An updated hello, for example after a store was formed while the connection was open. Sent on control connections.</summary>
    Identity = 5,

    /// <summary>The sender's view of both sides' histories. Sent on control connections.</summary>
    History = 6,

    /// <summary>
    /// The feature levels that the sender's program supports and its data need. Sent on control connections.
    /// </summary>
    Release = 7,

    /// <summary>
    /// The sender's state of the register through which the topology is agreed. Sent on control connections.
    /// </summary>
    Topology = 8,

    /// <summary>
    /// The datacenters that the sender knows. It is the only frame of a connection that belongs to no link: the dialing side sends its roster in place of
    /// a hello, and the other side answers with its own. Releases without this frame close the connection.
    /// </summary>
    Roster = 9,
}
