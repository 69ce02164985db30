namespace OrleansStore.Datacenters.Links;

/// <summary>A rate limiter that allows <paramref name="bytesPerSecond"/>, and a burst of up to <paramref name="burstBytes"/> after an idle period.</summary>
/// <param name="bytesPerSecond">Positive.</param>
/// <param name="burstBytes">The capacity of the bucket. Must be positive.</param>
/// <param name="now">The start time. The bucket starts full.</param>
internal sealed class TokenBucket(long bytesPerSecond, int burstBytes, MonotonicTime now)
{
    // A floating-point count, because at low rates every short interval would otherwise round down to zero bytes.
    private double _tokens = burstBytes;
    private MonotonicTime _refilledAt = now;

    /// <summary>Takes up to <paramref name="wantedBytes"/>.</summary>
    /// <returns>The number of bytes that may be sent now. If it is 0, wait for the time that <see cref="WaitFor"/> returns.</returns>
    public int Take(int wantedBytes, MonotonicTime now)
    {
        Refill(now);
        var granted = (int)Math.Min(wantedBytes, _tokens);
        if (granted < Quantum(wantedBytes))
        {
            return 0;
        }

        _tokens -= granted;
        return granted;
    }

    /// <summary>Returns the time until <see cref="Take"/> grants part of <paramref name="wantedBytes"/>, which is at least one millisecond.</summary>
    public TimeSpan WaitFor(int wantedBytes, MonotonicTime now)
    {
        Refill(now);
        var seconds = Math.Max(0, Quantum(wantedBytes) - _tokens) / bytesPerSecond;
        return TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(seconds * 1000)));
    }

    // A smaller grant is not worth a system call, unless it is the whole request.
    private int Quantum(int wantedBytes) => Math.Min(wantedBytes, Math.Min(burstBytes, 16 << 10));

    private void Refill(MonotonicTime now)
    {
        if (now > _refilledAt)
        {
            _tokens = Math.Min(burstBytes, _tokens + ((now - _refilledAt).TotalSeconds * bytesPerSecond));
            _refilledAt = now;
        }
    }
}
