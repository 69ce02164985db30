using OrleansStore.Backup.Schedules;

namespace OrleansStore.Grains.Backups;

/// <summary>The stored form of a <see cref="ScheduleState"/>.</summary>
[GenerateSerializer, Alias("orleansstore.backup-state")]
internal sealed class BackupGrainState
{
    [Id(0)]
    public bool WasScheduled { get; set; }

    [Id(1)]
    public DateTimeOffset? RunningSince { get; set; }

    [Id(2)]
    public long Records { get; set; }

    [Id(3)]
    public DateTimeOffset? FailedAt { get; set; }

    [Id(4)]
    public string? Error { get; set; }
}
