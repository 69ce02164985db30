using System.Globalization;

namespace OrleansStore.Http.Targets;

/// <summary>Lengths of time as the interface writes them: a whole number and its unit, <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>24h</c>, <c>7d</c>.</summary>
internal static class DurationText
{
    /// <summary>Reads a time to live: a length of time, or <c>never</c> for <see cref="Expiry.Permanent"/>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="expiry">What it says, if the result is true.</param>
    /// <returns>False where the text is no length of time in [1 ms, <see cref="StoreLimits.MaxTimeToLive"/>].</returns>
    public static bool TryReadTimeToLive(string text, out Expiry expiry)
    {
        if (text == "never")
        {
            expiry = Expiry.Permanent;
            return true;
        }

        var isRead = TryRead(text, StoreLimits.MaxTimeToLive, out var length);
        expiry = isRead ? Expiry.After(length) : Expiry.Never;
        return isRead;
    }

    /// <summary>Reads a length of time.</summary>
    /// <returns>False where the text is none in [1 ms, <paramref name="longest"/>].</returns>
    public static bool TryRead(string text, TimeSpan longest, out TimeSpan length)
    {
        foreach (var (unit, one) in Durations.Units)
        {
            if (text.EndsWith(unit, StringComparison.Ordinal)
                && long.TryParse(text.AsSpan(0, text.Length - unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                && number > 0 && number <= longest / one)
            {
                length = number * one;
                return true;
            }
        }

        length = TimeSpan.Zero;
        return false;
    }
}
