using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>Requests the roster of every peer whose link stays disconnected. Runs on the links' scheduler.</summary>
/// <remarks>
/// The other datacenters never contact a removed one, and only the lower number of two dials a link. So each side has to ask for itself whether it is
/// still a member, and whether both were started with the same datacenters.
/// </remarks>
internal sealed partial class RosterProbe(IPeerTransport transport, IRosterExchange exchange, LinkOptions options, LinkEnvironment environment)
{
    private readonly Dictionary<PeerLink, MonotonicTime> _dueAt = [];
    private readonly Dictionary<PeerLink, Task> _running = [];

    /// <summary>Completes when the requests that are under way have ended.</summary>
    public Task Idle => Task.WhenAll(_running.Values);

    /// <summary>Starts the requests that are due. A removed datacenter ends its disconnected links instead.</summary>
    public void Tick(PeerLink[] links, MonotonicTime now, CancellationToken stop)
    {
        foreach (var link in links)
        {
            if (link.Session is not null)
            {
                _dueAt.Remove(link);
            }
            else if (exchange.IsRemoved)
            {
                var reason = exchange.Roster.Sender.Name + Goodbye.Removal;
                link.End(reason);
                link.Explain(reason);
            }
            else if (!_dueAt.TryGetValue(link, out var due))
            {
                // A link that has merely broken is connected again by then.
                _dueAt[link] = now + options.MaxReconnectDelay;
            }
            else if (now >= due && _running.GetValueOrDefault(link) is null or { IsCompleted: true })
            {
                _dueAt[link] = now + (2 * options.MaxReconnectDelay);
                _running[link] = ProbeAsync(link, stop);
            }
        }
    }

    /// <summary>Drops the state for a datacenter that has left the store. A request that is under way ends by its timeout.</summary>
    public void Forget(PeerLink link)
    {
        _dueAt.Remove(link);
        _running.Remove(link);
    }

    private async Task ProbeAsync(PeerLink link, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(options.HandshakeTimeout, environment.Time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            var bytes = transport is IRosterTransport own ? await own.RequestRosterAsync(link.Peer, both.Token) : await RequestAsync(link.Peer, both.Token);
            var roster = Roster.Decode(bytes);
            if (roster.ProvesRemovalOf(exchange.Roster))
            {
                exchange.OnRemoved();
            }

            // If another datacenter answers at the peer's address, the link's own reason says so.
            link.Explain(roster.Sender.Name == link.Peer.Name ? roster.ExplainDifference(exchange.Roster) : null);
        }
        catch (Exception exception) when (exception is CorruptionException or PeerGoodbyeException || ConnectionFailure.Is(exception))
        {
            LogNoRoster(environment.Logger, link.Peer.Name, exception.Message);
            link.Explain(null);

            // The side that does not dial the link has no other way to learn why the peer stays away.
            if (link.State == LinkState.Down && link.Peer.Datacenter < exchange.Roster.Sender.Datacenter && !stop.IsCancellationRequested)
            {
                var silence = $"{link.Peer.Name} did not answer within {options.HandshakeTimeout.TotalMilliseconds:0} ms";
                link.Report(new Goodbye(IsRefusal: false, timeout.IsCancellationRequested ? silence : exception.Message));
            }
        }
        catch (Exception exception)
        {
            link.OnDefect(exception);
        }
    }

    private async Task<byte[]> RequestAsync(PeerName peer, CancellationToken cancellationToken)
    {
        var connection = await transport.DialAsync(peer.Datacenter, LinkClass.Control, cancellationToken);
        try
        {
            await connection.OpenAsync(cancellationToken);
            return connection.FindNameMismatch(peer.Name) is { } mismatch
                ? throw new IOException(mismatch)
                : await Handshake.RequestRosterAsync(connection, exchange.Roster, cancellationToken);
        }
        finally
        {
            connection.Abort();
            await connection.DisposeAsync();
        }
    }

    [LoggerMessage(6020, LogLevel.Debug, "{Peer} did not return its list of datacenters: {Reason}")]
    private static partial void LogNoRoster(ILogger logger, string peer, string reason);
}
