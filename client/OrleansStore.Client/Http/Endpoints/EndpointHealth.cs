namespace OrleansStore.Client.Http.Endpoints;

/// <summary>
/// A circuit breaker for one endpoint. After enough consecutive failures the endpoint is skipped for a cool-down (a "rest"). Then one request probes it, and
/// either ends the cool-down or doubles it.
/// </summary>
/// <remarks>Times are readings of one monotonic clock since any origin, passed in. Safe for concurrent use.</remarks>
/// <param name="failuresBeforeRest">The number of consecutive failures that start a cool-down.</param>
/// <param name="firstRest">The first cool-down.</param>
/// <param name="maxRest">The longest cool-down.</param>
internal sealed class EndpointHealth(int failuresBeforeRest, TimeSpan firstRest, TimeSpan maxRest)
{
    private readonly Lock _lock = new();

    // Written under the lock. The fast path reads it without the lock, to check whether any failure is recorded.
    private volatile bool _isClean = true;
    private int _failures;
    private bool _isProbed;
    private TimeSpan _rest;
    private TimeSpan _restUntil;

    /// <summary>Returns when the endpoint can be used: <paramref name="now"/>, or later during a cool-down or a probe.</summary>
    public TimeSpan ReadyAt(TimeSpan now)
    {
        if (_isClean)
        {
            return now;
        }

        lock (_lock)
        {
            return _rest == TimeSpan.Zero ? now : _isProbed ? Later(now, _restUntil) + _rest : Later(now, _restUntil);
        }
    }

    /// <summary>Records that a request is sent to the endpoint.</summary>
    /// <returns>Whether the request is the probe that ends or extends the cool-down. A probe must be reported, or passed to <see cref="Abandon"/>.</returns>
    public bool Enter(TimeSpan now)
    {
        if (_isClean)
        {
            return false;
        }

        lock (_lock)
        {
            if (_rest == TimeSpan.Zero || _isProbed || now < _restUntil)
            {
                return false;
            }

            _isProbed = true;
            return true;
        }
    }

    /// <summary>Records a successful request. This ends the cool-down, even if the request was not a probe.</summary>
    /// <returns>Whether the endpoint was in a cool-down.</returns>
    public bool Succeed()
    {
        if (_isClean)
        {
            return false;
        }

        lock (_lock)
        {
            var rested = _rest > TimeSpan.Zero;
            _failures = 0;
            _isProbed = false;
            _rest = TimeSpan.Zero;
            _isClean = true;
            return rested;
        }
    }

    /// <summary>A request failed.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isProbe">The result of <see cref="Enter"/> for this request.</param>
    /// <param name="isConclusive">Whether this failure alone starts a cool-down.</param>
    /// <param name="jitter">A number in [0, 1) that spreads the probes of many clients over the second half of the cool-down.</param>
    /// <returns>The length of the new cool-down; null if none was started.</returns>
    public TimeSpan? Fail(TimeSpan now, bool isProbe, bool isConclusive, double jitter)
    {
        lock (_lock)
        {
            if (_rest > TimeSpan.Zero && !isProbe)
            {
                // A late answer, or one to a request that was sent here because no other endpoint was left, is no new information.
                return null;
            }

            _isClean = false;
            _failures = isConclusive ? failuresBeforeRest : Math.Min(_failures + 1, failuresBeforeRest);
            if (_failures < failuresBeforeRest)
            {
                return null;
            }

            _isProbed = false;
            _rest = _rest == TimeSpan.Zero ? firstRest : TimeSpan.FromTicks(Math.Min(_rest.Ticks * 2, maxRest.Ticks));
            var length = _rest * (0.5 + (jitter / 2));
            _restUntil = now + length;
            return length;
        }
    }

    /// <summary>Records that a probe was inconclusive, so that the next request can be the probe.</summary>
    public void Abandon(bool isProbe)
    {
        if (isProbe)
        {
            lock (_lock)
            {
                _isProbed = false;
            }
        }
    }

    private static TimeSpan Later(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
