using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>A loopback TCP proxy that delays, blocks or resets each connection according to its <see cref="Link"/>. Thread-safe.</summary>
internal sealed class LinkProxy : IAsyncDisposable
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Func<Socket, Task<Link?>> _findLink;
    private readonly SplitMix64 _random;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, byte> _connections = new();
    private readonly Lock _gate = new();
    private readonly Task _accepting;
    private volatile IPEndPoint _target;

    /// <param name="target">The endpoint to forward connections to.</param>
    /// <param name="findLink">Returns the link of an accepted connection, or null to reset it.</param>
    /// <param name="random">For jitter; used by this proxy alone.</param>
    /// <param name="time">The clock.</param>
    public LinkProxy(IPEndPoint target, Func<Socket, Task<Link?>> findLink, SplitMix64 random, TimeProvider time)
    {
        (_target, _findLink, _random, _time) = (target, findLink, random, time);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        Address = (IPEndPoint)_listener.LocalEndPoint!;
        _accepting = AcceptAsync();
    }

    /// <summary>The address that the proxy listens on.</summary>
    public IPEndPoint Address { get; }

    /// <summary>The endpoint to which new connections are forwarded.</summary>
    public IPEndPoint Target { get => _target; set => _target = value; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        await Task.WhenAll(_connections.Keys).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var connection = ServeAsync(await _listener.AcceptAsync(_stop.Token).ConfigureAwait(false));
                _connections.TryAdd(connection, 0);
                _ = connection.ContinueWith(
                    ended => _connections.TryRemove(ended, out _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The proxy was disposed.
        }
    }

    private async Task ServeAsync(Socket dialler)
    {
        using var target = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var ownDialler = dialler;
        try
        {
            var link = await _findLink(dialler).ConfigureAwait(false) ?? throw new SocketException((int)SocketError.ConnectionRefused);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, link.CutToken);

            // As in a TCP handshake, a connection is established only when both directions pass traffic.
            await link.Forward.PassAsync(end.Token).ConfigureAwait(false);
            await link.Backward.PassAsync(end.Token).ConfigureAwait(false);
            await target.ConnectAsync(_target, end.Token).AsTask().WaitAsync(DialTimeout, _time, end.Token).ConfigureAwait(false);
            dialler.NoDelay = target.NoDelay = true;
            var (forward, backward) = ForkRandom();
            await WhenBothOrBrokenAsync(
                new LinkPipe(dialler, target, link.Forward, link.Conditions, forward, _time).RunAsync(end.Token),
                new LinkPipe(target, dialler, link.Backward, link.Conditions, backward, _time).RunAsync(end.Token),
                end).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or TimeoutException or ObjectDisposedException)
        {
            // A linger time of zero turns the close into a reset, so the peer sees a broken connection instead of a normal end of stream.
            ResetOnClose(dialler);
            ResetOnClose(target);
        }
    }

    private static async Task WhenBothOrBrokenAsync(Task first, Task second, CancellationTokenSource end)
    {
        var earlier = await Task.WhenAny(first, second).ConfigureAwait(false);
        if (!earlier.IsCompletedSuccessfully)
        {
            await end.CancelAsync().ConfigureAwait(false);
        }

        await Task.WhenAll(first, second).ConfigureAwait(false);
    }

    private (SplitMix64 Forward, SplitMix64 Backward) ForkRandom()
    {
        lock (_gate)
        {
            return (_random.Fork(), _random.Fork());
        }
    }

    private static void ResetOnClose(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It is closed already.
        }
    }
}
