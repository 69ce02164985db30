namespace OrleansStore.Verification.Nemesis;

/// <summary>The time since a run began. Thread-safe.</summary>
internal sealed class NemesisClock(TimeProvider time)
{
    private readonly long _origin = time.GetTimestamp();

    public TimeProvider Provider => time;

    public TimeSpan Now => time.GetElapsedTime(_origin);

    /// <summary>Waits until the given time since the start of the run. Returns immediately if that time has passed.</summary>
    public async Task WaitUntilAsync(TimeSpan moment, CancellationToken cancellationToken)
    {
        if (moment - Now is var wait && wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
