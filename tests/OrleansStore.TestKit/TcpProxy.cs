using System.Net;
using System.Net.Sockets;

namespace OrleansStore.TestKit;

/// <summary>A TCP proxy that can stop to forward without a reset, in either direction, and cut what stands.</summary>
internal sealed class TcpProxy : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly int _target;
    private readonly List<Socket> _sockets = [];
    private readonly Task _accepting;
    private readonly TaskCompletionSource _end = new();
    private volatile TaskCompletionSource _forth = Open();
    private volatile TaskCompletionSource _back = Open();
    private volatile TaskCompletionSource _strand = new();

    /// <param name="target">The port on loopback that it forwards to.</param>
    /// <param name="port">Where it listens; 0 for any free port.</param>
    public TcpProxy(int target, int port = 0)
    {
        _target = target;
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Stops to forward from the side that dials.</summary>
    public void HoldForth() => _forth = new TaskCompletionSource();

    /// <summary>Stops to forward to the side that dials.</summary>
    public void HoldBack() => _back = new TaskCompletionSource();

    public void Release()
    {
        _forth.TrySetResult();
        _back.TrySetResult();
    }

    /// <summary>Forwards nothing more on what stands, for good and without a word, as where a router on the way has forgotten it; new connections are
    /// forwarded.</summary>
    public void Strand() => Interlocked.Exchange(ref _strand, new TaskCompletionSource()).SetResult();

    /// <summary>Resets what stands; new connections are forwarded.</summary>
    public void Cut()
    {
        lock (_sockets)
        {
            _sockets.ForEach(socket => socket.Close(0));
            _sockets.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        _end.SetResult();
        Release();
        Cut();
        await _accepting;
    }

    private static TaskCompletionSource Open()
    {
        var gate = new TaskCompletionSource();
        gate.SetResult();
        return gate;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptSocketAsync();
                var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                lock (_sockets)
                {
                    _sockets.AddRange([client, server]);
                }

                _ = ForwardAsync(client, server);
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The listener was stopped.
        }
    }

    private async Task ForwardAsync(Socket client, Socket server)
    {
        var strand = _strand.Task;
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, _target);
            await Task.WhenAny(PumpAsync(client, server, () => _forth, strand), PumpAsync(server, client, () => _back, strand));
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // One side is gone; so is the other, below.
        }

        client.Dispose();
        server.Dispose();
    }

    private async Task PumpAsync(Socket from, Socket to, Func<TaskCompletionSource> gate, Task strand)
    {
        var buffer = new byte[64 << 10];
        while (true)
        {
            var read = await from.ReceiveAsync(buffer);
            await gate().Task;
            if (strand.IsCompleted)
            {
                await _end.Task;
            }

            if (read == 0)
            {
                return;
            }

            for (var sent = 0; sent < read;)
            {
                sent += await to.SendAsync(buffer.AsMemory(sent, read - sent));
            }
        }
    }
}
