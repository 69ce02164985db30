using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Cuts;
using OrleansStore.Backup.Exports;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Datacenters;

/// <summary>The backups of one process: its targets, its operations, and the timer of its schedules.</summary>
internal sealed class DatacenterBackups : IAsyncDisposable
{
    private readonly TaskScheduler? _scheduler;
    private readonly WorkGroup _work;
    private readonly Signal _started;
    private volatile bool _isServing;

    public DatacenterBackups(DatacenterOptions datacenter, DatacenterEnvironment environment, KeyspaceRouter router, BucketSilo silo, int maxResumedObjects)
    {
        _scheduler = environment.Scheduler;
        _work = new WorkGroup(silo.Supervisor, environment.Time, environment.TurnScheduler);
        _started = new Signal(environment.Time);
        var options = new BackupOptions
        {
            Keys = datacenter.Backup.Keys,
            Targets = datacenter.Backup.Targets.ToDictionary(
                static each => each.Key, each => (each.Value as FolderBackupTarget)?.WithReserve(size => ReserveOf(datacenter, size)) ?? each.Value),
        };
        var runner = new BackupRunner(router, silo, environment.Random, datacenter.Backup.FixedHold);
        router.Environment.Backups = Service = new BackupService(options, new BackupEnvironment(
            router.Service, runner.RunAsync, environment.Time, environment.Random, environment.TurnScheduler, environment.Logger, _work, maxResumedObjects,
            () => router.Map.Topology, runner.HasDataAsync))
        {
            Exports = new ExportTable(runner, environment.Time, environment.Random),
            Memory = environment.PlanMemory(datacenter.Buckets.MemoryLimitBytes),
        };
    }

    public BackupService Service { get; }

    public void OnServing(StoreId store)
    {
        Service.Start(store);
        _isServing = true;
        _started.Set();
    }

    /// <summary>Runs the schedules in this process, driven by a timer.</summary>
    public void RunSchedules() =>
        RunSchedules(new LocalSchedules(Service, _scheduler ?? new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler), TimeSpan.FromMilliseconds(1));

    /// <summary>Runs the schedules through a driver, from the time that the store serves.</summary>
    /// <param name="driver">Reaches the schedulers.</param>
    /// <param name="maxAge">The timer skips a target that the driver has checked by itself within this time.</param>
    public void RunSchedules(IScheduleDriver driver, TimeSpan maxAge)
    {
        Service.Schedules = driver;
        foreach (var target in Service.TargetNames)
        {
            _work.Repeat($"backup-schedule/{target}", TargetScheduler.CheckInterval, async stopping =>
            {
                await _started.WaitUntilAsync(() => _isServing, stopping);
                await driver.CheckAsync(target, maxAge).WaitAsync(stopping);
            }).Wake();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Service.DisposeAsync();
        await _work.StopAsync();
        (Service.Schedules as IDisposable)?.Dispose();
    }

    /// <summary>Returns the space that backups leave free on a volume. It is more than the log needs, and less than files leave.</summary>
    /// <remarks>The size identifies the volume of the data, also through bind mounts. Another volume of exactly that size keeps the reserve too.</remarks>
    private static long ReserveOf(DatacenterOptions datacenter, long volumeBytes)
    {
        if (!Directory.Exists(datacenter.DataDirectory) || VolumeSpace.Measure(datacenter.DataDirectory).TotalBytes != volumeBytes)
        {
            return 0;
        }

        return SpaceLevels.Spare(new DiskSpaceMonitor(datacenter.Storage).ReserveBytes(volumeBytes));
    }
}
