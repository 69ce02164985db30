using Microsoft.Extensions.Logging;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;

namespace OrleansStore.Backup.Schedules;

/// <summary>Starts the scheduled backups of one target, and reports its metrics. Its driver calls <see cref="CheckAsync"/> once a minute.</summary>
/// <remarks>Calls may overlap, but they must run on a scheduler that runs one task at a time, such as that of a grain.</remarks>
internal sealed partial class TargetScheduler : IDisposable
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    // Each attempt delays writes for a moment, so a failing backup is not repeated every minute.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan VerifyInterval = TimeSpan.FromDays(7);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(20);

    private readonly BackupService _service;
    private readonly string _target;
    private readonly Func<ScheduleState, Task> _save;
    private readonly ILogger _logger;
    private readonly ScheduleMetrics _metrics;
    private ScheduleState _state;
    private ScheduleState _saved;
    private Task _checking = Task.CompletedTask;
    private long? _checkedAt;
    private string? _checkError;
    private string? _backupError;
    private string? _operation;
    private bool _isDisposed;

    /// <param name="service">The backups of this process.</param>
    /// <param name="target">The name of the target.</param>
    /// <param name="state">The state that was saved last.</param>
    /// <param name="save">Saves the state, and handles its own errors. Calls do not overlap.</param>
    public TargetScheduler(BackupService service, string target, ScheduleState state, Func<ScheduleState, Task> save)
    {
        (_service, _target, _save, _saved, _logger) = (service, target, save, state, service.Environment.Logger);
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
        _isDisposed = true;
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

        var isWaiting = _state.FailedAt is { } failed && failed <= Now && Now - failed < RetryDelay;
        if (_operation is null && !isWaiting && contents.IsDue(Now))
        {
            _operation = _service.Operations.Start("backup", _target, backup: null, RunAsync).Id;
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

    // Runs on the scheduler of the operations, so it touches no state of this class.
    private async Task RunAsync(RunningOperation operation, CancellationToken stopping)
    {
        var folder = _service.Folder(_target);
        var jobs = new BackupJobs(_service, folder, operation);
        await RunnerLock.TryRunAsync(_service.Store, _service.Time, TimeSpan.Zero, RunIfDueAsync, stopping);
        if (operation.Backup is null)
        {
            operation.AddNote("Nothing was done, because another operation holds the lock or has just made this backup.");
        }

        async Task RunIfDueAsync(RunnerLock held, CancellationToken cancellationToken)
        {
            var contents = await TargetContents.ReadAsync(folder, cancellationToken);
            if (contents.Schedule is not { } schedule || !contents.IsDue(Now))
            {
                return;
            }

            if (!held.IsHeld && contents.EndsWithRescue)
            {
                // Each further backup would be a full one that is never pruned.
                throw new StoreException(ErrorCode.DiskFull, "The store is too full to grant a lock. The newest rescue in the target has its data. Add space.");
            }

            var backup = await jobs.CreateAsync(held, new BackupSpec { Excluded = schedule.Excluded }, cancellationToken);
            if (contents.NewestVerified is not { } verified || (Now - verified.Time).Duration() >= VerifyInterval)
            {
                // If this fails, nothing is pruned, because the older backups may be the only intact ones.
                await jobs.VerifyAsync(backup.Id, cancellationToken);
            }

            await jobs.PruneAsync(held, schedule.Keep, isDryRun: false, cancellationToken);
            if (backup.IsPartial)
            {
                throw BackupJobs.PartialFailure(backup);
            }
        }
    }

    [LoggerMessage(9110, LogLevel.Error, "The backup target {Target} cannot be used: {Reason}")]
    private partial void LogCheckFailed(string target, string reason);
}
