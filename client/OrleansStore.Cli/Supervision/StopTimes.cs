namespace OrleansStore.Cli.Supervision;

/// <summary>The time that a command has between SIGTERM and SIGKILL.</summary>
/// <param name="Grace">The time while the lock is held.</param>
/// <param name="ExpiryGrace">The time if the lock cannot be renewed. SIGTERM is sent this long before the deadline.</param>
internal readonly record struct StopTimes(TimeSpan Grace, TimeSpan ExpiryGrace)
{
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(30);

    /// <summary>Fits the grace time into the time to live.</summary>
    /// <remarks>A renewal is due after a third of the time to live. The earlier SIGTERM is sent, the less time that renewal has to succeed.</remarks>
    /// <param name="timeToLive">The lock's time to live.</param>
    /// <param name="grace">The user's choice, or null for the default.</param>
    public static StopTimes For(TimeSpan timeToLive, TimeSpan? grace)
    {
        var (wanted, limit) = grace is { } given ? (given, timeToLive / 2) : (DefaultGrace, timeToLive / 4);
        return new StopTimes(wanted, wanted < limit ? wanted : limit);
    }
}
