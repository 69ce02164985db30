using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Http.Listening;

/// <summary>Limits the incoming connections of a process, so that file descriptors remain for other uses. Safe for concurrent use.</summary>
/// <remarks>
/// <para>At the limit, idle connections are closed: first those that never had a request, then those that have been idle longest. If none is idle, the new
/// connection is closed immediately, which is logged at most once a minute.</para>
/// <para>The server does not close a connection while request headers are still arriving. So a connection that was asked to close is aborted after a second,
/// and only a sixteenth of the connections may be closing at a time. Clients that send incomplete headers therefore get no more connections than others.</para>
/// <para>Metrics: <c>orleansstore.connections</c>, <c>….limit</c>, <c>….usage</c>, <c>….refused</c> and <c>….closed_idle</c>, for the whole process, with
/// the tag <c>listener</c>.</para>
/// </remarks>
public sealed partial class ConnectionLimit : IDisposable
{
    /// <summary>How long a new connection may wait before its first request without being evicted.</summary>
    internal static readonly TimeSpan FirstRequestGrace = TimeSpan.FromSeconds(1);

    /// <summary>A connection is kept this long between two requests, however many others come.</summary>
    internal static readonly TimeSpan NextRequestGrace = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    /// <summary>
    /// This many connections are served regardless of their descriptors, so that a process that needs nearly all descriptors itself remains usable.
    /// </summary>
    internal const int AlwaysServed = 8;

    /// <summary>This many connections beyond the limit get one request each, so that health checks and operators reach a full server.</summary>
    internal const int ReservedConnections = 16;

    /// <summary>How long an idle connection gets to close gracefully.</summary>
    internal static readonly TimeSpan LeaveGrace = TimeSpan.FromSeconds(1);

    // If all connections are busy, searching again for idle ones immediately would be wasted work.
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _listener;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Meter? _meter;
    private readonly Lock _lock = new();
    private readonly HashSet<ConnectionEntry> _entries = [];
    private int _leaving;
    private int _extraWeight;

    // The connections in the reserve that were not asked to close.
    private int _reserved;

    // How many connections may still be admitted despite a high descriptor number, because others were closed for them.
    private int _vacated;
    private long _refused;
    private long _closedIdle;
    private long _refusedSinceLog;
    private long? _looked;
    private long? _logged;

    /// <summary>Creates the limit. Dispose of it after the servers that use it.</summary>
    /// <param name="listener">The name of the listeners in logs and metrics, such as <c>http</c>.</param>
    /// <param name="capacity">The maximum number of connections; at least 1. <see cref="int.MaxValue"/> disables the limit and the metrics.</param>
    /// <param name="time">Measures how long connections are idle.</param>
    /// <param name="loggers">Where refusals are logged.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="capacity"/> is below 1.</exception>
    public ConnectionLimit(string listener, int capacity, TimeProvider time, ILoggerFactory loggers)
    {
        ArgumentException.ThrowIfNullOrEmpty(listener);
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(loggers);
        _listener = listener;
        Capacity = capacity;
        _time = time;
        _logger = loggers.CreateLogger("OrleansStore.Http");
        if (capacity == int.MaxValue)
        {
            return;
        }

        _meter = new Meter("OrleansStore.Connections", version: null, tags: [new("listener", listener)]);
        _ = _meter.CreateObservableUpDownCounter(
            "orleansstore.connections", () => Count, "{connection}", "Open client connections of this process.");
        _ = _meter.CreateObservableGauge("orleansstore.connections.limit", () => Capacity, "{connection}", "The maximum number of connections.");
        _ = _meter.CreateObservableGauge(
            "orleansstore.connections.usage",
            () => Usage,
            description: "The used part of the limit, from 0 to 1. HTTP/2 connections and uploads over TLS count several times, for their memory.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.connections.refused", () => Refused, "{connection}", "Connections refused at the connection limit.");
        _ = _meter.CreateObservableCounter(
            "orleansstore.connections.closed_idle", () => ClosedIdle, "{connection}", "Idle connections closed to make room for others.");
    }

    /// <summary>The maximum number of connections.</summary>
    public int Capacity { get; }

