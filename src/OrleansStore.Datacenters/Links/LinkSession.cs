using System.Diagnostics.CodeAnalysis;
using OrleansStore.Consensus.Registers;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Diagnostics;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>One session of a link: a control connection and a bulk connection that are closed together. Runs on the links' scheduler.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and its token is read after the session has closed.")]
internal sealed class LinkSession : IFrameSink
{
    private readonly PeerLink _link;
    private readonly LinkOptions _options;
    private readonly LinkEnvironment _environment;
    private readonly LinkConnection _control;
    private readonly LinkLiveness _liveness;
    private readonly MonotonicTime _openedAt;
    private readonly CancellationTokenSource _closed = new();
    private LinkConnection? _bulk;
    private Task _bulkRun = Task.CompletedTask;
    private PeerIdentity _announced;
    private PeerHistory? _sentHistory;
    private PeerRelease? _sentRelease;
    private RegisterState? _sentTopology;
    private Goodbye? _end;

    /// <summary>
    /// Takes ownership of a control connection whose hellos are compatible. Reading starts immediately, because the peer may still refuse the link.
    /// </summary>
    /// <param name="link">The link it belongs to.</param>
    /// <param name="id">The attempt.</param>
    /// <param name="control">Owned by the session from here on.</param>
    /// <param name="peer">The identity in the peer's hello.</param>
    /// <param name="announced">The identity in our hello, whether or not it has been sent yet.</param>
    /// <param name="heartbeatsSince">A time before the peer's first heartbeat.</param>
    public LinkSession(PeerLink link, LinkSessionId id, IPeerConnection control, PeerIdentity peer, PeerIdentity announced, MonotonicTime heartbeatsSince)
    {
        _link = link;
        _options = link.Options;
        _environment = link.Environment;
        _announced = announced;
        _openedAt = _environment.Now;
        _liveness = new LinkLiveness(_options, link.Clock, _openedAt, heartbeatsSince);
        _control = new LinkConnection(LinkClass.Control, control, this, _options, _environment, link.Traffic);
        Id = id;
        Peer = peer;
        Ended = RunAsync();
    }

    public LinkSessionId Id { get; }

    /// <summary>The identity that the peer last announced.</summary>
    public PeerIdentity Peer { get; private set; }

    /// <summary>The peer's latest report on its history and ours, or null before the first report.</summary>
    public PeerHistory? PeerHistory { get; private set; }

    /// <summary>The peer's latest report on its program and data versions, or null before the first report.</summary>
    public PeerRelease? PeerRelease { get; private set; }

    /// <summary>The peer's latest reported state of the topology register, or null before the first report.</summary>
    public RegisterState? PeerRegister { get; private set; }

    /// <summary>Whether the peer has sent payloads.</summary>
    public bool HasSpoken { get; private set; }

    /// <summary>Whether both connections are established and the session has not ended.</summary>
    public bool IsStarted => _bulk is not null && _end is null;

    /// <summary>The time at which the peer first proved that both directions work, or null until then.</summary>
    public MonotonicTime? ProvenSince { get; private set; }

    public TimeSpan? RoundTrip => _liveness.RoundTrip;

    /// <summary>The longest recent round trip. Safe from any thread.</summary>
    public TimeSpan PeakRoundTrip => _liveness.Peak.Value;

    /// <summary>Whether the peer's echoes are overdue. The session continues, because the peer may only be slow.</summary>
    public bool IsSuspect { get; private set; }

    public long QueuedBytes => _control.Queue.QueuedBytes + (_bulk?.Queue.QueuedBytes ?? 0);

    /// <summary>Completes with the reason once both connections are closed and freed.</summary>
    public Task<Goodbye> Ended { get; }

    /// <summary>Is cancelled when the session is closed.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>Sends our hello on a control connection that the peer dialled. It goes through the queue, so no other frame can overtake it.</summary>
    public void Answer(Hello hello) => Invariant.Check(_control.Queue.TryWrite(FrameType.Hello, hello.Encode()), "an empty queue has room for a hello");

