using OrleansStore.Backup;
using OrleansStore.Backup.Cuts;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Datacenters;

/// <summary>The backups of one process: its targets, its operations, and the timer of its schedules.</summary>
internal sealed class DatacenterBackups : IAsyncDisposable
{
    private readonly TaskScheduler? _scheduler;
    private readonly TaskCompletionSource _serving = new();
    private Task _timing = Task.CompletedTask;

    public DatacenterBackups(BackupOptions options, DatacenterEnvironment environment, KeyspaceRouter router, BucketSilo silo)
    {
        _scheduler = environment.Scheduler;
        var runner = new BackupRunner(router, silo, environment.Random, options.Hold);
        router.Environment.Backups = Service = new BackupService(options, new BackupEnvironment(
            router.Service, runner.RunAsync, environment.Time, environment.Random, environment.TurnScheduler, environment.Logger));
    }

    public BackupService Service { get; }

    public void OnServing(StoreId store)
    {
        Service.Start(store);
        _serving.TrySetResult();
    }

    /// <summary>Runs the schedules in this process, driven by a timer.</summary>
    public void RunSchedules() => RunSchedules(new LocalSchedules(Service, _scheduler ?? new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler), default);

    /// <summary>Runs the schedules through a driver, from the time that the store serves.</summary>
    /// <param name="driver">Reaches the schedulers.</param>
    /// <param name="maxAge">The timer skips a target that the driver has checked by itself within this time.</param>
    public void RunSchedules(IScheduleDriver driver, TimeSpan maxAge)
    {
        Service.Schedules = driver;
        _timing = RunAsync();

        async Task RunAsync()
        {
            await _serving.Task;
            await ScheduleTimer.RunAsync(Service, maxAge);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Service.DisposeAsync();
        _serving.TrySetResult();
        await _timing;
        (Service.Schedules as IDisposable)?.Dispose();
    }
}
