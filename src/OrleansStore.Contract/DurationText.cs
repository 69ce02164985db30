namespace OrleansStore.Contract;

/// <summary>Parses the durations of the API: a whole number and a unit, such as <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>24h</c> or <c>7d</c>.</summary>
internal static class DurationText
{
    /// <summary>Parses a time to live: a duration, or <c>never</c> for <see cref="Expiry.Permanent"/>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="expiry">The expiry, if the result is true.</param>
    /// <returns>False if the text is not a duration in [1 ms, <see cref="StoreLimits.MaxTimeToLive"/>].</returns>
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

    /// <summary>Parses a duration.</summary>
    /// <returns>False if the text is not a duration in [1 ms, <paramref name="longest"/>].</returns>
    public static bool TryRead(string text, TimeSpan longest, out TimeSpan length)
    {
        length = Durations.Parse(text, longest) ?? TimeSpan.Zero;
        return length > TimeSpan.Zero;
    }
}
