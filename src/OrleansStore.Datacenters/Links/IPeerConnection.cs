using System.IO.Pipelines;

namespace OrleansStore.Datacenters.Links;

/// <summary>A duplex byte stream to another process.</summary>
public interface IPeerConnection : IAsyncDisposable
{
    /// <summary>
    /// The incoming bytes. Once the connection has broken, reads throw <see cref="IOException"/> or <see cref="OperationCanceledException"/>. Valid after
    /// <see cref="OpenAsync"/>.
    /// </summary>
    PipeReader Input { get; }

    /// <summary>The outgoing bytes. A flush waits while the network is slower than the writer. Valid after <see cref="OpenAsync"/>.</summary>
    PipeWriter Output { get; }

    /// <summary>The other end, for logs.</summary>
    string Remote { get; }

    /// <summary>Completes the transport's own handshake, if it has one.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">One side rejected the other's certificate.</exception>
    /// <exception cref="OperationCanceledException">The operation was canceled.</exception>
    ValueTask OpenAsync(CancellationToken cancellationToken);

    /// <summary>Checks whether the peer is allowed to use this datacenter name. Valid after <see cref="OpenAsync"/>.</summary>
    /// <returns>Null if it is, which is always the case without certificates. Otherwise, a message with the names in its certificate.</returns>
    string? FindNameMismatch(string datacenter);

    /// <summary>
    /// Closes the sending direction. The peer receives all flushed bytes and then the end of the stream. Reading continues, but no more writes are allowed.
    /// </summary>
    /// <exception cref="IOException">The connection broke.</exception>
    ValueTask EndAsync();

    /// <summary>Aborts the connection immediately, which ends pending reads and writes. Can be called from any thread, and more than once.</summary>
    void Abort();
}
