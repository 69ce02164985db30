using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Finds unused loopback ports.</summary>
internal static class FreePorts
{
    // This range is below the ephemeral ports, so an outgoing connection cannot take a port while its process restarts.
    private const int First = 10_000;
    private const int End = 20_000;

    /// <summary>Finds ports.</summary>
    /// <param name="count">The number of distinct ports.</param>
    /// <param name="random">Chooses the first port to try, so that concurrent runs are unlikely to collide.</param>
    /// <exception cref="IOException">There are not enough free ports.</exception>
    public static int[] Take(int count, IRandomSource random)
    {
        var start = random.Next(End - First);
        var free = Enumerable.Range(0, End - First).Select(i => First + ((start + i) % (End - First))).Where(IsFree).Take(count).ToArray();
        return free.Length == count ? free : throw new IOException($"Fewer than {count} ports are free between {First} and {End}.");
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
