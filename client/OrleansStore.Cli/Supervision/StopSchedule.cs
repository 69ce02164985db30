namespace OrleansStore.Cli.Supervision;

/// <summary>Decides when a command gets SIGTERM and SIGKILL. It does no IO, and all times are readings of one monotonic clock.</summary>
/// <param name="times">The times between the two signals.</param>
/// <param name="deadline">The time by which no process may be left unless the lock is renewed.</param>
internal sealed class StopSchedule(StopTimes times, TimeSpan deadline)
{
    /// <summary>The grace time after the store has reported the lock as lost. It is short because the next holder may already run.</summary>
    public static readonly TimeSpan LostGrace = TimeSpan.FromSeconds(1);

    /// <summary>How long background processes may outlast the command. A filter such as <c>&gt;(tee log)</c> needs a moment to finish.</summary>
    public static readonly TimeSpan BackgroundDelay = TimeSpan.FromMilliseconds(500);

    private TimeSpan _deadline = deadline;
    private TimeSpan _requestedAt = TimeSpan.MaxValue;
    private bool _isRenewable = true;
    private bool _hasCommandExited;

    /// <summary>The time at which SIGTERM was sent, or null if it has not been sent.</summary>
    public TimeSpan? TerminatedAt { get; private set; }

    /// <summary>The reason for SIGTERM.</summary>
    public StopCause Cause { get; private set; }

    /// <summary>The time of the next signal: SIGTERM until that was sent, and then SIGKILL.</summary>
    public TimeSpan NextSignalAt => TerminatedAt is { } terminatedAt
        ? Min(_deadline, terminatedAt + times.Grace)
        : Min(_requestedAt, _deadline - times.ExpiryGrace);

    public void Renew(TimeSpan newDeadline)
    {
        if (_isRenewable && newDeadline > _deadline)
        {
            _deadline = newDeadline;
        }
    }

    public void RequestStop(TimeSpan now) => _requestedAt = Min(_requestedAt, now);

    public void LoseLock(TimeSpan now) => EndBy(now, now + LostGrace);

    public void LoseOwner(TimeSpan now) => EndBy(now, now);

    public void NoteCommandExit(TimeSpan now)
    {
        _hasCommandExited = true;
        RequestStop(now + BackgroundDelay);
    }

    public void NoteTerminated(TimeSpan now)
    {
        TerminatedAt = now;
        Cause = _hasCommandExited ? StopCause.BackgroundProcesses : _isRenewable && _requestedAt <= now ? StopCause.Requested : StopCause.LockLost;
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private void EndBy(TimeSpan now, TimeSpan end)
    {
        _isRenewable = false;
        _deadline = Min(_deadline, end);
        RequestStop(now);
    }
}
