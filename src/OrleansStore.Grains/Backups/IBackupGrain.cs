namespace OrleansStore.Grains.Backups;

/// <summary>The scheduler of one backup target in a datacenter. Its key is the name of the target. Only the silos of its cluster call it.</summary>
[Alias("orleansstore.backup")]
internal interface IBackupGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="Backup.Hosting.IScheduleDriver.CheckAsync"/>
    [Alias("check")]
    Task CheckAsync(TimeSpan maxAge);

    /// <inheritdoc cref="Backup.Hosting.IScheduleDriver.GetErrorAsync"/>
    [Alias("error")]
    Task<string?> GetErrorAsync();
}
