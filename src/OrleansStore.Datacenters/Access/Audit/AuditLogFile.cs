using Microsoft.Extensions.Logging;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Access.Audit;

/// <summary>Writes the audit events of one datacenter to a file, on a thread of its own. A file that fails or hangs never delays a request.</summary>
/// <remarks>
/// The file is opened for each batch, so it can be rotated by renaming or truncating it, without a signal. While it cannot be written, changes wait in memory
/// and other events are dropped. The first line afterwards counts them. Safe for concurrent use.
/// </remarks>
internal sealed partial class AuditLogFile : IAuditLog, IDisposable
{
    /// <summary>The time for which repetitions of an event are summed up.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly string _path;
    private readonly string _datacenter;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Thread _thread;

    // Also the monitor that protects the two flags, and on which the thread waits.
    private readonly AuditQueue _queue = new();
    private bool _hasNewLines;
    private bool _isStopping;

    private volatile string? _failure;
    private long _reportedDrops;
    private long _written;

    public AuditLogFile(string path, string datacenter, TimeProvider time, ILogger logger)
    {
        (_path, _datacenter, _time, _logger) = (Path.GetFullPath(path), datacenter, time, logger);
        var started = time.GetTimestamp();
        _thread = new Thread(() => Run(started)) { Name = $"audit log of {datacenter}", IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <summary>The number of events that were lost since the start.</summary>
    public long Dropped
    {
        get
        {
            lock (_queue)
            {
                return _queue.Dropped;
            }
        }
    }

    /// <summary>A sentence for the operator while the file cannot be written, or lacks the count of lost events; otherwise null.</summary>
    public string? Warning => _failure is null && Dropped == Volatile.Read(ref _reportedDrops)
        ? null
        : $"The audit log {_path} cannot be written: {_failure ?? "the file does not respond"}. {Dropped} events were dropped since the start.";

    /// <summary>Creates the file, so that a wrong path is noticed at the start. A full disk is not an error.</summary>
    /// <exception cref="ArgumentException">The file cannot be opened.</exception>
    public static void RequireUsable(string path, ILogger logger)
    {
        try
        {
            new AppendedFile(path).Dispose();
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason))
        {
            LogFailing(logger, path, reason.Message);
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException(
                $"The audit log {Path.GetFullPath(path)} cannot be opened: {reason.Message.TrimEnd('.')}. " +
                "Its folder must exist, and this user must be able to read and write the file.",
                reason);
        }
    }

    public void Write(AuditEvent entry)
    {
        var (stored, now) = (AuditEntry.Of(entry), _time.GetUtcNow());
        lock (_queue)
        {
            if (_queue.Add(stored, now))
            {
                _hasNewLines = true;
                Monitor.Pulse(_queue);
            }
        }
    }

    /// <summary>Writes the remaining lines and sums.</summary>
    public void Dispose()
    {
        lock (_queue)
        {
            _isStopping = true;
            Monitor.Pulse(_queue);
        }

        // A slow file may take as long as it needs, but one that hangs must not block the stop.
        for (var written = Volatile.Read(ref _written); !_thread.Join(StopTimeout); written = Volatile.Read(ref _written))
        {
            if (written == Volatile.Read(ref _written))
            {
                LogAbandoned(_logger, _path, StopTimeout);
                return;
            }
        }

        if (Dropped - _reportedDrops is > 0 and var lost)
        {
            LogLost(_logger, _path, lost);
        }
    }

    private void Run(long periodStart)
    {
        for (var isLast = false; !isLast;)
        {
            lock (_queue)
            {
                if (!_isStopping && !_hasNewLines)
                {
                    Monitor.Wait(_queue, RetryInterval);
                }

                (isLast, _hasNewLines) = (_isStopping, false);
                if (isLast || _time.GetElapsedTime(periodStart) >= Period)
                {
                    periodStart = _time.GetTimestamp();
                    _queue.EndPeriod();
                }
            }

            Flush(isLast);
        }
    }

    private void Flush(bool isLast)
    {
        try
        {
            WriteLines();
            if (_failure is not null)
            {
                _failure = null;
                LogRecovered(_logger, _path);
            }
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // The runtime reports a file that has reached its maximum size with ArgumentOutOfRangeException.
            lock (_queue)
            {
                _queue.Drop(keepsChanges: !isLast);
            }

            if (_failure is null)
            {
                LogFailing(_logger, _path, reason.Message);
            }

            _failure = reason.Message.TrimEnd('.');
        }
    }

    private void WriteLines()
    {
        var dropped = Dropped;
        if (dropped == _reportedDrops && First() is null)
        {
            return;
        }

        using var file = new AppendedFile(_path);
        if (dropped > _reportedDrops)
        {
            file.Append(new AuditEntry(AuditEntry.DroppedKind, _datacenter).Encode(_time.GetUtcNow(), dropped - _reportedDrops));
            Volatile.Write(ref _reportedDrops, dropped);
        }

        var hasChanges = false;
        while (First() is { } line)
        {
            file.Append(line.Entry.Encode(line.Time, line.Count));
            Interlocked.Increment(ref _written);
            hasChanges |= line.Entry.IsChange;
            lock (_queue)
            {
                _queue.RemoveFirst();
            }
        }

        if (hasChanges)
        {
            file.Sync();
        }
    }

    private AuditLine? First()
    {
        lock (_queue)
        {
            return _queue.First;
        }
    }

    [LoggerMessage(6510, LogLevel.Error, "The audit log {Path} cannot be written: {Reason}. Changes wait in memory, and other events are dropped and counted")]
    private static partial void LogFailing(ILogger logger, string path, string reason);

    [LoggerMessage(6511, LogLevel.Information, "The audit log {Path} can be written again")]
    private static partial void LogRecovered(ILogger logger, string path);

    [LoggerMessage(6512, LogLevel.Error, "The audit log {Path} lacks {Count} events, because it could not be written before the datacenter stopped")]
    private static partial void LogLost(ILogger logger, string path, long count);

    [LoggerMessage(6513, LogLevel.Error, "The audit log {Path} lacks its last events, because it did not respond within {Timeout}")]
    private static partial void LogAbandoned(ILogger logger, string path, TimeSpan timeout);
}
