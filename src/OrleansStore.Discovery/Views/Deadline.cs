using OrleansStore.Service;

namespace OrleansStore.Discovery.Views;

/// <summary>The time that the steps of one call share.</summary>
internal sealed class Deadline(TimeSpan timeout, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();

    public bool HasPassed => time.GetElapsedTime(_started) >= timeout;

    /// <summary>The time that is left; at least a millisecond.</summary>
    public TimeSpan Remaining => TimeSpan.FromTicks(Math.Max((timeout - time.GetElapsedTime(_started)).Ticks, TimeSpan.TicksPerMillisecond));

    /// <summary>The context of the registry's next step.</summary>
    public RequestContext Context => RegistryStore.OwnContext(Remaining);

    /// <summary>Waits for a task. Returns false if the deadline passes first.</summary>
    public async Task<bool> TryWaitAsync(Task task, CancellationToken cancellationToken)
    {
        await task.WaitAsync(Remaining, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        // The caller must not continue inside the code that has completed the task.
        await Task.Yield();
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }
}
