using OrleansStore.Datacenters.Identity;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>The link to one datacenter. It has at most one session at a time, and keeps information about the peer across sessions.</summary>
/// <remarks>
/// <para>The datacenter with the lower number dials and the other accepts, so there are never competing connections from both directions. A network path that
/// works in only one direction cannot carry a TCP connection, regardless of which side dials. If only the higher number can open connections, a firewall is
/// misconfigured, and the link stays visibly down.</para> <para>The newest attempt wins, because a peer that dials again has abandoned its previous session,
/// even if this side has not noticed yet.</para> <para>Everything except <see cref="TrySend"/>, <see cref="Status"/> and <see cref="State"/> runs on the links'
/// scheduler.</para>
/// </remarks>
internal sealed partial class PeerLink
{
    private const string SuspectReason = "no heartbeat was answered in time";

    private readonly Lock _gate = new();
    private readonly IHelloExchange _exchange;
    private readonly string _ownName;
    private IPeerHandler? _handler;
    private LinkSession? _session;
    private bool _hasSpoken;

    // Why the link cannot stand according to the peer's roster. It is more precise than the reason of a refused hello.
    private string? _explanation;

    // Written on the scheduler and read from any thread, always under the gate.
    private LinkState _state = LinkState.Down;
    private string? _reason = "not connected yet";

    // The same without the address and the time, and when the link was last up or was created. Both are used on the scheduler only.
    private string? _cause = "not connected yet";
    private WallTime _downSince;

    // Invariant: set if the state is Up, or the peer is only suspect. Senders read it without the gate, and a late sender finds a closed queue.
    private volatile LinkSession? _sendable;
    private volatile LinkSession? _measured;
    private volatile DatacenterCondition _ownCondition;
    private volatile DatacenterCondition _condition;

    public PeerLink(PeerName peer, string ownName, IHelloExchange exchange, LinkOptions options, LinkEnvironment environment, Action<Exception> onDefect)
    {
        Peer = peer;
        _ownName = ownName;
        _exchange = exchange;
        Options = options;
        Environment = environment;
        OnDefect = onDefect;
        _downSince = WallNow;
    }

    public PeerName Peer { get; }

    public LinkOptions Options { get; }

    public LinkEnvironment Environment { get; }

    /// <summary>Called with exceptions that only a bug can cause.</summary>
    public Action<Exception> OnDefect { get; }

    /// <summary>Names the peer's address while the link is down; null if the transport has no addresses.</summary>
    public IAddressedTransport? Addresses { get; init; }

    public ClockFilter Clock { get; } = new();

    public LinkTraffic Traffic { get; } = new();

    /// <summary>This datacenter's resource pressure, which heartbeats report to the peer. Safe for concurrent use.</summary>
    public DatacenterCondition OwnCondition
    {
        get => _ownCondition;
        set => _ownCondition = value;
    }

    /// <summary>The resource pressure that the peer last reported. Safe for concurrent use.</summary>
    public DatacenterCondition Condition
    {
        get => _condition;
        set => _condition = value;
    }

    /// <summary>Whether the link is up, or the peer is only suspect. Safe for concurrent use.</summary>
    public bool CanSend => _sendable is not null;

    /// <inheritdoc cref="IPeerLinks.PeakRoundTripOf"/>
    public TimeSpan PeakRoundTrip => _sendable?.PeakRoundTrip ?? TimeSpan.Zero;

    /// <summary>The session whose control connection is established, or null if there is none.</summary>
    public LinkSession? Session => _session;

    public LinkState State
    {
        get
        {
            lock (_gate)
            {
                return _state;
            }
        }
    }

    public LinkStatus Status
    {
        get
        {
            lock (_gate)
            {
                return new LinkStatus(Peer.Datacenter, _state, _reason)
                {
                    RoundTrip = _roundTrip,
                    Skew = _estimate?.Skew,
                    Condition = _condition,
                    FeatureLevel = _sendable?.Peer.FeatureLevel ?? 1,
                    QueuedBytes = _measured?.QueuedBytes ?? 0,
                    Refused = Traffic.Refused,
                    Bytes = (Traffic.Sent, Traffic.Received),
                };
            }
        }
    }

