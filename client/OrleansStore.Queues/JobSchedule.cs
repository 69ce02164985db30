namespace OrleansStore.Queues;

/// <summary>A recurring job.</summary>
/// <param name="Id">Its id, which its jobs have too.</param>
/// <param name="Cron">Its cron expression; null if it has an interval.</param>
/// <param name="Zone">The time zone of the expression; null for UTC.</param>
/// <param name="Interval">Its interval; null if it has a cron expression.</param>
/// <param name="Next">When its next job is due.</param>
public sealed record JobSchedule(string Id, string? Cron, string? Zone, TimeSpan? Interval, DateTimeOffset Next)
{
    /// <summary>Why the server cannot fire the schedule, such as a missing time zone; otherwise null.</summary>
    public string? Error { get; init; }
}
