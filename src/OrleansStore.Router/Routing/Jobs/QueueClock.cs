using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The store's time, by which the queues of a keyspace run. Safe for concurrent use.</summary>
/// <remarks>
/// It is the local clock if the peers confirm that, as they must for a leader. Otherwise it is the time of a bucket's leader, which is continued by the
/// monotonic clock for a few seconds. That reading is late by two round trips at most, and never early.
/// </remarks>
/// <param name="environment">The local clocks.</param>
/// <param name="routes">The keyspace.</param>
/// <param name="readLeaderTimeAsync">Returns the time of the bucket with a key.</param>
internal sealed class QueueClock(RouterEnvironment environment, KeyspaceRoutes routes, Func<StoreKey, ValueTask<WallTime>> readLeaderTimeAsync)
{
    private static readonly TimeSpan ReadingLifetime = TimeSpan.FromSeconds(10);
    private static readonly StoreKey Key = new(NamespaceId.System, QueueRegistry.Prefix);

    private readonly Lock _lock = new();
    private Task<Reading?>? _reading;

    /// <exception cref="StoreException">The local clock is not confirmed, and no leader has answered in time.</exception>
    public async ValueTask<WallTime> ReadAsync(TimeSpan timeout)
    {
        // A link is up only once the clock of its peer has been measured.
        if (environment.ReachesMajority(routes.Map, routes.BucketOf(Key)) && !environment.Client.IsClockOff)
        {
            return environment.Wall;
        }

        var pending = BeginReading();
        if (!pending.IsCompleted)
        {
            await Task.WhenAny(pending, Task.Delay(timeout, environment.Time));
        }

        return pending.IsCompleted && await pending is { } reading
            ? reading.Time + (environment.Now - reading.At)
            : throw RecordFailures.Of(ReadStatus.Unavailable);
    }

    private Task<Reading?> BeginReading()
    {
        lock (_lock)
        {
            var isUsable = _reading is { IsCompleted: false }
                || (_reading is { IsCompletedSuccessfully: true, Result: { } last } && environment.Now - last.At < ReadingLifetime);
            return isUsable ? _reading! : _reading = MeasureAsync();
        }
    }

    private async Task<Reading?> MeasureAsync()
    {
        try
        {
            return new Reading(await readLeaderTimeAsync(Key), environment.Now);
        }
        catch (StoreException error) when (error.IsTransient)
        {
            // Each waiting request reports the outage, and the next one tries again.
            return null;
        }
    }

    private sealed record Reading(WallTime Time, MonotonicTime At);
}