    /// <summary>Takes ownership of the bulk connection. From now on the peer must send heartbeats.</summary>
    public void Start(IPeerConnection bulk, PeerIdentity own)
    {
        Invariant.Check(_bulk is null && _end is null, $"session {Id} got a second bulk connection, or one after its end");
        _liveness.Forgive(_environment.Now - _openedAt);
        _bulk = new LinkConnection(LinkClass.Bulk, bulk, this, _options, _environment, _link.Traffic);
        _bulkRun = _bulk.RunAsync(OnConnectionEnd);
        Announce(own);
        _control.RequestHeartbeat();
    }

    /// <summary>Queues a payload. Safe for concurrent use.</summary>
    public bool TrySend(LinkClass linkClass, ReadOnlySpan<byte> payload) =>
        (linkClass == LinkClass.Bulk ? _bulk! : _control).Queue.TryWrite(FrameType.Payload, payload);

    /// <summary>Sends our current identity, unless the peer already has it.</summary>
    public void Announce(PeerIdentity own)
    {
        if (!IsStarted || own.Equals(_announced))
        {
            return;
        }

        // This side may have been empty too when the session began.
        if (_environment.FindObjection(Peer) is { } objection)
        {
            Close(objection);
            return;
        }

        _announced = own;
        if (!_control.Queue.TryWrite(FrameType.Identity, new Hello(LinkClass.Control, Peer.Datacenter, Id, own).Encode()))
        {
            Close(new Goodbye(IsRefusal: false, "the control queue is too full for a change of identity"));
        }
    }

    /// <summary>Sends our view of both histories, unless the peer already has it.</summary>
    public void SendIfChanged(PeerHistory? history)
    {
        if (!IsStarted || history is null || history == _sentHistory)
        {
            return;
        }

        _sentHistory = history;
        if (!_control.Queue.TryWrite(FrameType.History, history.Encode()))
        {
            Close(new Goodbye(IsRefusal: false, "the control queue is too full for a history report"));
        }
    }

    /// <summary>Sends our program and data versions, unless the peer already has them.</summary>
    public void SendIfChanged(PeerRelease? release)
    {
        if (!IsStarted || release is null || release == _sentRelease)
        {
            return;
        }

        _sentRelease = release;
        if (!_control.Queue.TryWrite(FrameType.Release, release.Encode()))
        {
            Close(new Goodbye(IsRefusal: false, "the control queue is too full for a release report"));
        }
    }

    /// <summary>Sends the local state of the topology register, unless the peer already has it.</summary>
    public void SendIfChanged(RegisterState? topology)
    {
        if (!IsStarted || topology is null || topology == _sentTopology)
        {
            return;
        }

        _sentTopology = topology;
        if (!_control.Queue.TryWrite(FrameType.Topology, topology.Encode()))
        {
            Close(new Goodbye(IsRefusal: false, "the control queue is too full for a topology"));
        }
    }

    /// <summary>Sends a heartbeat, or closes the session if it has timed out.</summary>
    /// <param name="now">The time.</param>
    /// <param name="pause">How long this process was paused before this tick.</param>
    public void Tick(MonotonicTime now, TimeSpan pause)
    {
        if (_end is not null)
        {
            return;
        }

        if (_bulk is null)
        {
            if (now - _openedAt > _options.HandshakeTimeout + pause)
            {
                Close(new Goodbye(IsRefusal: false, "the bulk connection was not established in time after the control connection"));
            }

            return;
        }

        _liveness.Forgive(pause);
        if (_liveness.FindFailure(now, _bulk.SentBytes) is { } failure)
        {
            Close(new Goodbye(IsRefusal: false, failure));
        }
        else
        {
            _control.RequestHeartbeat();
            SetSuspect(_liveness.IsSuspect(now));
        }
    }

    /// <summary>Closes the session. Only the first reason is kept.</summary>
    public void Close(Goodbye reason)
    {
        if (_end is not null)
        {
            return;
        }

        _end = reason;
        _control.Close();
        _bulk?.Close();
        _closed.Cancel();
        _link.OnSessionClosed(this, reason);
    }

    /// <inheritdoc/>
    public Heartbeat NextHeartbeat() =>
        _liveness.Next(_environment.Now, _environment.WallTicks, _bulk!.ReceivedBytes) with { Condition = _link.OwnCondition };

