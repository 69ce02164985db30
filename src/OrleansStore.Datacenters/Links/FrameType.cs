namespace OrleansStore.Datacenters.Links;

/// <summary>What a frame carries. The values stand on the wire: append only, 0 is never valid.</summary>
internal enum FrameType : byte
{
    /// <summary>Who speaks; the first frame of each direction of a connection, and only that.</summary>
    Hello = 1,

    /// <summary>Why the sender closes the connection: text for the other side's status and log. The last frame of a direction.</summary>
    Goodbye = 2,

    /// <summary>Proof of life with clock readings; on control connections.</summary>
    Heartbeat = 3,

    /// <summary>A payload of the layers above.</summary>
    Payload = 4,

    /// <summary>A hello with what has changed since the first: a store is formed while the connection stands. On control connections.</summary>
    Identity = 5,

    /// <summary>What the sender knows of the histories of both sides. On control connections, to peers of feature level 2 or more.</summary>
    History = 6,

    /// <summary>What the sender's program knows, and its data need. On control connections, to peers of feature level 3 or more.</summary>
    Release = 7,

    /// <summary>What the sender holds of the register that the topology is agreed on with. On control connections, to peers of feature level 3 or more.</summary>
    Topology = 8,

    /// <summary>
    /// The datacenters that the sender knows. It is the only frame of a connection that belongs to no link: the dialing side sends its roster in place of
    /// a hello, and the other side answers with its own. Releases without this frame close the connection.
    /// </summary>
    Roster = 9,
}
