namespace OrleansStore.Service.Routing.Policies;

/// <summary>Counts the requests of one router that need a leader, and decides when the leaders should come to its datacenter. Safe for concurrent use.</summary>
internal sealed class CallerCensus
{
    /// <summary>How long requests are counted before the other routers are told.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(15);

    // So many windows in a row: a burst does not move a keyspace, nor do two datacenters that take turns.
    private const int WindowsToMove = 4;

    // Fewer requests an hour say too little about where the callers are.
    private const long MinRate = 360;

    private readonly Lock _gate = new();
    private MonotonicTime? _since;
    private long _count;
    private int _windowsAhead;

    /// <summary>Counts a request.</summary>
    /// <returns>The requests per hour, where this one ends a window; else null.</returns>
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

    /// <summary>Takes in the rates of a window: whether this datacenter has had two thirds of the requests for long enough.</summary>
    public bool ShouldLead(long here, long everywhere)
    {
        lock (_gate)
        {
            _windowsAhead = here >= MinRate && 3 * here >= 2 * everywhere ? Math.Min(_windowsAhead + 1, WindowsToMove) : 0;
            return _windowsAhead == WindowsToMove;
        }
    }
}
