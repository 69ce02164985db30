using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>Limits the rate at which this process sends snapshots to all datacenters together. Safe for concurrent use.</summary>
/// <param name="bytesPerSecond">The limit; null for none.</param>
/// <param name="clock">The clock.</param>
internal sealed class CopyRateLimit(long? bytesPerSecond, SiloClock clock)
{
    private readonly Lock _gate = new();

    // The time at which the chunks reserved so far are within the limit.
    private MonotonicTime _reservedUntil;

    /// <summary>Returns how long a chunk must wait. It waits before it is sent, because in the link's queue it would delay large client requests.</summary>
    public TimeSpan Reserve(int bytes)
    {
        if (bytesPerSecond is not { } rate)
        {
            return TimeSpan.Zero;
        }

        lock (_gate)
        {
            var now = clock.Now;
            var start = _reservedUntil > now ? _reservedUntil : now;
            _reservedUntil = start + TimeSpan.FromSeconds((double)bytes / rate);
            return start - now;
        }
    }
}
