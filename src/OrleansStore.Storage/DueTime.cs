namespace OrleansStore.Storage;

/// <summary>The time at which a sleeping bucket must be woken.</summary>
/// <param name="UtcTicks">Units of 100 ns since 0001-01-01 UTC, as in <see cref="DateTimeOffset.UtcTicks"/>; 0 means <see cref="None"/>.</param>
public readonly record struct DueTime(long UtcTicks)
{
    /// <summary>The bucket does not need to be woken.</summary>
    public static readonly DueTime None;
}
