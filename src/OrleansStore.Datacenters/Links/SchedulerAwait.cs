namespace OrleansStore.Datacenters.Links;

/// <summary>Keeps awaits of pipes on the scheduler of the awaiting code.</summary>
internal static class SchedulerAwait
{
    /// <summary>
    /// Await this instead of a value task from a pipe. A pipe resumes the caller on the pipe's own scheduler, whereas a task resumes it on the current one.
    /// This allocates one task if the pipe has no data ready, so once per batch and never per payload.
    /// </summary>
    public static ValueTask<T> Stay<T>(this ValueTask<T> task) => task.IsCompleted ? task : new ValueTask<T>(task.AsTask());
}
