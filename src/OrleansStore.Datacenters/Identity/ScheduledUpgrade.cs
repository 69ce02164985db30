using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// A pending feature level upgrade: the time since which every datacenter has run a release that supports a level. The floor is raised once that has lasted for
/// <see cref="RollbackPeriod"/>. Until then, a rollback to the previous release is possible.
/// </summary>
/// <remarks>
/// 15 bits of the formation record that the first release neither reads nor keeps:
/// <code>
/// bits  0 to 11   since when, in units of ten minutes, modulo 4,096 (four weeks)
/// bits 12 to 14   the level modulo 9; all 15 bits are 0 if no upgrade is pending
/// </code>
/// Release 0.9 reads level 10 as level 8, which it already has, and so drops the upgrade, as a rollback must. Level 8 is never scheduled.
/// A store that was stopped for weeks may wait again, but it is never upgraded early.
/// </remarks>
/// <param name="Packed">The bits.</param>
internal readonly record struct ScheduledUpgrade(ushort Packed)
{
    /// <summary>How long a rollback to the previous release remains possible.</summary>
    public static readonly TimeSpan RollbackPeriod = TimeSpan.FromHours(24);

    private const int TimeBits = 12;
    private const int TimeMask = (1 << TimeBits) - 1;
    private static readonly TimeSpan Unit = TimeSpan.FromMinutes(10);

    /// <summary>No upgrade is pending.</summary>
    public static ScheduledUpgrade None => default;

    /// <summary>The level that the floor is to rise to; 0 for none.</summary>
    public ushort Level => (Packed >> TimeBits) switch
    {
        0 when Packed != 0 => FeatureLevels.RequestSlots,
        1 => FeatureLevels.BoundedWork,
        var code => (ushort)code,
    };

    /// <summary>Returns the level if its delay has elapsed, or 0 otherwise.</summary>
    public ushort DueLevel(DateTimeOffset now) => IsOver(now) ? Level : (ushort)0;

    /// <summary>Starts the delay for a level.</summary>
    public static ScheduledUpgrade Begin(ushort level, DateTimeOffset now)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, FeatureLevels.BoundedWork);
        ArgumentOutOfRangeException.ThrowIfEqual(level, FeatureLevels.GrowingKeyspaces);
        var code = level % FeatureLevels.RequestSlots;

        // If all bits would be 0, the delay begins one unit later.
        return level <= FeatureLevels.Initial ? None : new((ushort)Math.Max(1, (code << TimeBits) + (int)(UnitsOf(now) & TimeMask)));
    }

    /// <summary>Creates an upgrade that is due immediately. It is for a new store, which no older release has ever run.</summary>
    public static ScheduledUpgrade WithoutWait(ushort level, DateTimeOffset now) => Begin(level, now - RollbackPeriod - (2 * Unit));

    /// <summary>Returns the time at which the floor is raised automatically. Valid only if an upgrade is pending.</summary>
    public DateTimeOffset DueAt(DateTimeOffset now) => now - (Unit * Elapsed(now)) + RollbackPeriod + Unit;

    /// <summary>Returns whether the delay has elapsed.</summary>
    public bool IsOver(DateTimeOffset now) => !IsAhead(now) && Unit * Elapsed(now) > RollbackPeriod;

    /// <summary>
    /// Returns whether the delay appears to start in the future, because the clock was set back by up to a day. The delay must then restart, or the time would
    /// wrap around and four weeks would seem to have passed.
    /// </summary>
    public bool IsAhead(DateTimeOffset now) => Elapsed(now) > TimeMask - (int)(RollbackPeriod / Unit);

    private int Elapsed(DateTimeOffset now) => (int)((UnitsOf(now) - Packed) & TimeMask);

    private static long UnitsOf(DateTimeOffset time) => time.UtcTicks / Unit.Ticks;
}
