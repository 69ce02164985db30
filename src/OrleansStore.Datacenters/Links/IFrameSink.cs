namespace OrleansStore.Datacenters.Links;

/// <summary>Receives the frames of a connection.</summary>
internal interface IFrameSink
{
    /// <summary>Handles a complete frame whose length, type, version and checksum have been validated.</summary>
    /// <param name="connection">The connection that received the frame.</param>
    /// <param name="type">The frame type.</param>
    /// <param name="payload">Valid during the call only.</param>
    /// <exception cref="CorruptionException">The content is invalid. The connection is then closed.</exception>
    void OnFrame(LinkConnection connection, FrameType type, ReadOnlySpan<byte> payload);

    /// <summary>Called after all received frames have been delivered, or after one of them was rejected.</summary>
    void OnBatchEnd();

    /// <summary>Returns the heartbeat to send now.</summary>
    Heartbeat NextHeartbeat();
}
