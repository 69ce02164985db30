using OrleansStore.Service.Admission;

namespace OrleansStore.Http.Budgets;

/// <summary>The memory for request bodies, in bytes. Safe for concurrent use.</summary>
/// <remarks>
/// <para>Memory is reserved as bytes arrive. If none is left, the slowest incomplete body is evicted in favor of a faster one, so slow clients cannot block
/// others. A complete body is never evicted, because it is on its way to the store.</para>
/// <para>Among bodies of similar speed, the one with the fewest bytes is evicted first, so that the others can finish.</para>
/// </remarks>
/// <param name="capacity">The bound, in bytes.</param>
/// <param name="time">Measures the speed of bodies.</param>
internal sealed class BodyBudget(long capacity, TimeProvider time)
{
    /// <summary>A body is given this time before it counts as slow.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<BodyLease> _arriving = [];
    private long _used;
    private long _evicted;

    /// <summary>The memory for flows that find the budget used up.</summary>
    public Overflow Overflow { get; } = new(capacity);

    /// <summary>The bytes held now.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>The number of bodies that were evicted in favor of faster ones.</summary>
    public long Evicted => Volatile.Read(ref _evicted);

    /// <summary>The number of bodies whose next bytes are awaited.</summary>
    public int Arriving
    {
        get
        {
            lock (_lock)
            {
                return _arriving.Count;
            }
        }
    }

    /// <summary>Reserves bytes from the budget.</summary>
    /// <param name="taker">The body that needs them.</param>
    /// <param name="bytes">The number of bytes.</param>
    /// <returns>False if the bytes exceed the budget and evicting slower bodies would not free enough. Nothing is reserved then.</returns>
    public bool TryTake(BodyLease taker, long bytes)
    {
        while (Interlocked.Add(ref _used, bytes) > capacity)
        {
            var missing = Interlocked.Add(ref _used, -bytes) + bytes - capacity;
            var slower = FindSlower(taker, missing);
            if (slower.Count == 0 && missing > 0)
            {
                return false;
            }

            slower.ForEach(static body => body.Evict());
        }

        return true;
    }

    /// <summary>Gives bytes back.</summary>
    public void Return(long bytes) => Interlocked.Add(ref _used, -bytes);

    /// <summary>Registers a body that is still arriving, until <see cref="Leave"/> is called.</summary>
    public void Await(BodyLease body)
    {
        lock (_lock)
        {
            _arriving.Add(body);
        }
    }

    /// <summary>Unregisters a body that is no longer arriving.</summary>
    public void Leave(BodyLease body)
    {
        lock (_lock)
        {
            _arriving.Remove(body);
        }
    }

    /// <summary>Finds the slowest bodies that together free enough bytes. Returns none if all bodies slower than the taker would not free enough.</summary>
    private List<BodyLease> FindSlower(BodyLease taker, long missing)
    {
        var now = time.GetTimestamp();
        List<BodyLease> found = [];
        lock (_lock)
        {
            var pace = _arriving.Contains(taker) ? StandingOf(taker, now) : Fast;
            foreach (var (body, _) in _arriving.Where(body => body != taker && body.Taken > 0)
                .Select(body => (Body: body, Standing: StandingOf(body, now)))
                .Where(each => each.Standing.CompareTo(pace) < 0)
                .OrderBy(static each => each.Standing))
            {
                if (missing <= 0)
                {
                    break;
                }

                found.Add(body);
                missing -= body.Taken;
            }

            if (missing > 0)
            {
                // Evicting them would not free enough.
                return [];
            }

            // Remove them here, so that each body is evicted only once.
            _arriving.ExceptWith(found);
            _evicted += found.Count;
        }

        return found;
    }

    private static (int Pace, long Bytes) Fast => (int.MaxValue, 0);

    // Speeds are compared in powers of two, so that a difference of one packet does not make a body slower.
    private (int Pace, long Bytes) StandingOf(BodyLease body, long now)
    {
        var elapsed = time.GetElapsedTime(body.AwaitedSince, now);
        return elapsed < Grace ? Fast : ((int)long.Log2(1 + (long)(body.BytesRead / elapsed.TotalSeconds)), body.BytesRead);
    }
}
