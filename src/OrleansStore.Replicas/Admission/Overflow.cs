namespace OrleansStore.Service.Admission;

/// <summary>A reserve beyond a shared limit, so that the flow which has exhausted the limit cannot shut out the others. Safe for concurrent use.</summary>
/// <remarks>
/// It has a quarter of the limit. A keyspace may take half of it, and a user a quarter. The coordination of a keyspace counts apart from its other requests.
/// It is consulted only when the limit is reached, so it costs nothing otherwise.
/// </remarks>
internal sealed class Overflow(long limit)
{
    private readonly Lock _gate = new();

    // The total of a keyspace has no user.
    private readonly Dictionary<(string Keyspace, bool IsCoordination, ulong? User), long> _held = [];
    private long _used;

    /// <summary>Takes an amount until the result is disposed of. Returns null if the flow may not have it.</summary>
    public IDisposable? TryTake(FlowId flow, bool isCoordination, long amount)
    {
        lock (_gate)
        {
            if (_used + amount > limit / 4 || _held.GetValueOrDefault((flow.Keyspace, isCoordination, null)) + amount > limit / 8
                || _held.GetValueOrDefault((flow.Keyspace, isCoordination, flow.User)) + amount > limit / 16)
            {
                return null;
            }

            Add(flow, isCoordination, amount);
            return new Share(this, flow, isCoordination, amount);
        }
    }

    private void Add(FlowId flow, bool isCoordination, long amount)
    {
        lock (_gate)
        {
            _used += amount;
            foreach (var user in (ReadOnlySpan<ulong?>)[null, flow.User])
            {
                var key = (flow.Keyspace, isCoordination, user);
                if ((_held[key] = _held.GetValueOrDefault(key) + amount) == 0)
                {
                    _held.Remove(key);
                }
            }
        }
    }

    private sealed class Share(Overflow owner, FlowId flow, bool isCoordination, long amount) : IDisposable
    {
        private long _amount = amount;

        public void Dispose() => owner.Add(flow, isCoordination, -Interlocked.Exchange(ref _amount, 0));
    }
}
