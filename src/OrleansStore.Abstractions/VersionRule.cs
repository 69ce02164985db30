namespace OrleansStore;

/// <summary>Says how a top-level directory keeps the versions of its files.</summary>
/// <param name="IsSuspended">Whether new files replace the null version of their path, instead of adding a version.</param>
/// <param name="IsLocked">Whether versions can have a retention and a legal hold. It cannot be turned off.</param>
/// <param name="DefaultMode">The retention of a version that is written without one.</param>
/// <param name="Period">The length of that retention, in days or years.</param>
/// <param name="CountsYears">Whether the period is in years.</param>
internal sealed record VersionRule(
    bool IsSuspended = false, bool IsLocked = false, RetentionMode DefaultMode = RetentionMode.None, int Period = 0, bool CountsYears = false)
{
    public const int MaxYears = 100;
    public const int MaxDays = 365 * MaxYears;

    /// <summary>Whether buckets refuse new versions, because the directory and its lock are being deleted.</summary>
    public bool IsClosing { get; init; }

    public bool IsValid() => !(IsLocked ? IsSuspended : IsClosing) && Enum.IsDefined(DefaultMode)
        && (DefaultMode == RetentionMode.None ? Period == 0 : IsLocked && Period > 0 && Period <= (CountsYears ? MaxYears : MaxDays));

    /// <summary>Returns the stamp of a new version, without its number.</summary>
    /// <param name="requested">The stamp that the writer asked for, if any.</param>
    /// <param name="now">The start of the default retention.</param>
    public VersionStamp Stamp(VersionStamp? requested, WallTime now)
    {
        var stamp = requested.GetValueOrDefault() with { IsNull = IsSuspended && requested is not { IsNull: false } };

        // Leap days are rounded up, so that a retention is never shorter than its calendar years.
        var days = CountsYears ? (365L * Period) + ((Period + 3) / 4) : Period;
        var end = new WallTime(Math.Min(now.UnixMilliseconds + (days * (TimeSpan.TicksPerDay / TimeSpan.TicksPerMillisecond)), WallTime.MaxUnixMilliseconds));
        return stamp.Mode == RetentionMode.None && DefaultMode != RetentionMode.None ? stamp with { Mode = DefaultMode, RetainUntil = end } : stamp;
    }
}
