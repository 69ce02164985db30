namespace OrleansStore.Http.Replies;

/// <summary>Delays the refusals of a flooding flow. A caller that retries at once would otherwise use up the processors with refused requests.</summary>
internal static class FloodBrake
{
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2.5);

    /// <summary>Counts a throttled request, and delays it for no longer than it could have waited for its turn.</summary>
    public static Task ApplyAsync(Exchange exchange)
    {
        if (exchange.Facade.Store.Admission is not { } gate)
        {
            return Task.CompletedTask;
        }

        // The name of a keyspace that was not opened yet is only the caller's text.
        var isKnown = exchange.Target.Keyspace is null || exchange.Store != exchange.Facade.Store || gate.IsFlooding(exchange.Flow);
        if (isKnown && exchange.StoreRequest?.Refusal is null)
        {
            gate.CountRefusal(exchange.Flow, exchange.Principal);
        }

        exchange.Release();

        // The low digits of the clock spread the delays, so that callers which were refused together do not return together.
        var spread = 1 - (exchange.Facade.Time.GetElapsedTime(0).Microseconds / 2000.0);
        var delay = (spread * (exchange.Timeout / 2 < MaxDelay ? exchange.Timeout / 2 : MaxDelay)) - exchange.Elapsed;
        return delay > TimeSpan.Zero && !exchange.IsCoordination && gate.IsFlooding(exchange.Flow)
            ? Task.Delay(delay, exchange.Facade.Time, exchange.Http.RequestAborted)
            : Task.CompletedTask;
    }
}
