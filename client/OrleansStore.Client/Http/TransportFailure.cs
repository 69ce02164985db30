using System.Net.Sockets;

namespace OrleansStore.Client.Http;

/// <summary>Distinguishes the exceptions of a failed HTTP exchange from those of a bug.</summary>
internal static class TransportFailure
{
    /// <summary>Whether a connection could not be made, or broke.</summary>
    /// <remarks>
    /// <see cref="SocketsHttpHandler"/> throws a bare <see cref="SocketException"/> when the peer accepts a connection and resets it at once, as a balancer
    /// without a backend does.
    /// </remarks>
    public static bool Is(Exception exception) => exception is HttpRequestException or IOException or SocketException;
}
