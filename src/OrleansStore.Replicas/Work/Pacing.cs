namespace OrleansStore.Service.Work;

/// <summary>Says when a worker runs its first step, and when it repeats a failed one.</summary>
/// <param name="FirstDelay">The pause before the first step, or <see cref="Worker.UntilWoken"/>.</param>
/// <param name="DelayAfter">Returns the pause after one or more failures in a row.</param>
internal sealed record Pacing(TimeSpan FirstDelay, Func<int, TimeSpan> DelayAfter)
{
    /// <summary>Creates a pacing with a fixed pause after a failure, or with one that doubles up to <paramref name="maxRetryDelay"/>.</summary>
    public Pacing(TimeSpan firstDelay, TimeSpan retryDelay, TimeSpan? maxRetryDelay = null)
        : this(firstDelay, failures => TimeSpan.FromTicks((long)Math.Min(Math.ScaleB(retryDelay.Ticks, failures - 1), (maxRetryDelay ?? retryDelay).Ticks)))
    {
    }

    /// <summary>Whether a step may block its thread for long.</summary>
    public bool IsBlocking { get; init; }

    /// <summary>Whether only <see cref="Worker.Wake"/> starts steps. The end of a pause then only sets <see cref="Worker.IsRested"/>.</summary>
    public bool IsOnDemand { get; private init; }

    /// <summary>Returns the pacing of a worker that the ticks of the silo start, so that it needs no timer.</summary>
    public static Pacing OnDemand(TimeSpan retryDelay) => new(TimeSpan.Zero, retryDelay) { IsOnDemand = true };
}
