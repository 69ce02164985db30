using OrleansStore.Datacenters;

namespace OrleansStore.Embedded.Tests.Harness;

/// <summary>Runs each task on another scheduler after a delay, as a busy machine does.</summary>
/// <param name="inner">The scheduler that runs the tasks.</param>
/// <param name="time">The clock.</param>
/// <param name="delay">The time that each task waits.</param>
internal sealed class DelayingScheduler(TaskScheduler inner, TimeProvider time, TimeSpan delay) : TaskScheduler
{
    /// <summary>Returns a change of the environment that delays the background work of a datacenter.</summary>
    public static Func<DatacenterEnvironment, DatacenterEnvironment> ForBackground(TimeSpan delay) =>
        environment => environment with { BackgroundScheduler = new DelayingScheduler(environment.TurnScheduler, environment.Time, delay) };

    protected override void QueueTask(Task task) =>
        _ = Task.Delay(delay, time).ContinueWith(_ => TryExecuteTask(task), CancellationToken.None, TaskContinuationOptions.None, inner);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;
}
