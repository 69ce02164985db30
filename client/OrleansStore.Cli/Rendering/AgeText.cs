namespace OrleansStore.Cli.Rendering;

/// <summary>Formats ages for people.</summary>
internal static class AgeText
{
    /// <summary>Formats an age in the largest unit of which it has at least two, and rounds it down.</summary>
    public static string Of(long seconds)
    {
        var age = TimeSpan.FromSeconds(seconds);
        var (unit, length) = Durations.Units.LastOrDefault(each => each.Length.TotalSeconds >= 1 && age >= 2 * each.Length, Durations.Units[1]);
        return $"{age.Ticks / length.Ticks}{unit}";
    }
}
