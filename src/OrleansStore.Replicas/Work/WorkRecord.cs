using System.Text;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Service.Work;

/// <summary>Catches, counts and logs the failures of the background work with one name. Safe for concurrent use.</summary>
internal sealed partial class WorkRecord(string name, bool isRepeated, TimeProvider time, ILogger logger)
{
    public const int MaxErrorLength = 500;

    /// <summary>Expected failures cause a warning only after this time, because every start and election causes some.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private int _running;
    private long _failures;
    private int _consecutiveFailures;
    private long _failingSince;
    private DateTimeOffset? _lastSuccess;
    private DateTimeOffset? _lastFailure;
    private string? _lastError;
    private volatile bool _isDefective;

    // The highest level that was logged since the last success. Each level is used once, so that a failing worker does not flood the log.
    private LogLevel _logged = LogLevel.Debug;

    public string Name => name;

    /// <summary>Whether the work is repeated, and its latest run ended with an unexpected exception.</summary>
    public bool IsDefective => _isDefective;

    public WorkerStatus Status
    {
        get
        {
            lock (_gate)
            {
                return new(name, Volatile.Read(ref _running), _failures, _consecutiveFailures, _lastSuccess, _lastFailure, _lastError);
            }
        }
    }

    /// <summary>Runs work that has a timer of its own, and records the result. It does not throw.</summary>
    public void Run(Action work)
    {
        try
        {
            work();
            NoteSuccess();
        }
        catch (Exception failure)
        {
            NoteFailure(failure);
        }
    }

    /// <summary>Runs work, records the result, and returns whether it succeeded. It does not throw.</summary>
    public async Task<bool> TryRunAsync(Func<Task> work, CancellationToken stopping)
    {
        Interlocked.Increment(ref _running);
        try
        {
            await work();
            NoteSuccess();
            return true;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // This is how work ends during a shutdown.
            return false;
        }
        catch (Exception failure)
        {
            NoteFailure(failure);
            return false;
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    public void NoteSuccess()
    {
        var now = time.GetUtcNow();
        bool wasLogged;
        lock (_gate)
        {
            wasLogged = _logged > LogLevel.Debug;
            (_lastSuccess, _consecutiveFailures, _isDefective, _logged) = (now, 0, false, LogLevel.Debug);
        }

        if (wasLogged)
        {
            LogRecovered(logger, name);
        }
    }

    public void NoteFailure(Exception failure)
    {
        var (now, timestamp, isExpected) = (time.GetUtcNow(), time.GetTimestamp(), IsExpected(failure));
        var error = ToOneLine(isExpected ? failure.Message : $"{failure.GetType().Name}: {failure.Message}");
        var level = isExpected ? LogLevel.Debug : LogLevel.Error;
        lock (_gate)
        {
            (_failures, _lastFailure, _lastError) = (_failures + 1, now, error);
            if (isRepeated)
            {
                _failingSince = _consecutiveFailures++ == 0 ? timestamp : _failingSince;
                _isDefective = !isExpected;
                var due = isExpected && time.GetElapsedTime(_failingSince, timestamp) >= QuietTime ? LogLevel.Warning : level;
                (level, _logged) = due > _logged ? (due, due) : (LogLevel.Debug, _logged);
            }
        }

        LogFailed(logger, level, name, error, isExpected ? null : failure);
    }

    // A message can quote a user's text, and is shown in logs and terminals.
    private static string ToOneLine(string message) =>
        string.Concat(message.EnumerateRunes().Take(MaxErrorLength).Select(static rune => Rune.IsControl(rune) ? new Rune(' ') : rune));

    /// <summary>Whether the environment causes an exception, such as a disk or a peer. Any other exception is a bug.</summary>
    private static bool IsExpected(Exception failure) => failure is StoreException or IOException or UnauthorizedAccessException or CorruptionException
        or InvalidDataException or MasterKeyException or UnknownStateFormatException or TimeoutException or OperationCanceledException;

    [LoggerMessage(EventId = 8, Message = "The background work {Worker} failed: {Error}")]
    private static partial void LogFailed(ILogger logger, LogLevel level, string worker, string error, Exception? unexpected);

    [LoggerMessage(6700, LogLevel.Information, "The background work {Worker} succeeds again")]
    private static partial void LogRecovered(ILogger logger, string worker);
}
