namespace OrleansStore.Datacenters.Links;

/// <summary>A transport that fetches rosters by its own means, because its peers accept no connection from a datacenter that they do not know.</summary>
internal interface IRosterTransport
{
    /// <summary>Requests the encoded <see cref="Identity.Roster"/> of a peer.</summary>
    /// <exception cref="IOException">The peer cannot be reached, or its release does not know the request.</exception>
    Task<byte[]> RequestRosterAsync(PeerName peer, CancellationToken cancellationToken);
}
