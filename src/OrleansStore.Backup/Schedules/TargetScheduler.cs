using Microsoft.Extensions.Logging;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup.Hosting;

namespace OrleansStore.Backup.Schedules;

/// <summary>Starts the scheduled backups of one target, and reports its metrics. Its driver calls <see cref="CheckAsync"/> once a minute.</summary>
/// <remarks>Calls may overlap, but they must run on a scheduler that runs one task at a time, such as that of a grain.</remarks>
internal sealed partial class TargetScheduler : IDisposable
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    // Each attempt delays writes for a moment, so a failing backup is repeated only after this time, or after a shorter interval.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(20);

    // A timer may fire just before the wall clock reaches its time.
    private static readonly TimeSpan TimerMargin = TimeSpan.FromMilliseconds(20);

    private readonly BackupService _service;
    private readonly string _target;
    private readonly Func<ScheduleState, Task> _save;
    private readonly ILogger _logger;
    private readonly ScheduleMetrics _metrics;
    private readonly TargetView _view;
    private readonly ScheduledUpkeep _upkeep;
    private readonly DefaultScheduleGate _default;
    private readonly CancellationTokenSource _disposal = new();
    private readonly CancellationToken _disposed;
    private ScheduleState _state;
    private ScheduleState _saved;
    private Task _checking = Task.CompletedTask;
    private long? _checkedAt;
    private string? _checkError;
    private string? _backupError;
    private string? _runError;
    private (string Operation, ScheduledRun Run)? _running;
    private bool _isDisposed;

    // The number of timers that were set. Only the last one counts.
    private long _timers;

    /// <param name="service">The backups of this process.</param>
    /// <param name="target">The name of the target.</param>
    /// <param name="state">The state that was saved last.</param>
    /// <param name="save">Saves the state, and handles its own errors. Calls do not overlap.</param>
    public TargetScheduler(BackupService service, string target, ScheduleState state, Func<ScheduleState, Task> save)
    {
        (_service, _target, _save, _saved, _logger) = (service, target, save, state, service.Environment.Logger);
        (_disposed, _default) = (_disposal.Token, new DefaultScheduleGate(service));
        _metrics = new ScheduleMetrics(service.Store.Datacenter, target, service.Time);
        (_view, _upkeep) = (new TargetView(service.Time), new ScheduledUpkeep(service, target, () => CheckAsync(TimeSpan.Zero)));
        _state = state.RunningSince is not { } since ? state : new ScheduleState(
            state.WasScheduled,
            FailedAt: since,
            Error: $"The backup that began at {new WallTime(since.ToUnixTimeMilliseconds())} was interrupted after {state.Records} records.");
    }

    /// <summary>The reason why backups currently fail, or null.</summary>
    public string? Error => _checkError ?? _runError ?? _state.Error ?? _backupError ?? _upkeep.Error;

    private DateTimeOffset Now => _service.Time.GetUtcNow();

    /// <summary>Reads the target and starts a run if one is due. It does nothing if the last check began less than <paramref name="maxAge"/> ago.</summary>
    /// <remarks>An age of zero says that the target has changed.</remarks>
    public Task CheckAsync(TimeSpan maxAge) =>
        _checkedAt is { } last && _service.Time.GetElapsedTime(last) < maxAge ? Task.CompletedTask : QueueCheck(readsAll: maxAge == TimeSpan.Zero);

    /// <summary>Ends the checks and saves. A running backup goes on, and the next scheduler finds it in the target.</summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _disposal.Cancel();
        _disposal.Dispose();
        _metrics.Dispose();
        _service.SetFailing(_target, isFailing: false);
    }

    private Task QueueCheck(bool readsAll)
    {
        if (_isDisposed || !_service.IsStarted)
        {
            return Task.CompletedTask;
        }

        _checkedAt = _service.Time.GetTimestamp();
        return _checking = CheckAfterAsync(_checking, readsAll);
    }

    private async Task CheckAfterAsync(Task previous, bool readsAll)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        using var timeout = new CancellationTokenSource(CheckTimeout, _service.Time);
        var before = _checkError;
        try
        {
            await FollowRunAsync();

            // An old object that keeps failing must not prevent the backup that replaces it.
            var folder = _service.Folder(_target).With(target => new TargetCalls(target, _service.Time, TimeSpan.Zero) { GivesUpObjects = true });
            var contents = (readsAll || _checkError is not null ? null : await RecallAsync(folder, timeout.Token)) ?? await ReadAsync(folder, timeout.Token);
            (_metrics.Contents, _backupError, _checkError) = (contents, FindBackupError(contents), null);
            if (contents.Schedule is not null && _service.ClockError is { } refusal)
            {
                _backupError = refusal.Message;
            }
            else
            {
                Act(contents, mayStart: contents.Schedule is not { IsDefault: true } || await _default.MayStartAsync(contents, timeout.Token));
                _upkeep.StartIfDue(contents);
            }
        }
        catch (Exception failure)
        {
            // This is the top level of a driver task. A target can throw anything, and each failure must reach the metric.
            _checkError = timeout.IsCancellationRequested ? $"The target did not answer within {Durations.Format(CheckTimeout)}." : failure.Message;
        }

        if (_checkError is not null && _checkError != before && !_service.Operations.Stopping.IsCancellationRequested)
        {
            LogCheckFailed(_target, _checkError);
        }

        SetTimer();
        _metrics.HasFailed = Error is not null;
        if (!_isDisposed)
        {
            _service.SetFailing(_target, _metrics.HasFailed);
        }

        if (_state != _saved && !_isDisposed)
        {
            await _save(_saved = _state);
        }
    }

    /// <summary>Returns the contents of a target with a frequent schedule, or null if they must be read as a whole.</summary>
    private async Task<TargetContents?> RecallAsync(StoreFolder folder, CancellationToken timeout)
    {
        // The runs of this datacenter keep the view up to date. A standby looks only as often as a takeover requires.
        var (known, datacenter) = (_view.Current, _service.Store.Datacenter);
        if (known is null || !known.IsStandby(datacenter) || (!known.IsDue(Now, datacenter) && _view.Age < 2 * known.Schedule!.Every))
        {
            return known;
        }

        return await _view.TryRefreshAsync(folder, timeout) is { } contents && !contents.IsDue(Now, datacenter) ? contents : null;
    }

    private async Task<TargetContents> ReadAsync(StoreFolder folder, CancellationToken timeout)
    {
        // A target that has lost its schedule does not replace the last known contents, because the alerts need its interval and the age of its backups.
        var contents = await _view.ReadAsync(folder, timeout);
        _metrics.Contents = contents.HasScheduleObject ? contents : _metrics.Contents ?? contents;
        await TargetGuard.RequireKeyAsync(folder, timeout);
        return await _service.Guard.CheckAsync(folder, timeout).WaitAsync(timeout) || (_state.WasScheduled && !contents.HasScheduleObject)
            ? throw new StoreException(
                ErrorCode.Unsafe, "The schedule has vanished from the target. If a volume is not mounted, mount it. Otherwise set the schedule again.")
            : contents;
    }

    // This also covers the backups that an operator or a script has started.
    private string? FindBackupError(TargetContents contents)
    {
        var last = _service.Operations.List().Where(each => each is { Kind: "backup" } and not { Backup: null, Error: null } && each.Target == _target)
            .MaxBy(static each => each.Ended);
        return last is { Error: { } error } && !(contents.Summary?.Time > last.Ended) ? error.Message
            : contents.Summary is { IsPartial: true } newest ? BackupJobs.PartialFailure(newest).Message
            : null;
    }

    private async Task FollowRunAsync()
    {
        if (_running is not var (id, scheduled))
        {
            return;
        }

        _running = null;
        var run = await _service.Operations.WaitAsync(id, TimeSpan.Zero, CancellationToken.None);
        (_running, _runError) = run.Ended is null ? ((id, scheduled), run.Retrying) : default(((string, ScheduledRun)?, string?));
        _state = run switch
        {
            { Ended: null } => _state with { Records = run.Records },
            { Error: { } error } => new ScheduleState(_state.WasScheduled, FailedAt: run.Ended, Error: error.Message),
            { Backup: null } => _state with { RunningSince = null },
            _ => new ScheduleState(_state.WasScheduled),
        };
        if (run.Ended is not null && scheduled.Taken is not null)
        {
            _upkeep.NoteBackup();
        }
        else if (run.Error is not null)
        {
            _view.Invalidate();
        }
    }

    private void Act(TargetContents contents, bool mayStart)
    {
        _state = _state with { WasScheduled = contents.Schedule is { IsDefault: false } };
        if (contents.Schedule is null || contents.Newest?.Time > _state.FailedAt)
        {
            // The schedule is off, or another datacenter or an operator has made a backup since the failure.
            _state = _state with { FailedAt = null, Error = null };
        }

        var retryDelay = contents.Schedule is { IsFrequent: true } schedule ? schedule.Every : RetryDelay;
        var isWaiting = _state.FailedAt is { } failed && failed <= Now && Now - failed < retryDelay;
        if (_running is null && mayStart && !isWaiting && contents.IsDue(Now, _service.Store.Datacenter))
        {
            var run = new ScheduledRun(_service, _target, _view, contents.IsStandby(_service.Store.Datacenter));
            var operation = _service.Operations.Start("backup", _target, backup: null, run.RunAsync, isScheduled: true).Id;
            (_running, _state) = ((operation, run), _state with { RunningSince = Now, Records = 0 });
            _ = CheckWhenEndedAsync(operation);
        }
    }

    // The result is saved and shown at once. A run that found the lock taken has waited for it, and the next one joins the queue again.
    private async Task CheckWhenEndedAsync(string operation)
    {
        await _service.Operations.WaitAsync(operation, Timeout.InfiniteTimeSpan, CancellationToken.None);
        await QueueCheck(readsAll: false);
    }

    // The driver's minute is too coarse for a frequent schedule.
    private void SetTimer()
    {
        if (!_isDisposed && _metrics.Contents is { Schedule: { IsFrequent: true } schedule } contents)
        {
            var due = contents.NextDue(Now, _service.Store.Datacenter)!.Value;
            var left = (_state.FailedAt + schedule.Every is { } retry && retry > due ? retry : due) - Now;
            _ = CheckLaterAsync(left > TimeSpan.Zero && left < schedule.Every ? left + TimerMargin : schedule.Every, ++_timers);
        }
    }

    private async Task CheckLaterAsync(TimeSpan delay, long timer)
    {
        await Task.Delay(delay, _service.Time, _disposed)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        await (timer == _timers ? QueueCheck(readsAll: false) : Task.CompletedTask);
    }

    [LoggerMessage(9110, LogLevel.Error, "The backup target {Target} cannot be used: {Reason}")]
    private partial void LogCheckFailed(string target, string reason);
}
