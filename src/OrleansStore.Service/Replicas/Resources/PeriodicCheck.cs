namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Paces a background check that ticks start: only one run is active at a time, and a pause follows each run.</summary>
internal sealed class PeriodicCheck(SiloClock clock, BackgroundWork work, SiloStorage storage)
{
    private volatile bool _isRunning;
    private MonotonicTime _pausedUntil;

    /// <summary>Whether a run may start. None does while the silo is stopping, or after its storage has failed.</summary>
    /// <param name="extraPause">Lengthens the pause after the last run.</param>
    public bool IsDue(TimeSpan extraPause = default) => !_isRunning && !work.IsStopping && storage.Failure is null && clock.Now >= _pausedUntil + extraPause;

    /// <summary>Starts a run, which must call <see cref="Finish"/> however it ends.</summary>
    public void Start(Func<Task> run)
    {
        _isRunning = true;
        work.Run(run);
    }

    public void Finish(TimeSpan pause)
    {
        _pausedUntil = clock.Now + pause;
        _isRunning = false;
    }
}
