using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>
/// A loopback TCP proxy for the connections that one datacenter opens to another. It can delay traffic, block either direction, or reset connections.
/// Thread-safe.
/// </summary>
internal sealed class LinkProxy : IAsyncDisposable
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly LinkConditions _conditions;
    private readonly SplitMix64 _random;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, byte> _connections = new();
    private readonly Lock _gate = new();
    private readonly Task _accepting;
    private CancellationTokenSource _cut = new();
    private bool _isCut;
    private volatile IPEndPoint _target;

    /// <param name="target">The endpoint to forward connections to.</param>
    /// <param name="conditions">The latency and bandwidth of the link.</param>
    /// <param name="random">For jitter; used by this proxy alone.</param>
    /// <param name="time">The clock.</param>
    public LinkProxy(IPEndPoint target, LinkConditions conditions, SplitMix64 random, TimeProvider time)
    {
        (_target, _conditions, _random, _time) = (target, conditions, random, time);
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        Address = (IPEndPoint)_listener.LocalEndPoint!;
        _accepting = AcceptAsync();
    }

    /// <summary>The address that the proxy listens on.</summary>
    public IPEndPoint Address { get; }

    /// <summary>The gate for traffic from the connecting datacenter to the target.</summary>
    public LinkGate Forward { get; } = new();

    /// <summary>The gate for traffic from the target to the connecting datacenter.</summary>
    public LinkGate Backward { get; } = new();

    /// <summary>Resets all connections, and from now on every new one.</summary>
    public void Cut()
    {
        CancellationTokenSource cut;
        lock (_gate)
        {
            _isCut = true;
            cut = _cut;
        }

        // Cancel outside the lock, because the token's callbacks run synchronously.
        cut.Cancel();
    }

    /// <summary>Resets all connections and forwards new ones to a different target.</summary>
    public void LeadTo(IPEndPoint target)
    {
        _target = target;
        Cut();
        Restore();
    }

    /// <summary>Accepts connections again and opens both gates, which releases the blocked traffic.</summary>
    public void Restore()
    {
        lock (_gate)
        {
            if (_isCut)
            {
                // The old source stays undisposed: connections that are being reset still look at its token.
                (_isCut, _cut) = (false, new CancellationTokenSource());
            }
        }

        Forward.Open();
        Backward.Open();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        await Task.WhenAll(_connections.Keys).ConfigureAwait(false);
        _stop.Dispose();
        _cut.Dispose();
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
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, CutToken());
        using var ownDialler = dialler;
        try
        {
            // As in a TCP handshake, a connection is established only when both directions pass traffic.
            await Forward.PassAsync(end.Token).ConfigureAwait(false);
            await Backward.PassAsync(end.Token).ConfigureAwait(false);
            await target.ConnectAsync(_target, end.Token).AsTask().WaitAsync(DialTimeout, _time, end.Token).ConfigureAwait(false);
            dialler.NoDelay = target.NoDelay = true;
            var (forward, backward) = ForkRandom();
            await WhenBothOrBrokenAsync(
                new LinkPipe(dialler, target, Forward, _conditions, forward, _time).RunAsync(end.Token),
                new LinkPipe(target, dialler, Backward, _conditions, backward, _time).RunAsync(end.Token),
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

    private CancellationToken CutToken()
    {
        lock (_gate)
        {
            return _cut.Token;
        }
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
