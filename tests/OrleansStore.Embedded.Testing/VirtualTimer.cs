namespace OrleansStore.Embedded.Testing;

internal sealed class VirtualTimer(VirtualProcess process, TimerCallback callback, object? state) : ITimer
{
    // Each change makes the calls obsolete that are still in the world's queue.
    private int _version;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        var version = ++_version;
        if (dueTime != Timeout.InfiniteTimeSpan)
        {
            process.After(dueTime, () => Fire(version, period));
        }

        return true;
    }

    public void Dispose() => _version++;

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private void Fire(int version, TimeSpan period)
    {
        if (version == _version)
        {
            Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
            callback(state);
        }
    }
}
