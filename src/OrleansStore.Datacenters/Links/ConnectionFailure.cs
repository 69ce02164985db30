using System.Net.Sockets;
using System.Security.Authentication;

namespace OrleansStore.Datacenters.Links;

/// <summary>Distinguishes a broken connection from a bug in this code.</summary>
internal static class ConnectionFailure
{
    /// <summary>
    /// Returns whether the exception means that a stream, socket or TLS session ended, was aborted or was canceled. A pipe or stream that a concurrent abort
    /// has completed reports an invalid operation or a disposed object.
    /// </summary>
    public static bool Is(Exception exception) =>
        exception is IOException or SocketException or OperationCanceledException or ObjectDisposedException or AuthenticationException
            or InvalidOperationException;
}
