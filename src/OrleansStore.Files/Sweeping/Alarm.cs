namespace OrleansStore.Files.Sweeping;

/// <summary>Lets one loop sleep until a time has passed or another thread wakes it. A call of <see cref="Ring"/> before the sleep ends the next one.</summary>
internal sealed class Alarm(TimeProvider time)
{
    private TaskCompletionSource _rung = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Ring() => Volatile.Read(ref _rung).TrySetResult();

    /// <summary>Sleeps. The caller must check its conditions afterwards, because rings are not counted.</summary>
    public async ValueTask SleepAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        using (time.CreateTimer(_ => Ring(), null, TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(duration.TotalMilliseconds))), Timeout.InfiniteTimeSpan))
        using (cancellationToken.Register(Ring))
        {
            await _rung.Task;
        }

        Interlocked.Exchange(ref _rung, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        cancellationToken.ThrowIfCancellationRequested();
    }
}
