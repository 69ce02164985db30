namespace OrleansStore.Backup.Hosting;

/// <summary>Reaches the scheduler of each target in this datacenter. On Orleans it is a grain, and otherwise a timer drives it.</summary>
internal interface IScheduleDriver
{
    /// <summary>Has the scheduler check its target now, unless it did so less than <paramref name="maxAge"/> ago. It does not wait for a backup.</summary>
    /// <remarks>An age of zero says that the target has changed, so the scheduler does not rely on what it has read before.</remarks>
    Task CheckAsync(string target, TimeSpan maxAge);

    /// <summary>Returns the reason why the scheduled backups of a target currently fail, or null.</summary>
    Task<string?> GetErrorAsync(string target);
}
