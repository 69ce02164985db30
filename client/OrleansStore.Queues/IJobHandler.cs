namespace OrleansStore.Queues;

/// <summary>Handles the jobs of a hosted worker. Each attempt gets a scope of its own.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public interface IJobHandler<T>
{
    /// <summary>Makes one attempt. Returning completes the job, and an exception lets it run again later.</summary>
    /// <param name="job">The job.</param>
    /// <param name="cancellationToken">Cancelled if the worker stops or loses its claim, and at the time limit.</param>
    Task HandleAsync(Job<T> job, CancellationToken cancellationToken);
}
