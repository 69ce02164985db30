using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Client.Tests.Support;

/// <summary>
/// Ports that nobody listens on. They lie below those that systems give to outgoing connections, so that none is taken between the look and the use.
/// </summary>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int End = 32_000;
    private const int BlockSize = 200;

    private static readonly Lock Guard = new();

    // Test runs side by side take from different blocks: each holds the files of its own open until it ends. So a port also stays free while the one who had it
    // is started anew.
    private static readonly List<FileStream> Blocks = [];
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
            try
            {
                Blocks.Add(new FileStream(
                    Path.Combine(Path.GetTempPath(), $"ostore-test-ports-{first}"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
                (_next, _end) = (first, first + BlockSize);
                return;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Somebody has it.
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