    /// <summary>
    /// The highest file descriptor that a connection may have. A connection above it counts as over the limit, unless there are fewer than eight connections.
    /// This leaves descriptors for the log and snapshots, however many files the process has open. Default: no limit.
    /// </summary>
    public int HighestDescriptor { get; init; } = int.MaxValue;

    /// <summary>The connections for which there is memory. One that uses HTTP/2 or has uploaded over TLS counts as several, for its buffers.</summary>
    internal long MemoryCapacity { get; init; } = long.MaxValue;

    /// <summary>The memory for large request headers; null for no limit.</summary>
    internal HeaderBudget? Headers { get; init; }

    /// <summary>The memory for the streams and the unread input of HTTP/2 connections; null for no limit.</summary>
    internal Http2Budget? Http2 { get; init; }

    /// <summary>The number of open connections.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _entries.Count;
            }
        }
    }

    /// <summary>The total number of connections that were refused.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>The total number of idle connections that were evicted.</summary>
    public long ClosedIdle => Volatile.Read(ref _closedIdle);

    internal double Usage
    {
        get
        {
            lock (_lock)
            {
                return Math.Min(1, Math.Max((double)Staying / Capacity, (double)(Staying + _extraWeight) / MemoryCapacity));
            }
        }
    }

    private int Staying => _entries.Count - _leaving - _reserved;

    private bool HasMemory => Staying + _extraWeight < MemoryCapacity;

    /// <inheritdoc/>
    public void Dispose() => _meter?.Dispose();

    /// <summary>Closes some idle connections, if there are any, to free their file descriptors.</summary>
    /// <remarks>The process cannot rely on new connections to trigger this, because none is accepted without a free descriptor.</remarks>
    public void MakeRoom()
    {
        List<ConnectionEntry> idle, stuck;
        lock (_lock)
        {
            (idle, stuck) = TakeIdle();
        }

        Close(idle, stuck);
    }

    /// <summary>Limits the connections of a listener that does not use HTTP. They are never evicted, because it is unknown which of them are idle.</summary>
    /// <param name="listener">The listener.</param>
    public void Bound(IConnectionBuilder listener)
    {
        ArgumentNullException.ThrowIfNull(listener);
        listener.Use(next => async connection =>
        {
            var entry = new ConnectionEntry(connection, this, _time);
            entry.Begin();
            if (TryAdd(entry))
            {
                try
                {
                    await next(connection);
                }
                finally
                {
                    Remove(entry);
                }
            }
        });
    }

    /// <summary>Serves a connection, or closes it at once.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="next">The delegate that serves it.</param>
    /// <param name="servesOperators">Whether its listener has the health checks, so that it may use the reserve.</param>
    internal async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, bool servesOperators = false)
    {
        var entry = new ConnectionEntry(connection, this, _time) { MayUseReserve = servesOperators };
        if (!TryAdd(entry))
        {
            return;
        }

        using var meter = Headers is null ? null : new HeaderMeter(connection.Transport, Headers, entry.Refuse);
        connection.Transport = meter ?? connection.Transport;
        connection.Features.Set(meter);
        connection.Features.Set(entry);
        try
        {
            await next(connection);
        }
        finally
        {
            Remove(entry);
        }
    }

    /// <summary>Counts a connection as several from now on, or ends it if there is no memory for that.</summary>
    internal bool TryGrow(ConnectionEntry entry, int extraWeight)
    {
        List<ConnectionEntry> idle = [], stuck = [];
        bool fits;
        lock (_lock)
        {
            if (!HasMemory && !HasJustLooked())
            {
                (idle, stuck) = TakeIdle();
            }

            if (HasMemory && entry.ExtraWeight < extraWeight)
            {
                _extraWeight += extraWeight - entry.ExtraWeight;
                entry.ExtraWeight = extraWeight;
            }

            fits = entry.ExtraWeight >= extraWeight || entry.IsInReserve || (!entry.HasServed && TryReserve(entry));
        }

        Close(idle, stuck);
        if (!fits)
        {
            Refuse(entry);
        }

        return fits;
    }

    internal void Refuse(ConnectionEntry entry)
    {
        ReportRefused();
        entry.Abort();
    }

    internal void ReportRefused()
    {
        long refusedNow;
        lock (_lock)
        {
            refusedNow = CountRefused();
        }

        if (refusedNow > 0)
        {
            LogRefused(_logger, refusedNow, _listener, Count);
        }
    }

    private bool TryAdd(ConnectionEntry entry)
    {
        List<ConnectionEntry> idle = [], stuck = [];
        long? refusedNow;
        var needsVacancy = entry.Descriptor > HighestDescriptor;
        lock (_lock)
        {
            if (!HasRoom(needsVacancy) && !HasJustLooked())
            {
                (idle, stuck) = TakeIdle();
                _vacated = idle.Count;
            }

            var isAdded = HasRoom(needsVacancy) || TryReserve(entry);
            refusedNow = isAdded ? null : CountRefused();
            if (isAdded)
            {
                _vacated -= needsVacancy && _vacated > 0 ? 1 : 0;
                _entries.Add(entry);
            }
        }

        Close(idle, stuck);
        if (refusedNow is > 0)
        {
            LogRefused(_logger, refusedNow.Value, _listener, Count);
        }

        return refusedNow is null;
    }

    private bool HasRoom(bool needsVacancy) => Staying < Capacity && HasMemory && (!needsVacancy || _vacated > 0 || Staying < AlwaysServed);

    private bool TryReserve(ConnectionEntry entry)
    {
        entry.IsInReserve = entry is { MayUseReserve: true, Leaving: null } && _reserved < ReservedConnections;
        _reserved += entry.IsInReserve ? 1 : 0;
        return entry.IsInReserve;
    }

    private void Remove(ConnectionEntry entry)
    {
        lock (_lock)
        {
            _entries.Remove(entry);
            _extraWeight -= entry.ExtraWeight;
            _leaving -= entry.Leaving is null ? 0 : 1;
            _reserved -= entry is { IsInReserve: true, Leaving: null } ? 1 : 0;
        }
    }

    private bool HasJustLooked()
    {
        if (_looked is { } last && _time.GetElapsedTime(last) < LookInterval)
        {
            return true;
        }

        _looked = _time.GetTimestamp();
        return false;
    }

    /// <returns>The connections to close now, and those that were asked to close earlier and are still open.</returns>
    private (List<ConnectionEntry> Idle, List<ConnectionEntry> Stuck) TakeIdle()
    {
        // Several at a time, so that a flood of connections does not search the list for each of them.
        var most = 1 + (Capacity / 16);
        var stuck = _entries.Where(static each => each.Leaving >= LeaveGrace && each.Idle > TimeSpan.Zero).ToList();
        var idle = _entries
            .Where(static each => each.Leaving is null && each.Idle >= (each.HasServed ? NextRequestGrace : FirstRequestGrace))
            .OrderBy(static each => each.HasServed)
            .ThenBy(static each => each.IdleSince)
            .Take(most - _leaving)
            .ToList();
        idle.ForEach(static each => each.Leave());
        _leaving += idle.Count;
        _reserved -= idle.Count(static each => each.IsInReserve);
        _closedIdle += idle.Count;
        return (idle, stuck);
    }

    // Called outside the lock, because closing a connection runs its callbacks synchronously.
    private static void Close(List<ConnectionEntry> idle, List<ConnectionEntry> stuck)
    {
        idle.ForEach(static each => each.CloseWhenIdle());
        stuck.ForEach(static each => each.Abort());
    }

    /// <returns>The number of refusals since the last log message, or 0 if no message is due.</returns>
    private long CountRefused()
    {
        _refused++;
        _refusedSinceLog++;
        if (_logged is { } last && _time.GetElapsedTime(last) < LogInterval)
        {
            return 0;
        }

        _logged = _time.GetTimestamp();
        var count = _refusedSinceLog;
        _refusedSinceLog = 0;
        return count;
    }

    [LoggerMessage(
        EventId = 5002,
        Level = LogLevel.Warning,
        Message = "Refused {Count} new connections ({Listener}): {Open} are open, and more would leave too few file descriptors or too little memory. "
            + "Look for clients that leak connections, or send large headers or very many requests at once, "
            + "or raise the limit of open files (ulimit -n) or the memory limit.")]
    private static partial void LogRefused(ILogger logger, long count, string listener, int open);
}
