namespace OrleansStore.Service.Work;

/// <summary>The results of a worker, or of all tasks with one name, since the start of the process.</summary>
/// <param name="Name">The name.</param>
/// <param name="Running">The number of steps or tasks that are running now.</param>
/// <param name="Failures">The number of failed runs.</param>
/// <param name="ConsecutiveFailures">The failures since the last success. It is 0 for tasks, because they are independent of each other.</param>
/// <param name="LastSuccess">The end of the last run without an error.</param>
/// <param name="LastFailure">The end of the last failed run.</param>
/// <param name="LastError">The error of that run.</param>
internal sealed record WorkerStatus(
    string Name, int Running, long Failures, int ConsecutiveFailures, DateTimeOffset? LastSuccess, DateTimeOffset? LastFailure, string? LastError);
