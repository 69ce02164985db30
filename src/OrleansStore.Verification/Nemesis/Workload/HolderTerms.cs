namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Timing and helpers shared by the lock and lease workloads.</summary>
internal static class HolderTerms
{
    /// <summary>The time to live. It is short, so that many locks and leases expire during a run.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(3);

    /// <summary>How long a holder relies on a response, measured from the request. It is less than the time to live to allow for clock drift.</summary>
    public static readonly TimeSpan Belief = TimeToLive * 0.95;

    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns a random pause between two steps of a holder. It is usually a fraction of the time to live, but sometimes exceeds it.</summary>
    public static TimeSpan DrawPause(SplitMix64 random) => random.Next(8) == 0 ? TimeToLive * 1.5 : TimeToLive * (0.05 + (random.Next(25) / 100.0));

    /// <summary>Repeats an action until it is cancelled.</summary>
    public static async Task RepeatAsync(Func<CancellationToken, Task> work, NemesisClock clock, CancellationToken stop)
    {
        try
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await work(stop).ConfigureAwait(false);
                }
                catch (StoreException)
                {
                    // Requests fail during a fault. The lock or lease then expires, like that of a dead process. Recovery is checked at the end of the run.
                    await Task.Delay(RefusalPause, clock.Provider, stop).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Normal shutdown.
        }
    }
}
