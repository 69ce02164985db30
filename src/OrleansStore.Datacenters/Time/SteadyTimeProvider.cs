namespace OrleansStore.Datacenters.Time;

/// <summary>
/// A time provider whose wall clock does not jump. If the system clock is stepped by more than a second, this clock keeps the previous time, advanced by the
/// monotonic clock. Once the new time has been stable for a while, this clock slews towards it, slowly at first. It adopts the new time immediately if other
/// datacenters confirm it.
/// </summary>
/// <remarks>
/// <para>Buckets get their time from this provider, and a time in the log cannot be undone (invariant "state from the log alone"): the records and stored
/// results that expired because of it are gone. A briefly wrong clock must therefore never reach the log. If the clock stays wrong, the other datacenters see a
/// skew of half a second five seconds before it reaches a full second, and this datacenter stops leading.</para> <para>All datacenters in a process share one
/// instance, so their clocks never differ. Safe for concurrent use.</para>
/// </remarks>
/// <param name="system">The system's clocks.</param>
/// <param name="patience">How long a stepped system clock must remain stable before slewing starts.</param>
public sealed class SteadyTimeProvider(TimeProvider system, TimeSpan patience) : TimeProvider
{
    // Small corrections, as time services make them, are applied at once.
    private static readonly long MaxCorrection = TimeSpan.TicksPerSecond;

    // The initial slew rate, in seconds per second. Once the correction has reached one second, it doubles every second.
    private const double SlowRate = 0.1;

    private readonly Lock _lock = new();

    // The wall clock minus the monotonic clock, in ticks, while the system clock is followed. After a step, the offset at which slewing starts.
    private long _offset = ReadOffset(system, out _);

    // The offset of the stepped system clock, how long it has been observed to be stable, and when it was last observed.
    private (long Offset, long Age, long SeenAt) _set;
    private volatile bool _wasSet;

    /// <summary>Creates a provider that waits one minute before slewing.</summary>
    /// <param name="system">The system's clocks.</param>
    public SteadyTimeProvider(TimeProvider system)
        : this(system, TimeSpan.FromMinutes(1))
    {
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => system.TimestampFrequency;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => system.LocalTimeZone;

    /// <inheritdoc/>
    public override long GetTimestamp() => system.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        system.CreateTimer(callback, state, dueTime, period);

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        var offset = ReadOffset(system, out var now);
        var isFollowed = !_wasSet && Math.Abs(offset - Volatile.Read(ref _offset)) <= MaxCorrection / 2;
        return new DateTimeOffset(now + (isFollowed ? offset : Follow(offset, now)), TimeSpan.Zero);
    }

    /// <summary>How far the stepped system clock is ahead of this clock, or zero while the system clock is followed.</summary>
    public TimeSpan SystemLead
    {
        get
        {
            var offset = ReadOffset(system, out var now);
            return new TimeSpan(offset - Follow(offset, now));
        }
    }

    /// <summary>Adopts the system clock immediately. Called when other datacenters have confirmed it.</summary>
    public void Adopt()
    {
        lock (_lock)
        {
            (_offset, _wasSet) = (ReadOffset(system, out _), false);
        }
    }

    private long Follow(long offset, long now)
    {
        lock (_lock)
        {
            var isSetAnew = !_wasSet || Math.Abs(offset - _set.Offset) > MaxCorrection;
            if (!isSetAnew)
            {
                // A gap between observations, such as a pause of this process, counts as one second at most. The other datacenters need time to notice the
                // skew.
                _set = _set with { Age = _set.Age + Math.Clamp(now - _set.SeenAt, 0, TimeSpan.TicksPerSecond), SeenAt = now };
            }

            var shown = _wasSet ? Approach() : _offset;
            if (Math.Abs(offset - shown) <= MaxCorrection)
            {
                (_offset, _wasSet) = (offset, false);
                return offset;
            }

            if (isSetAnew)
            {
                (_offset, _set, _wasSet) = (shown, (offset, 0, now), true);
            }

            return shown;
        }
    }

    /// <summary>Returns the offset that slewing has reached.</summary>
    private long Approach()
    {
        var seconds = (_set.Age - patience.Ticks) / (double)TimeSpan.TicksPerSecond;
        var passed = seconds <= 0 ? 0 : seconds * SlowRate <= 1 ? seconds * SlowRate : Math.Pow(2, seconds - (1 / SlowRate));
        var whole = _set.Offset - _offset;
        return _offset + (Math.Sign(whole) * (long)Math.Min(Math.Abs(whole), passed * TimeSpan.TicksPerSecond));
    }

    private static long ReadOffset(TimeProvider system, out long now)
    {
        now = system.GetElapsedTime(0).Ticks;
        return system.GetUtcNow().UtcTicks - now;
    }
}
