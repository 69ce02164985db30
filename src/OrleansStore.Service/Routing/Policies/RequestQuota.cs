namespace OrleansStore.Service.Routing.Policies;

/// <summary>The requests that a keyspace may make through one router: a rate, with a burst of one second's worth. Safe for concurrent use.</summary>
internal sealed class RequestQuota
{
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    // The time at which the requests admitted so far are within the rate.
    private MonotonicTime _paidAt;

    public bool TryTake(MonotonicTime now, int perSecond)
    {
        lock (_gate)
        {
            var next = (_paidAt > now ? _paidAt : now) + TimeSpan.FromTicks(Burst.Ticks / perSecond);
            if (next - now > Burst)
            {
                return false;
            }

            _paidAt = next;
            return true;
        }
    }
}
