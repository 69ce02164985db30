using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Schedules;

namespace OrleansStore.Grains.Backups;

/// <summary>Reaches the schedulers in their grains. Safe for concurrent use.</summary>
internal sealed class BackupGrains(IGrainFactory grains) : IScheduleDriver
{
    /// <summary>A silo's timer checks a target only if its reminder is late by this measure.</summary>
    public static readonly TimeSpan ReminderTimeout = TargetScheduler.CheckInterval * 1.5;

    public async Task CheckAsync(string target, TimeSpan maxAge)
    {
        try
        {
            await grains.GetGrain<IBackupGrain>(target).CheckAsync(maxAge);
        }
        catch (OrleansException failure)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The grain that runs the schedule did not answer: {failure.Message}", isTransient: true, failure);
        }
    }

    public async Task<string?> GetErrorAsync(string target)
    {
        try
        {
            return await grains.GetGrain<IBackupGrain>(target).GetErrorAsync();
        }
        catch (Exception failure) when (failure is OrleansException or TimeoutException)
        {
            return $"The grain that runs the schedule did not answer: {failure.Message}";
        }
    }
}
