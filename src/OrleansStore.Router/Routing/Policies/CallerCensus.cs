namespace OrleansStore.Service.Routing.Policies;

/// <summary>
/// Counts the requests of one router that need a leader, and decides when the leaders should come to its datacenter. Safe for concurrent use.
/// </summary>
internal sealed class CallerCensus
{
    /// <summary>How long requests are counted before the rate is published to the other routers.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(15);

    // This many consecutive windows are required, so that neither a burst nor two alternating datacenters move a keyspace.
    private const int WindowsToMove = 4;

    // Fewer requests an hour say too little about where the callers are.
    private const long MinRate = 360;

    private readonly Lock _gate = new();
    private MonotonicTime? _since;
    private long _count;
    private int _windowsAhead;

    /// <summary>Counts a request.</summary>
    /// <returns>The requests per hour if this request ends a window; otherwise null.</returns>
    public long? Count(MonotonicTime now)
    {
        lock (_gate)
        {
            _count++;
            var passed = now - (_since ??= now);
            if (passed < Window)
            {
                return null;
            }

            var rate = (long)(_count / passed.TotalHours);
            (_since, _count) = (now, 0);
            return rate;
        }
    }

    /// <summary>Records the rates of a window, and returns whether this datacenter has had two thirds of the requests for long enough.</summary>
    public bool ShouldLead(long here, long everywhere)
    {
        lock (_gate)
        {
            _windowsAhead = here >= MinRate && 3 * here >= 2 * everywhere ? Math.Min(_windowsAhead + 1, WindowsToMove) : 0;
            return _windowsAhead == WindowsToMove;
        }
    }
}