    private WallTime WallNow => new(Environment.Time.GetUtcNow().ToUnixTimeMilliseconds());

    public void SetHandler(IPeerHandler handler) => _handler = handler;

    /// <summary>Queues a payload. Safe for concurrent use.</summary>
    public bool TrySend(LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        if (_sendable is not { } session)
        {
            return false;
        }

        var isQueued = session.TrySend(linkClass, payload);
        if (!isQueued)
        {
            Traffic.CountRefused();
        }

        return isQueued;
    }

    /// <summary>Validates a hello from this peer.</summary>
    /// <returns>Null if the connection is allowed. Otherwise, the refusal to send.</returns>
    public Goodbye? Judge(Hello hello, DatacenterId self, IPeerConnection connection)
    {
        var peer = hello.Identity;
        var reason =
            peer.Datacenter != Peer.Datacenter
                ? $"datacenter number differs: {Peer.Datacenter} ({Peer.Name}) was expected, {peer.Datacenter} ({peer.Name}) answered"
            : peer.Name != Peer.Name
            ? $"name of datacenter {Peer.Datacenter} differs: {_ownName} knows it as {Peer.Name}, but it identifies itself as {peer.Name}"
            : hello.To != self ? $"addressee differs: {peer.Name} tried to connect to datacenter {hello.To}, but reached {self} ({_ownName})"
            : connection.FindNameMismatch(peer.Name) ?? _exchange.Judge(peer);
        return reason is null ? null : new Goodbye(IsRefusal: true, reason);
    }

    /// <summary>Whether the link has ended permanently, so that the peer is no longer dialled.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Ends the link permanently.</summary>
    public void End(string reason)
    {
        IsOver = true;
        _session?.Close(new Goodbye(IsRefusal: true, reason));
    }

    /// <summary>Makes a session the current one, and closes the previous one.</summary>
    public void Begin(LinkSession session)
    {
        _session?.Close(new Goodbye(IsRefusal: false, "a newer connection replaced it"));
        (_session, _explanation) = (session, null);
    }

    /// <summary>Closes a session in a turn of its own. Safe from any thread.</summary>
    public void CloseSoon(LinkSession session) => _ = Task.Factory.StartNew(
        () => session.Close(new Goodbye(IsRefusal: false, Goodbye.OwnStop)),
        CancellationToken.None, TaskCreationOptions.DenyChildAttach, Environment.Scheduler);

    /// <summary>Starts a session once both its connections are established.</summary>
    public void Start(LinkSession session, IPeerConnection bulk)
    {
        Traffic.CountConnect();
        _measured = session;
        session.Start(bulk, _exchange.Own);
        if (_session != session)
        {
            // The announcement of this side's identity has closed it.
            return;
        }

        OnIdentity(session);
        OnRelease(session);
        OnHistory(session);
        OnRegister(session);
    }

    /// <summary>Handles the peer's identity, at the start of a session or after a change.</summary>
    public void OnIdentity(LinkSession session)
    {
        if (_exchange.Judge(session.Peer) is { } reason)
        {
            session.Close(new Goodbye(IsRefusal: true, reason));
            return;
        }

        _hasSpoken = true;
        _exchange.OnHello(session.Peer);
        SendState(session);
        Refresh();
    }

    /// <summary>Handles the peer's state of the topology register.</summary>
    public void OnRegister(LinkSession session)
    {
        if (session is { IsStarted: true, PeerRegister: { } topology })
        {
            _exchange.OnRegister(session.Peer, topology);
        }
    }

    /// <summary>Handles the peer's program and data versions.</summary>
    public void OnRelease(LinkSession session)
    {
        if (session is { IsStarted: true, PeerRelease: { } release })
        {
            _exchange.OnRelease(session.Peer, release);
            Refresh();
        }
    }

