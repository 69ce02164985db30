namespace OrleansStore.Service.Peers;

/// <summary>Handles the payloads that the links receive. Implementations must not block or throw.</summary>
public interface IPeerHandler
{
    /// <summary>
    /// A payload arrived; its frame was checked (length, CRC32C, version, store, datacenter, incarnation; invariant "checked before use"), its content was not.
    /// </summary>
    /// <param name="from">The sender.</param>
    /// <param name="linkClass">The connection on which it arrived.</param>
    /// <param name="payload">Valid during the call only.</param>
    void OnPayload(DatacenterId from, LinkClass linkClass, ReadOnlySpan<byte> payload);

    /// <summary>
    /// Called after one or more calls of <see cref="OnPayload"/>, before the links wait for more data. The handler may defer the work for those payloads until
    /// this call.
    /// </summary>
    void OnBatchEnd();

    /// <summary>A link changed between up and not up.</summary>
    void OnLinkChanged(DatacenterId peer, LinkState state);
}
