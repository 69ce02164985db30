using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>Tracks when one bucket must be woken, and how long it has been asleep in memory. Used only in the bucket's turns.</summary>
/// <remarks>A hibernating replica stays in memory for a while, because reloading it would delay the next request.</remarks>
internal sealed class SleepTimer(BucketId bucket, DueTimes dueTimes, SiloClock clock)
{
    // The due time at the end of the last turn; null for never.
    private WallTime? _dueTime;

    // Since when the replica has been hibernating with no work left; null if it is awake or not loaded.
    private MonotonicTime? _asleepSince;

    public void SetDueTime(WallTime? at)
    {
        if (_dueTime != at)
        {
            _dueTime = at;
            RegisterDueTime();
        }
    }

    /// <summary>Registers the due time again. The silo removes it when it wakes the bucket.</summary>
    public void RegisterDueTime() => dueTimes.Set(bucket, _dueTime);

    /// <summary>Notes that the replica sleeps, and returns how much of the given delay is left.</summary>
    public TimeSpan TimeUntilUnload(TimeSpan delay)
    {
        var now = clock.Now;
        if (_asleepSince is null)
        {
            _asleepSince = now;

            // Due work may have woken the bucket and remain undone, because it was not yet due by the leader's clock.
            RegisterDueTime();
        }

        return _asleepSince.Value + delay - now;
    }

    /// <summary>Restarts the delay if the replica sleeps.</summary>
    public void Postpone() => _asleepSince = _asleepSince is null ? null : clock.Now;

    /// <summary>Notes that the replica is awake or unloaded.</summary>
    public void Cancel() => _asleepSince = null;
}
