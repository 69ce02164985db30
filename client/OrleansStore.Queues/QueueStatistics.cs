namespace OrleansStore.Queues;

/// <summary>The size of a queue. The numbers are not from one instant, so a job that moves meanwhile may count twice or not at all.</summary>
/// <param name="Waiting">Jobs that are due or delayed.</param>
/// <param name="Running">Jobs that a worker has claimed.</param>
/// <param name="Dead">Dead letters.</param>
/// <param name="OldestAge">How long the first waiting job has been due; zero if none is.</param>
public sealed record QueueStatistics(long Waiting, long Running, long Dead, TimeSpan OldestAge);
