namespace OrleansStore.Cli.Tests.Verify;

/// <summary>The system clock, except that the workload of <c>ostore verify</c> ends when the store has seen enough, however fast the machine is.</summary>
internal sealed class WorkloadClock(LyingStore store) : TimeProvider
{
    /// <summary>The value for <c>--duration</c>. No other wait of a run is nearly as long.</summary>
    public const string Duration = "4m";

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        // A readiness probe has one second, and a short --recovery leaves no time for another. Only a stalled machine makes an honest store miss that.
        if (state is CancellationTokenSource && dueTime == TimeSpan.FromSeconds(1) && store.Told == 0)
        {
            dueTime = TimeSpan.FromSeconds(30);
        }

        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime > TimeSpan.FromMinutes(3))
        {
            store.Exercised += () => timer.Change(TimeSpan.Zero, period);
        }

        return timer;
    }
}
