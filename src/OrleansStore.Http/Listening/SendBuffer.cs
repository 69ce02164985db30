using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace OrleansStore.Http.Listening;

/// <summary>Lets the server see the progress of a slow reader.</summary>
/// <remarks>
/// The kernel buffers megabytes for a connection, and accepts more only when a third of them is gone. A steady reader then looks stalled for minutes.
/// <c>TCP_NOTSENT_LOWAT</c> limits only the bytes that are not in flight, so a long line keeps its throughput.
/// </remarks>
internal static class SendBuffer
{
    private const int MaxUnsentBytes = 128 * 1024;
    private const int LinuxOption = 25;
    private const int MacOption = 0x201;

    public static ConnectionContext Limit(ConnectionContext connection)
    {
        if ((OperatingSystem.IsLinux() || OperatingSystem.IsMacOS())
            && connection.Features.Get<IConnectionSocketFeature>()?.Socket is { ProtocolType: ProtocolType.Tcp } socket)
        {
            try
            {
                var option = OperatingSystem.IsLinux() ? LinuxOption : MacOption;
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, option, BitConverter.GetBytes(MaxUnsentBytes));
            }
            catch (Exception reason) when (reason is SocketException or ObjectDisposedException)
            {
                // The client has left already, or a sandbox lacks the option. The connection works without it.
            }
        }

        return connection;
    }
}
