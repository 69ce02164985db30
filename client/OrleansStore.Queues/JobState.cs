namespace OrleansStore.Queues;

/// <summary>The state of a job.</summary>
public enum JobState
{
    /// <summary>It waits for a worker.</summary>
    Due,

    /// <summary>It waits for its time.</summary>
    Delayed,

    /// <summary>A worker has claimed it.</summary>
    Running,

    /// <summary>It has used up its attempts.</summary>
    Dead,
}
