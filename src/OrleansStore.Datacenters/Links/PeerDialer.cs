using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>Keeps the link to one peer connected, from the side that dials.</summary>
internal sealed class PeerDialer(PeerLink link, DatacenterId self, IPeerTransport transport, IHelloExchange exchange, ulong process)
{
    private readonly ReconnectBackoff _backoff = new(link.Options.MinReconnectDelay, link.Options.MaxReconnectDelay, link.Environment.Random);
    private ulong _attempts;

    /// <summary>Keeps dialling until it is stopped, then closes the current session.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && !link.IsOver)
        {
            var end = await DialAsync(stop);
            link.Report(end);
            await DelayAsync(end.IsRefusal ? link.Options.RefusedRetryDelay : _backoff.Next(), stop);
        }
    }

    /// <summary>Opens a connection for blocks within the current session. Either side of a link may do so.</summary>
    /// <exception cref="IOException">The link is not up, or the peer did not accept the connection.</exception>
    public async Task<BlockConnection> DialBlocksAsync(CancellationToken cancellationToken)
    {
        if (link.Session is not { } session || !link.CanSend)
        {
            throw new IOException($"the link to {link.Peer.Name} is not up");
        }

        try
        {
            var (connection, _) = await OpenAsync(new Hello(LinkClass.Blocks, link.Peer.Datacenter, session.Id, exchange.Own), cancellationToken);
            return new BlockConnection(connection, session);
        }
        catch (Exception reason) when (reason is PeerGoodbyeException or CorruptionException || ConnectionFailure.Is(reason))
        {
            throw new IOException(reason.Message, reason);
        }
    }

    private async Task<Goodbye> DialAsync(CancellationToken stop)
    {
        var id = new LinkSessionId(process, ++_attempts);
        using var timeout = new CancellationTokenSource(link.Options.HandshakeTimeout, link.Environment.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        IPeerConnection? control = null;
        IPeerConnection? bulk = null;
        try
        {
            var own = exchange.Own;
            (control, var peer) = await OpenAsync(new Hello(LinkClass.Control, link.Peer.Datacenter, id, own), both.Token);

            // The peer may send its first heartbeat as soon as it has answered this hello.
            var requestedAt = link.Environment.Now;
            (bulk, _) = await OpenAsync(new Hello(LinkClass.Bulk, link.Peer.Datacenter, id, own), both.Token);
            var session = new LinkSession(link, id, control, peer, own, requestedAt);
            link.Begin(session);
            link.Start(session, bulk);
            (control, bulk) = (null, null);
            if (link.IsOver)
            {
                session.Close(new Goodbye(IsRefusal: true, link.Peer.Name + Goodbye.Removal));
            }

            return await RunSessionAsync(session, stop);
        }
        catch (PeerGoodbyeException exception)
        {
            return exception.Goodbye;
        }
        catch (CorruptionException exception)
        {
            return new Goodbye(IsRefusal: false, exception.Message);
        }
        catch (Exception exception) when (ConnectionFailure.Is(exception))
        {
            var reason = timeout.IsCancellationRequested
                ? $"{link.Peer.Name} did not answer within {link.Options.HandshakeTimeout.TotalMilliseconds:0} ms"
                : exception.Message;
            return new Goodbye(IsRefusal: false, reason);
        }
        finally
        {
            await DisposeAsync(control);
            await DisposeAsync(bulk);
        }
    }

    private async Task<Goodbye> RunSessionAsync(LinkSession session, CancellationToken stop)
    {
        using var stopping = stop.UnsafeRegister(_ => link.CloseSoon(session), null);
        var end = await session.Ended;

        // Reset the backoff only after a session that lasted, so that a link that breaks immediately is not redialled in a tight loop.
        if (session.ProvenSince is { } since && link.Environment.Now - since >= link.Options.MaxReconnectDelay)
        {
            _backoff.Reset();
        }

        return end;
    }

    private async Task<(IPeerConnection Connection, PeerIdentity Peer)> OpenAsync(Hello own, CancellationToken cancellationToken)
    {
        var connection = await transport.DialAsync(link.Peer.Datacenter, own.LinkClass, cancellationToken);
        try
        {
            await connection.OpenAsync(cancellationToken);
            await Handshake.SendAsync(connection, own, cancellationToken);
            var peer = await Handshake.ReceiveAsync(connection, cancellationToken);
            if (peer.Session != own.Session || peer.LinkClass != own.LinkClass)
            {
                throw new CorruptionException($"the answer belongs to session {peer.Session} ({peer.LinkClass}), not to {own.Session} ({own.LinkClass})");
            }

            if ((link.Judge(peer, self, connection) ?? link.Environment.FindObjection(peer.Identity)) is not { } refusal)
            {
                return (connection, peer.Identity);
            }

            // The peer may have no reason of its own to refuse, so send it ours.
            await Handshake.SendGoodbyeAsync(connection, refusal, cancellationToken);
            throw new PeerGoodbyeException(refusal);
        }
        catch
        {
            connection.Abort();
            await connection.DisposeAsync();
            throw;
        }
    }

    private async Task DelayAsync(TimeSpan delay, CancellationToken stop)
    {
        try
        {
            await Task.Delay(delay, link.Environment.Time, stop);
        }
        catch (OperationCanceledException)
        {
            // The loop checks the token.
        }
    }

    private static async ValueTask DisposeAsync(IPeerConnection? connection)
    {
        if (connection is not null)
        {
            connection.Abort();
            await connection.DisposeAsync();
        }
    }
}
