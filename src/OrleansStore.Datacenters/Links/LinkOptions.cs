using OrleansStore.Diagnostics;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>The timeouts and limits of the links to the other datacenters.</summary>
public sealed class LinkOptions
{
    /// <summary>
    /// How often a heartbeat is sent on each control connection. Default 150 ms; at least 10 ms, at most 5 s. A shorter interval detects a dead link sooner but
    /// costs more.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(150);

    /// <summary>
    /// A peer counts as unreachable when the most recent heartbeat that it has echoed was sent longer ago than this, or later if its round trips are long. Its
    /// connections are closed 4 s after this timeout. Default 800 ms; at least four heartbeat intervals, because an echo waits for the peer's next heartbeat.
    /// </summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromMilliseconds(800);

    /// <summary>
    /// A link goes down when the peer receives none of the outstanding bulk bytes for this long. Default 5 s; at least <see cref="SilenceTimeout"/>. This
    /// detects a failure of the bulk connection alone.
    /// </summary>
    public TimeSpan BulkStallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long dialling, TLS and hellos of one session may take in all. Default 3 s; at least <see cref="HeartbeatInterval"/>.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The delay before the first reconnect attempt, including jitter. Default 50 ms; positive.</summary>
    public TimeSpan MinReconnectDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The longest delay between two attempts. Each failure doubles the delay up to this limit. Default 1 s; at least <see cref="MinReconnectDelay"/>.
    /// </summary>
    public TimeSpan MaxReconnectDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The retry delay after an identity mismatch, which only an operator can fix. Default 5 s; at least <see cref="MaxReconnectDelay"/>.</summary>
    public TimeSpan RefusedRetryDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum bytes queued on one control connection. Default 16 MiB; at least one payload of the largest size. When the queue is full,
    /// <see cref="IPeerLinks.TrySend"/> returns false.
    /// </summary>
    public int ControlQueueBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum bytes queued on one bulk connection. Default 32 MiB; at least one payload of the largest size. When the queue is full,
    /// <see cref="IPeerLinks.TrySend"/> returns false.
    /// </summary>
    public int BulkQueueBytes { get; init; } = 32 << 20;

    /// <summary>
    /// The maximum bytes per second on one bulk connection. Default 256 MiB; at least 64 KiB. Lower it if the network between datacenters carries other
    /// traffic.
    /// </summary>
    public long BulkBytesPerSecond { get; init; } = 256L << 20;

    /// <summary>The maximum burst on a bulk connection after an idle period. Default 1 MiB; at least 16 KiB.</summary>
    public int BulkBurstBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum bytes written to a connection before its loop yields to other work. Default 128 KiB; in [4 KiB, 4 MiB]. A heartbeat waits for at most this
    /// many control bytes, or one frame.
    /// </summary>
    public int MaxFlushBytes { get; init; } = 128 << 10;

    /// <summary>
    /// The maximum number of accepted connections that have not identified themselves yet. Default 64; positive. Further connections are closed immediately.
    /// </summary>
    public int MaxPendingHandshakes { get; init; } = 64;

    /// <summary>The largest skew from the other datacenters' wall clocks at which this datacenter may still lead. Default 500 ms; positive.</summary>
    public TimeSpan MaxClockSkew { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Checks every bound and the relations between them.</summary>
    /// <exception cref="ArgumentException">A property is out of range. The message names every such property and its value.</exception>
    public void Validate()
    {
        const int MaxFrameBytes = FrameFormat.HeaderBytes + IPeerLinks.MaxPayloadBytes;
        List<string> errors = [];
        errors.Require(
            HeartbeatInterval >= TimeSpan.FromMilliseconds(10) && HeartbeatInterval <= TimeSpan.FromSeconds(5),
            $"HeartbeatInterval is {HeartbeatInterval}; it must be in [10 ms, 5 s]");
        errors.Require(
            SilenceTimeout >= 4 * HeartbeatInterval,
            $"SilenceTimeout is {SilenceTimeout}; it must be at least four times HeartbeatInterval = {HeartbeatInterval}");
        errors.Require(BulkStallTimeout >= SilenceTimeout, $"BulkStallTimeout is {BulkStallTimeout}; it must be at least SilenceTimeout = {SilenceTimeout}");
        errors.Require(
            HandshakeTimeout >= HeartbeatInterval, $"HandshakeTimeout is {HandshakeTimeout}; it must be at least HeartbeatInterval = {HeartbeatInterval}");
        errors.Require(MinReconnectDelay > TimeSpan.Zero, $"MinReconnectDelay is {MinReconnectDelay}; it must be positive");
        errors.Require(
            MaxReconnectDelay >= MinReconnectDelay,
            $"MaxReconnectDelay is {MaxReconnectDelay}; it must be at least MinReconnectDelay = {MinReconnectDelay}");
        errors.Require(
            RefusedRetryDelay >= MaxReconnectDelay,
            $"RefusedRetryDelay is {RefusedRetryDelay}; it must be at least MaxReconnectDelay = {MaxReconnectDelay}");
        errors.Require(ControlQueueBytes >= MaxFrameBytes, $"ControlQueueBytes is {ControlQueueBytes}; it must be at least {MaxFrameBytes}, the largest frame");
        errors.Require(BulkQueueBytes >= MaxFrameBytes, $"BulkQueueBytes is {BulkQueueBytes}; it must be at least {MaxFrameBytes}, the largest frame");
        errors.Require(BulkBytesPerSecond is >= 64 << 10 and <= 1L << 40, $"BulkBytesPerSecond is {BulkBytesPerSecond}; it must be in [65536, {1L << 40}]");
        errors.Require(BulkBurstBytes is >= 16 << 10 and <= 1 << 30, $"BulkBurstBytes is {BulkBurstBytes}; it must be in [16384, {1 << 30}]");
        errors.Require(MaxFlushBytes is >= 4096 and <= 4 << 20, $"MaxFlushBytes is {MaxFlushBytes}; it must be in [4096, {4 << 20}]");
        errors.Require(MaxPendingHandshakes > 0, $"MaxPendingHandshakes is {MaxPendingHandshakes}; it must be positive");
        errors.Require(MaxClockSkew > TimeSpan.Zero, $"MaxClockSkew is {MaxClockSkew}; it must be positive");
        errors.ThrowIfAny();
    }
}