    /// <inheritdoc/>
    public void OnFrame(LinkConnection connection, FrameType type, ReadOnlySpan<byte> payload)
    {
        if (_end is not null)
        {
            return;
        }

        switch (type)
        {
            case FrameType.Payload when IsStarted:
                // The peer sends payloads only after one of its heartbeats was echoed, so a payload also proves to us that both directions work. Otherwise a
                // reply sent before our own echo arrives would be dropped, and the peer, which considers the link up, would wait for it until its timeout.
                if (!HasSpoken)
                {
                    // It also proves that the peer has our history, although its confirmation may still be in transit on the other connection.
                    HasSpoken = true;
                    ProvenSince ??= _environment.Now;
                    _link.Refresh();
                }

                _link.OnPayload(connection.LinkClass, payload);
                break;
            case FrameType.Heartbeat when connection.LinkClass == LinkClass.Control:
                OnHeartbeat(payload);
                break;
            case FrameType.Identity when connection.LinkClass == LinkClass.Control:
                OnIdentity(Hello.Decode(payload));
                break;
            case FrameType.History when connection.LinkClass == LinkClass.Control:
                PeerHistory = PeerHistory.Decode(payload);
                if (IsStarted)
                {
                    _link.OnHistory(this);
                }

                break;
            case FrameType.Release when connection.LinkClass == LinkClass.Control:
                PeerRelease = PeerRelease.Decode(payload);
                if (IsStarted)
                {
                    _link.OnRelease(this);
                }

                break;
            case FrameType.Topology when connection.LinkClass == LinkClass.Control:
                PeerRegister = RegisterState.Decode(payload);
                if (IsStarted)
                {
                    _link.OnRegister(this);
                }

                break;
            case FrameType.Goodbye:
                var goodbye = Goodbye.Decode(payload);
                Close(goodbye with { Reason = $"the peer closed the link: {goodbye.Reason}" });
                break;
            default:
                throw new CorruptionException($"a frame of type {(byte)type} is not expected on a {connection.LinkClass} connection at this time");
        }
    }

    public void OnBatchEnd() => _link.OnBatchEnd();

    private void OnHeartbeat(ReadOnlySpan<byte> payload)
    {
        var heartbeat = Heartbeat.Decode(payload);
        _liveness.Receive(heartbeat, _environment.Now);

        // Set this before the link can come up, so that senders know the peer's resource pressure from the start.
        _link.Condition = heartbeat.Condition ?? DatacenterCondition.None;

        // Only a tick raises a suspicion, because it first subtracts any pause of this process.
        SetSuspect(IsSuspect && _liveness.IsSuspect(_environment.Now));
        if (_liveness.IsProven)
        {
            Prove();
        }
    }

    private void SetSuspect(bool isSuspect)
    {
        if (IsSuspect != isSuspect)
        {
            IsSuspect = isSuspect;
            _link.Refresh();
        }
    }

    private void Prove()
    {
        if (ProvenSince is null)
        {
            ProvenSince = _environment.Now;
            _link.Refresh();
        }
    }

    private void OnIdentity(Hello hello)
    {
        // The datacenter and incarnation of a process never change, so different values must come from a different sender.
        var (before, now) = (Peer, hello.Identity);
        if (hello.Session != Id || now.Datacenter != before.Datacenter || now.Name != before.Name || now.Incarnation != before.Incarnation)
        {
            throw new CorruptionException(
                $"{before.Name}, incarnation {before.Incarnation}, now identifies itself as {now.Name}, incarnation {now.Incarnation}");
        }

        Peer = now;
        if (IsStarted)
        {
            _link.OnIdentity(this);
        }
    }

    private async Task<Goodbye> RunAsync()
    {
        try
        {
            // The connection that ends first closes the other one, so the bulk connection has either started by now or never will.
            await _control.RunAsync(OnConnectionEnd);
            await _bulkRun;
        }
        catch (Exception exception)
        {
            // This is a bug here or in the handler. The session is already closed, but the host must be notified.
            _link.OnDefect(exception);
        }

        return _end!.Value;
    }

    private void OnConnectionEnd(string reason) => Close(new Goodbye(IsRefusal: false, reason));
}
