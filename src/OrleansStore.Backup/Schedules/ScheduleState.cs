namespace OrleansStore.Backup.Schedules;

/// <summary>The memory of a scheduler. Losing it loses no backup, because the target decides what is due.</summary>
/// <param name="WasScheduled">Whether the target had a schedule at the last check. It reveals a target that has lost its content.</param>
/// <param name="RunningSince">The start of the run that is in progress.</param>
/// <param name="Records">The progress of that run.</param>
/// <param name="FailedAt">The time at which the last run failed; null if it succeeded.</param>
/// <param name="Error">The reason of that failure.</param>
internal sealed record ScheduleState(
    bool WasScheduled = false, DateTimeOffset? RunningSince = null, long Records = 0, DateTimeOffset? FailedAt = null, string? Error = null);
