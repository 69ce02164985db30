namespace OrleansStore.Silo.Limits;

/// <summary>Monitors the free file descriptors. If few are left, it closes idle connections. If none is free for a long time, it ends the process.</summary>
/// <remarks>
/// Descriptors can run out at any time, for example when the log opens segments while leaked connections stay open. No connection is accepted without a free
/// descriptor, so the process cannot rely on new connections to evict old ones.
/// </remarks>
internal sealed class DescriptorWatch : IDisposable
{
    /// <summary>The interval between checks.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long the process may run without a free descriptor. After this time, the shortage is treated as permanent.</summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    private readonly int _limit;
    private readonly int _highest;
    private readonly Func<long?> _findFree;
    private readonly Action _freeDescriptors;
    private readonly TimeProvider _time;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly ITimer? _timer;
    private long? _noneSince;

    /// <summary>Starts monitoring.</summary>
    /// <param name="limit">The descriptor limit of the process. <see cref="int.MaxValue"/> means no limit and disables the checks.</param>
    /// <param name="highestOfCallers">The highest descriptor that a client connection may have. Higher ones are reserved for the store.</param>
    /// <param name="findFree">Returns the lowest descriptor that is free, or null.</param>
    /// <param name="freeDescriptors">Closes some idle connections.</param>
    /// <param name="time">Schedules the checks.</param>
    public DescriptorWatch(int limit, int highestOfCallers, Func<long?> findFree, Action freeDescriptors, TimeProvider time)
    {
        (_limit, _findFree, _freeDescriptors, _time) = (limit, findFree, freeDescriptors, time);

        // At this descriptor, the store has used half of its reserve.
        _highest = highestOfCallers + ((limit - highestOfCallers) / 2);
        _timer = limit == int.MaxValue ? null : time.CreateTimer(_ => Check(), null, Interval, Interval);
    }

    /// <summary>Fails if the process cannot continue. Never completes otherwise.</summary>
    public Task Completion => _completion.Task;

    public void Dispose() => _timer?.Dispose();

    private void Check()
    {
        lock (_gate)
        {
            var free = _findFree();
            if (free is null || free > _highest)
            {
                _freeDescriptors();
            }

            _noneSince = free is null ? _noneSince ?? _time.GetTimestamp() : null;
            if (_noneSince is { } since && _time.GetElapsedTime(since) >= MaxWait)
            {
                _completion.TrySetException(new IOException(
                    $"All {_limit} file descriptors have been in use for {MaxWait.TotalSeconds:0} s, so no file or connection could be opened. " +
                    $"Raise the limit of open files (ulimit -n), and look for clients that leak connections."));
            }
        }
    }
}
