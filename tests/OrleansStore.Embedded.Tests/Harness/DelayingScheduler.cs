namespace OrleansStore.Embedded.Tests.Harness;

/// <summary>Runs each task on another scheduler after a delay, as a busy machine does.</summary>
/// <param name="inner">The scheduler that runs the tasks.</param>
/// <param name="time">The clock.</param>
/// <param name="delay">The time that each task waits.</param>
internal sealed class DelayingScheduler(TaskScheduler inner, TimeProvider time, TimeSpan delay) : TaskScheduler
{
    protected override void QueueTask(Task task) =>
        _ = Task.Delay(delay, time).ContinueWith(_ => TryExecuteTask(task), CancellationToken.None, TaskContinuationOptions.None, inner);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;
}
