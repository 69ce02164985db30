namespace OrleansStore.Service.Routing.Sessions;

/// <summary>Limits the rate of new sessions with one bucket, which remembers each until its idle timeout. Safe for concurrent use.</summary>
/// <remarks>A token bucket of size <see cref="RouterOptions.MaxSessionsPerBucket"/> that gains one per <see cref="RouterOptions.SessionInterval"/>.</remarks>
internal sealed class SessionAllowance(RouterOptions options)
{
    private readonly Lock _lock = new();
    private MonotonicTime _usedUntil = MonotonicTime.Zero;

    public bool TryTake(MonotonicTime now)
    {
        lock (_lock)
        {
            var from = _usedUntil > now ? _usedUntil : now;
            if (from - now > options.SessionInterval * (options.MaxSessionsPerBucket - 1))
            {
                return false;
            }

            _usedUntil = from + options.SessionInterval;
            return true;
        }
    }
}
