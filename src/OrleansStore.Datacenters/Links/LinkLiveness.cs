namespace OrleansStore.Datacenters.Links;

/// <summary>Decides from the heartbeats of a session whether the link is alive. It reads no clock: callers pass in the time.</summary>
/// <remarks>
/// <para>Liveness depends only on our most recent heartbeat that the peer has echoed. An echo proves that both directions work, so a link that fails in one
/// direction goes down on both sides: one side receives nothing, and the other side's heartbeats are never echoed.</para> <para>A paused process (SIGSTOP, a
/// long garbage collection) cannot receive, so the pause does not count as silence of the peer. See <see cref="Forgive"/>.</para>
/// </remarks>
internal sealed class LinkLiveness
{
    /// <summary>How much longer than <see cref="LinkOptions.SilenceTimeout"/> the connections of a silent peer stay open.</summary>
    public static readonly TimeSpan CloseDelay = TimeSpan.FromSeconds(4);

    private readonly LinkOptions _options;
    private readonly ClockFilter _clock;
    private readonly MonotonicTime _startedAt;
    private readonly MonotonicTime _heartbeatsSince;

    // Invariant: this is a reading of our own clock, plus any pauses that were forgiven since.
    private MonotonicTime _provenAt;
    private MonotonicTime _lastSentAt;
    private (MonotonicTime Reading, MonotonicTime ReceivedAt)? _toEcho;

    private long _bulkAcknowledged;
    private MonotonicTime _bulkProgressAt;

    /// <param name="options">The timeouts.</param>
    /// <param name="clock">Receives a sample from each echo. It outlives the session.</param>
    /// <param name="startedAt">The time at which both connections were established.</param>
    /// <param name="heartbeatsSince">A time before the peer's first heartbeat.</param>
    public LinkLiveness(LinkOptions options, ClockFilter clock, MonotonicTime startedAt, MonotonicTime heartbeatsSince)
    {
        _heartbeatsSince = heartbeatsSince;
        _options = options;
        _clock = clock;
        _startedAt = _provenAt = _lastSentAt = _bulkProgressAt = startedAt;
    }

    /// <summary>Whether the peer has echoed a heartbeat of this session.</summary>
    public bool IsProven { get; private set; }

    /// <summary>The last measured round trip; null before the first echo.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    public PeakRoundTrip Peak { get; } = new();

    /// <summary>Creates the heartbeat to send now.</summary>
    public Heartbeat Next(MonotonicTime now, long ownWall, long bulkReceived)
    {
        _lastSentAt = now;
        var hold = _toEcho is { } echo ? now - echo.ReceivedAt : TimeSpan.Zero;
        return new Heartbeat(now, ownWall, _toEcho?.Reading, hold, bulkReceived);
    }

    /// <summary>Processes a received heartbeat.</summary>
    /// <exception cref="CorruptionException">The heartbeat echoes a reading that was never sent.</exception>
    public void Receive(in Heartbeat heartbeat, MonotonicTime now)
    {
        _toEcho = (heartbeat.SentAt, now);
        if (heartbeat.BulkReceived > _bulkAcknowledged)
        {
            _bulkAcknowledged = heartbeat.BulkReceived;
            _bulkProgressAt = now;
        }

        if (heartbeat.Echo is not { } sentAt)
        {
            // The peer read its clock after _heartbeatsSince. That is precise enough to detect a large skew before this datacenter can be elected leader.
            _clock.Add(now - _heartbeatsSince, heartbeat.Wall, now);
            return;
        }

        if (sentAt < _startedAt || sentAt > _lastSentAt)
        {
            throw new CorruptionException($"a heartbeat echoes the time {sentAt}, but this session sent heartbeats only from {_startedAt} to {_lastSentAt}");
        }

        // A starved peer also sends its heartbeats late. Two intervals of the silence that a new echo ends are normal, and the rest is delay.
        var delay = IsProven && sentAt > _provenAt ? now - _provenAt - (2 * _options.HeartbeatInterval) : TimeSpan.Zero;
        IsProven = true;
        _provenAt = sentAt > _provenAt ? sentAt : _provenAt;

        // The peer's clock may run a little faster than ours: a hold measured there can exceed the time that passed here.
        var roundTrip = now - sentAt - heartbeat.Hold;
        RoundTrip = roundTrip > TimeSpan.Zero ? roundTrip : TimeSpan.Zero;
        _clock.Add(RoundTrip.Value, heartbeat.Wall, now);
        Peak.Add(delay > RoundTrip.Value ? delay : RoundTrip.Value, now);
    }

    /// <summary>Whether the peer has been silent for longer than its recent round trips explain.</summary>
    public bool IsSuspect(MonotonicTime now) =>
        now - _provenAt > _options.SilenceTimeout && now - _provenAt > (2 * _options.HeartbeatInterval) + (3 * Peak.Value);

    /// <summary>Returns the reason to close the link now, or null if it is healthy.</summary>
    /// <param name="now">The time.</param>
    /// <param name="bulkSent">Bytes handed to the bulk connection so far.</param>
    public string? FindFailure(MonotonicTime now, long bulkSent)
    {
        if (now - _provenAt > _options.SilenceTimeout + CloseDelay)
        {
            return $"no heartbeat was answered for {(now - _provenAt).TotalMilliseconds:0} ms";
        }

        if (bulkSent <= _bulkAcknowledged)
        {
            // No bytes are in flight, so the stall timer starts when the next bytes are sent.
            _bulkProgressAt = now;
            return null;
        }

        return now - _bulkProgressAt > _options.BulkStallTimeout
            ? $"{bulkSent - _bulkAcknowledged} bytes of bulk data made no progress for {(now - _bulkProgressAt).TotalMilliseconds:0} ms"
            : null;
    }

    /// <summary>
    /// Subtracts a pause of this process from the peer's silence, because the data that the peer sent during the pause has not been read yet.
    /// </summary>
    public void Forgive(TimeSpan pause)
    {
        _provenAt += pause;
        _bulkProgressAt += pause;
    }
}
