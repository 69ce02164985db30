namespace OrleansStore.Client;

/// <summary>Chooses the attempt timeout of keep-alives, so that one frozen address cannot use up the time to live of a short lock or lease.</summary>
internal static class KeepAliveAttempts
{
    // A keep-alive is due after a third of the time to live. Four attempts fit into the rest.
    private const int AttemptsPerLife = 6;

    // A shorter attempt could not reach a distant leader.
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns how long one attempt may take.</summary>
    /// <param name="timeout">The timeout of the whole call, which callers set to the time to live; null if the caller has set none.</param>
    /// <param name="configured">The attempt timeout of other calls. The result is never longer.</param>
    public static TimeSpan TimeoutFor(TimeSpan? timeout, TimeSpan configured) => timeout is { } whole
        ? TimeSpan.FromTicks(Math.Min(configured.Ticks, Math.Max(Shortest.Ticks, whole.Ticks / AttemptsPerLife)))
        : configured;
}