    /// <summary>Handles the peer's history report.</summary>
    public void OnHistory(LinkSession session)
    {
        if (session is { IsStarted: true, PeerHistory: { } history })
        {
            _exchange.OnHistory(session.Peer, history);
            Refresh();
        }
    }

    /// <summary>Sends changes of the local identity, release, history and register to the peer.</summary>
    public void Announce()
    {
        if (_session is { } session)
        {
            session.Announce(_exchange.Own);
            SendState(session);
        }

        Refresh();
    }

    public void OnPayload(LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        if (!_exchange.Own.HoldsStore)
        {
            throw new CorruptionException($"{Peer.Name} sent a payload to a datacenter that holds no store");
        }

        _handler!.OnPayload(Peer.Datacenter, linkClass, payload);
    }

    public void OnBatchEnd() => _handler?.OnBatchEnd();

    public void OnSessionClosed(LinkSession session, Goodbye reason)
    {
        if (_session != session)
        {
            return;
        }

        _session = null;
        _measured = null;
        Report(reason);
        if (_hasSpoken)
        {
            _hasSpoken = false;
            _exchange.OnLost(Peer.Datacenter);
        }
    }

    /// <summary>Records why there is no session, unless there is one.</summary>
    public void Report(Goodbye reason)
    {
        if (_session is null)
        {
            Set(reason.IsRefusal || _explanation is not null ? LinkState.Refused : LinkState.Down, _explanation ?? reason.Reason, null);
        }
    }

    /// <summary>Sets the reason that is reported while there is no session, in place of all others. Null withdraws it.</summary>
    public void Explain(string? explanation)
    {
        if (_session is null && explanation != _explanation)
        {
            _explanation = explanation;
            Report(new Goodbye(IsRefusal: false, "not connected yet"));
        }
    }

    public void Tick(MonotonicTime now, TimeSpan pause)
    {
        _session?.Tick(now, pause);
        Measure();
        WarnOfAbsence(now);
    }

    /// <summary>Recomputes the state of the link.</summary>
    public void Refresh()
    {
        if (_session is not { } session)
        {
            return;
        }

        var missing =
            !session.IsStarted ? "the connections are being established"
            : session.ProvenSince is null ? "no heartbeat was answered yet"
            : !session.Peer.HoldsStore ? $"{Peer.Name} holds no store yet"
            : !_exchange.Own.HoldsStore ? $"{_ownName} holds no store yet"
            : _exchange.FindObstacle(session.Peer, session.HasSpoken);
        Measure();

        // A suspect peer counts as unreachable, so that requests and leaders avoid it. It still gets responses and Raft messages, in case it is only slow.
        var reason = missing ?? (session.IsSuspect ? SuspectReason : null);
        Set(reason is null ? LinkState.Up : LinkState.Down, reason, missing is null ? session : null);
    }

    private void Set(LinkState state, string? reason, LinkSession? sendable)
    {
        var (before, reasonBefore, wasSendable) = (_state, _cause, _sendable is not null);
        _sendable = sendable;
        if (state != before || reason != reasonBefore)
        {
            (_cause, _downSince) = (reason, before == LinkState.Up ? WallNow : _downSince);
            var described = state == LinkState.Down ? DescribeOutage(reason) : reason;
            lock (_gate)
            {
                (_state, _reason) = (state, described);
            }

            LogChange(state, reason, wasSendable);
        }

        if ((state == LinkState.Up) != (before == LinkState.Up))
        {
            _handler!.OnLinkChanged(Peer.Datacenter, state);
        }
    }

    private string DescribeOutage(string? cause) =>
        $"{cause?.TrimEnd('.')} ({(Addresses?.AddressOf(Peer) is { } address ? $"address {address}, " : string.Empty)}down since {_downSince})";

    private void SendState(LinkSession session)
    {
        session.SendIfChanged(_exchange.Release);
        session.SendIfChanged(_exchange.HistoryFor(session.Peer));
        session.SendIfChanged(_exchange.Register);
    }
}
