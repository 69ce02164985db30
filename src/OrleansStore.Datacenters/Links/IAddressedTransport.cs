namespace OrleansStore.Datacenters.Links;

/// <summary>A transport whose peers have addresses that an operator can check.</summary>
internal interface IAddressedTransport
{
    /// <summary>Returns the address at which a peer is dialled, or null if it is unknown.</summary>
    string? AddressOf(PeerName peer);
}
