using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>Accepts incoming connections, identifies the peer, and passes each connection to that peer's link.</summary>
internal sealed partial class PeerAcceptor(
    Func<PeerLink[]> links, DatacenterId self, string name, IPeerTransport transport, IHelloExchange exchange, LinkOptions options, LinkEnvironment environment,
    Action<Exception> onDefect, Func<BlockConnection, bool> tryAcceptBlocks)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(1);

    private readonly HashSet<Task> _pending = [];
    private MonotonicTime? _loggedAt;
    private long _unlogged;

    /// <summary>Accepts connections until the transport is disposed of, then closes the open sessions.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await AcceptAsync(stop) is { } connection)
        {
            if (_pending.Count >= options.MaxPendingHandshakes)
            {
                Log(connection.Remote, $"{_pending.Count} connections are already waiting for their handshake");
                connection.Abort();
                await connection.DisposeAsync();
                continue;
            }

            var handling = HandleAsync(connection, stop);
            _pending.Add(handling);
            _ = ForgetAsync(handling);
        }

        await Task.WhenAll(_pending).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        foreach (var link in links())
        {
            if (link.Session is { } session)
            {
                session.Close(new Goodbye(IsRefusal: false, Goodbye.OwnStop));
                await session.Ended;
            }
        }
    }

    private async Task ForgetAsync(Task handling)
    {
        try
        {
            await handling;
        }
        catch (Exception exception)
        {
            onDefect(exception);
        }

        _pending.Remove(handling);
    }

    private async Task<IPeerConnection?> AcceptAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await transport.AcceptAsync();
            }
            catch (Exception exception) when (ConnectionFailure.Is(exception))
            {
                if (stop.IsCancellationRequested)
                {
                    return null;
                }

                // The process is most likely out of file handles. That is temporary, so wait instead of spinning.
                Log("the listener", exception.Message);
                await Task.Delay(options.MaxReconnectDelay, environment.Time, CancellationToken.None);
            }
        }
    }

    private async Task HandleAsync(IPeerConnection connection, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(options.HandshakeTimeout, environment.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        var isTaken = false;
        try
        {
            await connection.OpenAsync(both.Token);
            var (type, payload) = await Handshake.ReceiveFrameAsync(connection, both.Token);
            if (type == FrameType.Hello)
            {
                isTaken = await AdmitAsync(connection, Hello.Decode(payload), both.Token);
            }
            else
            {
                await AnswerRosterAsync(connection, Roster.Decode(payload), both.Token);
            }
        }
        catch (Exception exception) when (exception is CorruptionException or PeerGoodbyeException || ConnectionFailure.Is(exception))
        {
            Log(connection.Remote, timeout.IsCancellationRequested ? "no hello arrived in time" : exception.Message);
        }

        if (!isTaken)
        {
            connection.Abort();
            await connection.DisposeAsync();
        }
    }

    private async Task AnswerRosterAsync(IPeerConnection connection, Roster request, CancellationToken cancellationToken)
    {
        if (connection.FindNameMismatch(request.Sender.Name) is { } mismatch)
        {
            await RefuseAsync(connection, mismatch, cancellationToken);
        }
        else if (exchange is IRosterExchange rosters)
        {
            await Handshake.SendRosterAsync(connection, rosters.Roster, cancellationToken);
        }
    }

    /// <returns>Whether a session owns the connection now.</returns>
    private async Task<bool> AdmitAsync(IPeerConnection connection, Hello hello, CancellationToken cancellationToken)
    {
        var link = Array.Find(links(), link => link.Peer.Datacenter == hello.Identity.Datacenter);
        var own = exchange.Own;
        if (link is null && own.HoldsStore && own.StoreId == hello.Identity.StoreId && own.Epoch != hello.Identity.Epoch)
        {
            // The peer has just been added or removed, and one side has yet to learn that.
            var goodbye = new Goodbye(IsRefusal: false, $"the topology of {name}, of epoch {own.Epoch}, does not have {hello.Identity.Name}");
            await Handshake.SendGoodbyeAsync(connection, goodbye, cancellationToken);
            return false;
        }

        if (link is null)
        {
            return await RefuseAsync(connection, $"{name} does not know datacenter {hello.Identity.Datacenter} ({hello.Identity.Name})", cancellationToken);
        }

        var answer = new Hello(hello.LinkClass, hello.Identity.Datacenter, hello.Session, own);
        if (link.Judge(hello, self, connection) is { } refusal)
        {
            // Send our hello before the refusal, so that the peer can also report both differing values.
            link.Report(refusal);
            await Handshake.SendAsync(connection, answer, cancellationToken);
            return await RefuseAsync(connection, refusal.Reason, cancellationToken);
        }

        if (link.Environment.FindObjection(hello.Identity) is { } objection)
        {
            // Send no hello, because an empty folder would join the store that it names.
            link.Report(objection);
            await Handshake.SendGoodbyeAsync(connection, objection, cancellationToken);
            return false;
        }

        if (hello.LinkClass == LinkClass.Blocks)
        {
            return await AdmitBlocksAsync(link, connection, hello, answer, cancellationToken);
        }

        if (FindDisorder(link, hello) is { } disorder)
        {
            Log(connection.Remote, disorder);
            await Handshake.SendGoodbyeAsync(connection, new Goodbye(IsRefusal: false, disorder), cancellationToken);
            return false;
        }

        return hello.LinkClass == LinkClass.Control
            ? Begin(link, connection, hello, answer)
            : await CompleteAsync(link, connection, hello, answer, cancellationToken);
    }

    // Only the two ends of a link know the random id of its session. So the hello proves its sender, even if the transport does not.
    private async Task<bool> AdmitBlocksAsync(PeerLink link, IPeerConnection connection, Hello hello, Hello answer, CancellationToken cancellationToken)
    {
        if (link.State != LinkState.Up || link.Session is not { } session || session.Id != hello.Session)
        {
            await Handshake.SendGoodbyeAsync(connection, new Goodbye(IsRefusal: false, "the link is not up in that session"), cancellationToken);
            return false;
        }

        await Handshake.SendAsync(connection, answer, cancellationToken);
        return tryAcceptBlocks(new BlockConnection(connection, session));
    }

    private string? FindDisorder(PeerLink link, Hello hello)
    {
        var session = link.Session;
        if (self < link.Peer.Datacenter)
        {
            return $"the connection must be opened by {name}, not by {link.Peer.Name}";
        }

        if (hello.LinkClass == LinkClass.Control)
        {
            return session is null || hello.Session.Replaces(session.Id) ? null : $"session {hello.Session} is outdated: it was replaced by {session.Id}";
        }

        return session is not null && session.Id == hello.Session && !session.IsStarted && session.Peer.Incarnation == hello.Identity.Incarnation
            ? null
            : $"the bulk connection of session {hello.Session} has no control connection";
    }

    private static bool Begin(PeerLink link, IPeerConnection connection, Hello hello, Hello answer)
    {
        // Register the session before sending our hello, because the bulk connection may follow immediately.
        var session = new LinkSession(link, hello.Session, connection, hello.Identity, answer.Identity, link.Environment.Now);
        link.Begin(session);
        session.Answer(answer);
        return true;
    }

    private async Task<bool> CompleteAsync(PeerLink link, IPeerConnection connection, Hello hello, Hello answer, CancellationToken cancellationToken)
    {
        await Handshake.SendAsync(connection, answer, cancellationToken);

        // During the send, the session may have ended or another bulk connection may have been attached.
        if (FindDisorder(link, hello) is { } disorder)
        {
            Log(connection.Remote, disorder);
            return false;
        }

        link.Start(link.Session!, connection);
        return true;
    }

    private async Task<bool> RefuseAsync(IPeerConnection connection, string reason, CancellationToken cancellationToken)
    {
        Log(connection.Remote, reason);
        await Handshake.SendGoodbyeAsync(connection, new Goodbye(IsRefusal: true, reason), cancellationToken);
        return false;
    }

    // Anyone who can reach the port can trigger these messages, so log at most one per second.
    private void Log(string remote, string reason)
    {
        var now = environment.Now;
        if (_loggedAt is { } last && now - last < LogInterval)
        {
            _unlogged++;
            return;
        }

        LogDeclined(environment.Logger, name, remote, reason, _unlogged);
        (_loggedAt, _unlogged) = (now, 0);
    }

    [LoggerMessage(6010, LogLevel.Warning, "{Own} rejected a connection from {Remote}: {Reason} ({Unlogged} more since the last message)")]
    private static partial void LogDeclined(ILogger logger, string own, string remote, string reason, long unlogged);
}
