namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Decides how long a peer must stay healthy before leadership returns to it. Does no IO.</summary>
/// <remarks>The observer keeps this record, because a silo forgets its own crashes and does not notice its own pauses.</remarks>
internal sealed class Probation(TimeSpan longest)
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(8);

    // A first failure is often a planned restart. The wait of an election timeout, which every new leader makes, is enough then.
    private TimeSpan _next;
    private TimeSpan _length;
    private MonotonicTime? _healthySince;

    // A link is down when a process starts, which says nothing about the peer.
    private bool _isExcused = true;

    /// <summary>Returns whether the peer is healthy, but has not been so for long enough.</summary>
    /// <param name="now">The time.</param>
    /// <param name="isHealthy">Whether the peer is reachable and keeps up.</param>
    /// <param name="isExcused">Whether the current failure must not count against the peer.</param>
    public bool Observe(MonotonicTime now, bool isHealthy, bool isExcused)
    {
        if (!isHealthy)
        {
            _next = now - _healthySince > 2 * longest ? TimeSpan.Zero : _next;
            _length = now - _healthySince >= _length ? TimeSpan.Zero : _length;
            (_healthySince, _isExcused) = (null, _isExcused || isExcused);
            return false;
        }

        if (_healthySince is null && !_isExcused)
        {
            _length = _next < longest ? _next : longest;
            _next = _length == TimeSpan.Zero ? Shortest : 2 * _length;
        }

        (_healthySince, _isExcused) = (_healthySince ?? now, false);
        return now - _healthySince < _length;
    }
}
