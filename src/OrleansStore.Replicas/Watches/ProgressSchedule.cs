namespace OrleansStore.Service.Watches;

/// <summary>Decides when a watch of one bucket owes the progress events of its <see cref="WatchProgress"/>. Only the watch's reader calls it.</summary>
internal sealed class ProgressSchedule : IDisposable
{
    private readonly WatchProgress _progress;
    private readonly Watch _watch;
    private readonly ITimer? _timer;
    private Revision? _requested;
    private bool _hasElapsed;
    private bool _hasDelivered;

    public ProgressSchedule(WatchProgress progress, Watch watch, TimeProvider time)
    {
        (_progress, _watch) = (progress, watch);
        progress.OnRequest(watch.WakeForProgress);
        _timer = progress.Interval is { } interval ? time.CreateTimer(_ => Elapse(), null, interval, interval) : null;
    }

    /// <summary>Returns whether a request can be answered once the changes that the feed has now are delivered, and clears the request if so.</summary>
    public bool TakeRequest()
    {
        if (_progress.TakeRequest() is { } revision && !(_requested > revision))
        {
            _requested = revision;
        }

        // The keys may be in another bucket after a split. Passing it wakes the reader again.
        var cursor = _watch.Cursors[0];
        var isDue = _requested is { } wanted && cursor.Feed.HasReached(wanted, _watch) && !(cursor.Feed.FindSplit(cursor.Splits)?.Revision < wanted);
        _requested = isDue ? null : _requested;
        return isDue;
    }

    /// <summary>Notes that a change was delivered, which makes the timer's next event unnecessary.</summary>
    public void NoteDelivery() => _hasDelivered = true;

    /// <summary>Returns whether an interval has passed without a change, and begins the next one.</summary>
    public bool TakeIdleInterval()
    {
        if (!Interlocked.Exchange(ref _hasElapsed, false))
        {
            return false;
        }

        var wasIdle = !_hasDelivered;
        _hasDelivered = false;
        return wasIdle;
    }

    public void Dispose()
    {
        _timer?.Dispose();
        _progress.OnRequest(null);
    }

    private void Elapse()
    {
        Volatile.Write(ref _hasElapsed, true);
        _watch.WakeForProgress();
    }
}
