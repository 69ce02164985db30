using System.Net;
using System.Net.Sockets;

namespace OrleansStore.TestKit;

/// <summary>
/// Ports for servers whose address must be known before they start; all others listen on port 0. The range lies above that of <c>ostore verify</c>, and
/// below the ports that systems give to outgoing connections.
/// </summary>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int End = 32_000;
    private const int BlockSize = 200;

    private static readonly Lock Guard = new();

    // Each test process owns whole blocks, so a port also stays free while its server restarts. The owner listens on the first port of a block until it
    // exits. Unlike a lock file, this also works between users.
    private static readonly List<Socket> Blocks = [];
    private static int _next;
    private static int _end;

    /// <summary>Returns the first of <paramref name="count"/> free ports in a row.</summary>
    public static int Take(int count = 1)
    {
        lock (Guard)
        {
            while (true)
            {
                if (_next + count > _end)
                {
                    TakeBlock();
                }

                var first = _next;
                _next += count;
                if (Enumerable.Range(first, count).All(IsFree))
                {
                    return first;
                }
            }
        }
    }

    private static void TakeBlock()
    {
        for (var first = First; first < End; first += BlockSize)
        {
            var claim = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                claim.Bind(new IPEndPoint(IPAddress.Loopback, first));
                claim.Listen();
                Blocks.Add(claim);
                (_next, _end) = (first + 1, first + BlockSize);
                return;
            }
            catch (SocketException)
            {
                // The block has an owner.
                claim.Dispose();
            }
        }

        throw new InvalidOperationException($"All ports from {First} to {End} are taken by tests.");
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
