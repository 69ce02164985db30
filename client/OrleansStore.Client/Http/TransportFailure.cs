using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;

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

    /// <summary>Describes a failure to connect. An untrusted certificate is not an outage, so a TLS failure includes its reason.</summary>
    public static string DescribeUnreachable(string origin, Exception exception) =>
        exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } or { InnerException: AuthenticationException }
            ? $"The TLS handshake with {origin} failed: {(exception.InnerException ?? exception).Message}"
            : exception.InnerException is CryptographicException or FileNotFoundException or UnauthorizedAccessException or InvalidOperationException
                ? $"No connection to {origin} could be opened: {exception.InnerException.Message}"
            : $"{origin} cannot be reached.";
}
