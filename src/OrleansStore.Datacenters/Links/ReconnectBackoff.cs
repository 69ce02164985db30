namespace OrleansStore.Datacenters.Links;

/// <summary>Exponential backoff between connection attempts, with an upper limit and with jitter so that datacenters do not dial in lockstep.</summary>
internal sealed class ReconnectBackoff
{
    private const int JitterSteps = 1 << 16;

    private readonly TimeSpan _min;
    private readonly TimeSpan _max;
    private readonly IRandomSource _random;
    private TimeSpan _next;

    public ReconnectBackoff(TimeSpan min, TimeSpan max, IRandomSource random)
    {
        _min = _next = min;
        _max = max;
        _random = random;
    }

    /// <summary>Returns the next delay, chosen at random from the upper half of the current limit.</summary>
    public TimeSpan Next()
    {
        var bound = _next;
        _next = bound > _max / 2 ? _max : bound * 2;
        return (bound / 2) + (bound / 2 * _random.Next(JitterSteps) / JitterSteps);
    }

    /// <summary>Returns to the shortest delay. Called after a link has been up.</summary>
    public void Reset() => _next = _min;
}
