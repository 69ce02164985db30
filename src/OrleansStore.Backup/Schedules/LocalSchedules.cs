using OrleansStore.Backup.Hosting;

namespace OrleansStore.Backup.Schedules;

/// <summary>Keeps the schedulers in this process, with their state in memory. The embedded engine uses it. Safe for concurrent use.</summary>
/// <param name="service">The backups of this process.</param>
/// <param name="serial">A scheduler that runs one task at a time.</param>
internal sealed class LocalSchedules(BackupService service, TaskScheduler serial) : IScheduleDriver, IDisposable
{
    private readonly Dictionary<string, TargetScheduler> _schedulers = service.TargetNames.ToDictionary(
        name => name, name => new TargetScheduler(service, name, new ScheduleState(), _ => Task.CompletedTask), StringComparer.Ordinal);

    public Task CheckAsync(string target, TimeSpan maxAge) =>
        Task.Factory.StartNew(() => _schedulers[target].CheckAsync(maxAge), CancellationToken.None, TaskCreationOptions.DenyChildAttach, serial).Unwrap();

    public Task<string?> GetErrorAsync(string target) => Task.FromResult(_schedulers[target].Error);

    public void Dispose()
    {
        foreach (var scheduler in _schedulers.Values)
        {
            scheduler.Dispose();
        }
    }
}
