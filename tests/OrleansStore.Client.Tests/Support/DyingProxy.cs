using System.Net.Sockets;

namespace OrleansStore.Client.Tests.Support;

/// <summary>Passes a number of bytes between clients and a server, and then breaks all connections, as an endpoint that is killed does.</summary>
internal sealed class DyingProxy(Uri server, long afterBytes) : LoopbackServer
{
    private long _passed;

    public bool IsDead => Interlocked.Read(ref _passed) > afterBytes;

    protected override async Task ServeAsync(TcpClient connection)
    {
        using var far = new TcpClient();
        await far.ConnectAsync(server.Host, server.Port, Stopped);
        await await Task.WhenAny(PassAsync(connection.GetStream(), far.GetStream()), PassAsync(far.GetStream(), connection.GetStream()));
    }

    private async Task PassAsync(NetworkStream source, NetworkStream sink)
    {
        var buffer = new byte[16 * 1024];
        while (await source.ReadAsync(buffer, Stopped) is > 0 and var read && Interlocked.Add(ref _passed, read) <= afterBytes)
        {
            await sink.WriteAsync(buffer.AsMemory(0, read), Stopped);
        }
    }
}
