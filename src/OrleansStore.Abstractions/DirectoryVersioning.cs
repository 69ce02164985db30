namespace OrleansStore;

/// <summary>The versioning and the object lock of a top-level directory. Immutable.</summary>
public sealed class DirectoryVersioning
{
    /// <summary>Whether it keeps versions.</summary>
    public VersioningState State { get; init; }

    /// <summary>The mode of the retention that new versions get. It needs <see cref="VersioningState.Locked"/>, and either days or years.</summary>
    public RetentionMode DefaultMode { get; init; }

    /// <summary>The length of the default retention in days, from 1 to 36,500.</summary>
    public int? DefaultDays { get; init; }

    /// <summary>The length of the default retention in years, from 1 to 100.</summary>
    public int? DefaultYears { get; init; }

    internal static DirectoryVersioning Of(VersionRule? rule) => rule is null ? new() : new()
    {
        State = rule.IsLocked ? VersioningState.Locked : rule.IsSuspended ? VersioningState.Suspended : VersioningState.Enabled,
        DefaultMode = rule.DefaultMode,
        DefaultDays = rule is { Period: > 0, CountsYears: false } ? rule.Period : null,
        DefaultYears = rule is { Period: > 0, CountsYears: true } ? rule.Period : null,
    };

    /// <exception cref="StoreException">A directory cannot be given these settings.</exception>
    internal VersionRule ToRule()
    {
        if (State == VersioningState.Off || !Enum.IsDefined(State))
        {
            throw new StoreException(ErrorCode.BadRequest, "The state must be enabled, suspended or locked. Versioning cannot be turned off.");
        }

        var rule = new VersionRule(
            State == VersioningState.Suspended, State == VersioningState.Locked, DefaultMode, DefaultDays ?? DefaultYears ?? 0, DefaultYears > 0);
        return rule.IsValid() && (DefaultDays is null || DefaultYears is null) ? rule : throw new StoreException(
            ErrorCode.BadRequest,
            $"A default retention needs the state locked, a mode, and either 1 to {VersionRule.MaxDays} days or 1 to {VersionRule.MaxYears} years.");
    }
}
