using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansStore.Backup.Schedules;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Backups;

/// <summary>Runs the schedule of one target. A reminder drives it, and its state has the progress and the last error.</summary>
/// <remarks>
/// The timer of each silo also calls it, so it works in a cluster that has no reminder service or has lost the reminder. A duplicate activation is harmless,
/// because the store lock picks one runner.
/// </remarks>
[Reentrant, PreferLocalPlacement]
[SuppressMessage("Design", "CA1001", Justification = "The scheduler is disposed of when the grain deactivates.")]
internal sealed partial class BackupGrain(
    [PersistentState("schedule", OrleansStoreOptions.BackupStorageName)] IPersistentState<BackupGrainState> state,
    StoreEngine engine,
    ClusterClientGate clients,
    ILogger<BackupGrain> logger) : Grain, IBackupGrain, IRemindable, IIncomingGrainCallFilter
{
    public const string ReminderName = "schedule";

    private TargetScheduler? _scheduler;
    private Task _registering = Task.CompletedTask;
    private Task _saving = Task.CompletedTask;

    private string Target => this.GetPrimaryKeyString();

    public Task CheckAsync(TimeSpan maxAge)
    {
        if (Open() is not { } scheduler)
        {
            return Task.CompletedTask;
        }

        if (_registering.IsCompleted)
        {
            _registering = RegisterAsync();
        }

        return scheduler.CheckAsync(maxAge);
    }

    public Task<string?> GetErrorAsync() => Task.FromResult(Open()?.Error);

    public Task ReceiveReminder(string reminderName, TickStatus status) => Open()?.CheckAsync(TargetScheduler.CheckInterval / 2) ?? Task.CompletedTask;

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        // A run outlives the call that has started it, but the state can be used only until this method ends.
        _scheduler?.Dispose();
        return _saving.WaitAsync(cancellationToken);
    }

    // The reminder service is a system target of a silo, so it passes.
    public Task Invoke(IIncomingGrainCallContext context) => ClusterClientGate.IsFromClusterClient(context)
        ? clients.Refuse(context, "Only the silos of the cluster may call a backup grain.")
        : context.Invoke();

    /// <summary>Returns the scheduler, or null if this silo lacks the target. The grain then deactivates, so that a silo with the target gets it.</summary>
    private TargetScheduler? Open()
    {
        if (_scheduler is null && engine.Backups is { } service && service.TargetNames.Contains(Target))
        {
            var stored = state.State;
            _scheduler = new TargetScheduler(
                service,
                Target,
                new ScheduleState(stored.WasScheduled, stored.RunningSince, stored.Records, stored.FailedAt, stored.Error),
                next => _saving = SaveAsync(next));
        }
        else if (_scheduler is null)
        {
            DeactivateOnIdle();
        }

        return _scheduler;
    }

    private async Task RegisterAsync()
    {
        try
        {
            if (ServiceProvider.GetService<IReminderTable>() is not null && await this.GetReminder(ReminderName) is null)
            {
                await this.RegisterOrUpdateReminder(ReminderName, TargetScheduler.CheckInterval, TargetScheduler.CheckInterval);
            }
        }
        catch (Exception failure)
        {
            // The timers of the silos go on calling this grain, and it then tries again.
            LogNotRegistered(failure, Target);
        }
    }

    private async Task SaveAsync(ScheduleState next)
    {
        // An error can name a key or a file, and grain state is not encrypted.
        var error = next.Error is not null && engine.Backups?.Keys is not null ? "The last scheduled backup failed. The log has the reason." : next.Error;
        try
        {
            // Only the newest state matters, so it replaces what another activation or a write with an unknown outcome has left.
            await state.ReadStateAsync();
            state.State = new BackupGrainState
            {
                WasScheduled = next.WasScheduled, RunningSince = next.RunningSince, Records = next.Records, FailedAt = next.FailedAt, Error = error,
            };
            await state.WriteStateAsync();
        }
        catch (Exception failure)
        {
            // Any storage provider may be configured, and the schedule works without its state.
            LogNotSaved(failure, Target);
        }
    }

    [LoggerMessage(9120, LogLevel.Debug, "The reminder of the backup target {Target} could not be registered")]
    private partial void LogNotRegistered(Exception failure, string target);

    [LoggerMessage(9121, LogLevel.Warning, "The state of the schedule of the backup target {Target} could not be saved")]
    private partial void LogNotSaved(Exception failure, string target);
}
