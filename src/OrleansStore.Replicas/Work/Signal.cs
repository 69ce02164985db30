namespace OrleansStore.Service.Work;

/// <summary>Wakes the tasks that wait for a change. Take <see cref="Next"/>, check the condition, and then wait. Safe for concurrent use.</summary>
/// <remarks>Unlike semaphores and <c>Task.WaitAsync</c>, it stays on the caller's scheduler, so a simulated run can repeat it.</remarks>
internal sealed class Signal(TimeProvider time)
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(1);

    private TaskCompletionSource? _next;

    /// <summary>Completes at the next <see cref="Set"/>.</summary>
    public Task Next
    {
        get
        {
            if (Volatile.Read(ref _next) is { } next)
            {
                return next.Task;
            }

            next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return (Interlocked.CompareExchange(ref _next, next, null) ?? next).Task;
        }
    }

    public void Set() => Interlocked.Exchange(ref _next, null)?.SetResult();

    /// <summary>Waits for a change or a timeout. It may return early, so the caller checks its condition again.</summary>
    /// <param name="next">The value of <see cref="Next"/> from before the check.</param>
    /// <param name="timeout">The longest wait, or null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait with an exception.</param>
    public async ValueTask WaitAsync(Task next, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (!next.IsCompleted)
        {
            using var timer = timeout is { } due ? time.CreateTimer(Wake, this, due > MinTimeout ? due : MinTimeout, Timeout.InfiniteTimeSpan) : null;
            using var registration = cancellationToken.UnsafeRegister(Wake, this);
            await next;
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Waits until a condition holds. Every change that can make it true must be followed by <see cref="Set"/>.</summary>
    public async ValueTask WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (var next = Next; !condition(); next = Next)
        {
            await WaitAsync(next, timeout: null, cancellationToken);
        }
    }

    /// <summary>As <see cref="WaitUntilAsync"/>, but returns false after a timeout.</summary>
    public async ValueTask<bool> TryWaitUntilAsync(Func<bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        for (var next = Next; !condition(); next = Next)
        {
            if (timeout - time.GetElapsedTime(started) is not { Ticks: > 0 } left)
            {
                return false;
            }

            await WaitAsync(next, left, cancellationToken);
        }

        return true;
    }

    private static void Wake(object? signal) => ((Signal)signal!).Set();
}
