using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>Provides the duplex byte streams between datacenters: sockets in production, in-memory streams in the simulator.</summary>
/// <remarks>
/// An implementation must resume callers on their own scheduler, or use tasks throughout. It must not start work outside that scheduler that a simulated run
/// would need to observe.
/// </remarks>
public interface IPeerTransport : IAsyncDisposable
{
    /// <summary>Connects to a peer. The caller owns the connection.</summary>
    /// <param name="peer">One of the datacenters the transport knows.</param>
    /// <param name="linkClass">The purpose of the connection. A transport may use it to mark packets.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="IOException">The peer cannot be reached.</exception>
    /// <exception cref="OperationCanceledException">The attempt was canceled.</exception>
    ValueTask<IPeerConnection> DialAsync(DatacenterId peer, LinkClass linkClass, CancellationToken cancellationToken);

    /// <summary>Whether the transport can reach datacenters that join the store after the transport was opened.</summary>
    bool CanLearn => false;

    /// <summary>Registers the address of a datacenter that joined the store after the transport was opened. Does nothing if it is already known.</summary>
    /// <param name="peer">The datacenter.</param>
    /// <param name="address">The address from the topology, or null if the topology has none.</param>
    void Learn(PeerName peer, string? address)
    {
    }

    /// <summary>Forgets a datacenter that has left the store. It is not dialled again.</summary>
    /// <param name="peer">The datacenter.</param>
    void Forget(PeerName peer)
    {
    }

    /// <summary>Waits for the next incoming connection, which the caller then owns. Calls must not overlap.</summary>
    /// <returns>Null once the transport is disposed of.</returns>
    ValueTask<IPeerConnection?> AcceptAsync();
}
