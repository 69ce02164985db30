using Microsoft.Extensions.Logging;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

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
    private readonly CancellationTokenSource _disposal = new();
    private readonly CancellationToken _disposed;
    private ScheduleState _state;
    private ScheduleState _saved;
    private Task _checking = Task.CompletedTask;
    private long? _checkedAt;
    private string? _checkError;
    private string? _backupError;
    private string? _operation;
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
        _disposed = _disposal.Token;
        _metrics = new ScheduleMetrics(service.Store.Datacenter, target, service.Time);
        _state = state.RunningSince is not { } since ? state : new ScheduleState(
            state.WasScheduled,
            FailedAt: since,
            Error: $"The backup that began at {new WallTime(since.ToUnixTimeMilliseconds())} was interrupted after {state.Records} records.");
    }

    /// <summary>The reason why backups currently fail, or null.</summary>
    public string? Error => _checkError ?? _state.Error ?? _backupError;

    private DateTimeOffset Now => _service.Time.GetUtcNow();

    /// <summary>Reads the target and starts a run if one is due. It does nothing if the last check began less than <paramref name="maxAge"/> ago.</summary>
    public Task CheckAsync(TimeSpan maxAge)
    {
        if (_isDisposed || !_service.IsStarted || (_checkedAt is { } last && _service.Time.GetElapsedTime(last) < maxAge))
        {
            return Task.CompletedTask;
        }

        _checkedAt = _service.Time.GetTimestamp();
        return _checking = CheckAfterAsync(_checking);
    }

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

    private async Task CheckAfterAsync(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        using var timeout = new CancellationTokenSource(CheckTimeout, _service.Time);
        var before = _checkError;
        try
        {
            await FollowRunAsync();
            var folder = _service.Folder(_target);
            var contents = await TargetContents.ReadAsync(folder, timeout.Token).WaitAsync(timeout.Token);
            _metrics.Contents = contents;
            _backupError = FindBackupError(contents);
            await TargetGuard.RequireKeyAsync(folder, timeout.Token).WaitAsync(timeout.Token);
            var hasLostSchedule = await _service.Guard.CheckAsync(folder, timeout.Token).WaitAsync(timeout.Token);
            _checkError = hasLostSchedule || (_state.WasScheduled && !contents.HasScheduleObject)
                ? "The schedule has vanished from the target. If a volume is not mounted, mount it. Otherwise set the schedule again."
                : null;
            if (_checkError is null)
            {
                Act(contents);
                VerifyIfDue(contents);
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

    // This also covers the backups that an operator or a script has started.
    private string? FindBackupError(TargetContents contents)
    {
        var last = _service.Operations.List().Where(each => each is { Kind: "backup" } and not { Backup: null, Error: null } && each.Target == _target)
            .MaxBy(static each => each.Ended);
        return last is { Error: { } error } && !(contents.Summary?.Time > last.Ended) ? error.Message
            : contents.Summary is { IsPartial: true } newest ? BackupJobs.PartialFailure(newest).Message
            : contents.Schedule is { IsFrequent: true } && contents.IsVerificationDue(Now) && FindLastVerification()?.Error is { } failure
                ? $"Nothing is pruned until a backup has passed its verification. {failure.Message}"
            : null;
    }

    private async Task FollowRunAsync()
    {
        if (_operation is not { } id)
        {
            return;
        }

        _operation = null;
        var run = await _service.Operations.WaitAsync(id, TimeSpan.Zero, CancellationToken.None);
        (_operation, _state) = run switch
        {
            { Ended: null } => (id, _state with { Records = run.Records }),
            { Error: { } error } => (null, new ScheduleState(_state.WasScheduled, FailedAt: run.Ended, Error: error.Message)),
            { Backup: null } => (null, _state with { RunningSince = null }),
            _ => ((string?)null, new ScheduleState(_state.WasScheduled)),
        };
    }

    private void Act(TargetContents contents)
    {
        _state = _state with { WasScheduled = contents.Schedule is not null };
        if (contents.Schedule is null || contents.Newest?.Time > _state.FailedAt)
        {
            // The schedule is off, or another datacenter or an operator has made a backup since the failure.
            _state = _state with { FailedAt = null, Error = null };
        }

        var retryDelay = contents.Schedule is { IsFrequent: true } schedule ? schedule.Every : RetryDelay;
        var isWaiting = _state.FailedAt is { } failed && failed <= Now && Now - failed < retryDelay;
        if (_operation is null && !isWaiting && contents.IsDue(Now, _service.Store.Datacenter))
        {
            var (folder, isStandby) = (_service.Folder(_target), contents.IsStandby(_service.Store.Datacenter));
            _operation = _service.Operations.Start(
                "backup", _target, backup: null, (run, stop) => new ScheduledRun(_service, folder, run, isStandby).RunAsync(stop)).Id;
            _state = _state with { RunningSince = Now, Records = 0 };
            _ = CheckWhenEndedAsync(_operation);
        }
    }

    // The result is saved and shown at once. A run that found the lock taken waits for the next regular check, or it would try again without a pause.
    private async Task CheckWhenEndedAsync(string operation)
    {
        if (await _service.Operations.WaitAsync(operation, Timeout.InfiniteTimeSpan, CancellationToken.None) is not { Backup: null, Error: null })
        {
            await CheckAsync(TimeSpan.Zero);
        }
    }

    private OperationStatus? FindLastVerification() => _service.Operations.List().FirstOrDefault(each => each.Kind == "verify" && each.Target == _target);

    // It needs no lock, so backups go on meanwhile.
    private void VerifyIfDue(TargetContents contents)
    {
        var last = FindLastVerification();
        if (contents is { Schedule.IsFrequent: true, Summary: { } newest } && newest.Runner == _service.Store.Datacenter && contents.IsVerificationDue(Now)
            && (last is null || (Now - last.Ended)?.Duration() >= RetryDelay))
        {
            var folder = _service.Folder(_target);
            _service.Operations.Start("verify", _target, newest.Id, (run, stop) => new BackupJobs(_service, folder, run).VerifyAsync(newest.Id, stop));
        }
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
        await (timer == _timers ? CheckAsync(TimeSpan.Zero) : Task.CompletedTask);
    }

    [LoggerMessage(9110, LogLevel.Error, "The backup target {Target} cannot be used: {Reason}")]
    private partial void LogCheckFailed(string target, string reason);
}
