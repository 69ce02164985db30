namespace OrleansStore.Contract;

/// <summary>Parses the values that are strings in JSON. Each method throws <see cref="MalformedJsonException"/> for invalid text.</summary>
internal static class ValueText
{
    public const string InvalidLease = "The lease id is invalid. Use the 32 hexadecimal digits that were returned when the lease was granted.";

    public static readonly string InvalidLock =
        $"The lock token is invalid. Use the token that was returned with the lock, or up to {StoreLimits.MaxLocksPerWrite} tokens separated by commas.";

    /// <summary>Parses a percent-encoded key of the default namespace.</summary>
    public static StoreKey ParseKey(string text) => PercentEncoding.Decode(text, StoreLimits.MaxKeyBytes, out var bytes) switch
    {
        PercentDecoding.Decoded when bytes.Length > 0 => new StoreKey(NamespaceId.Default, bytes),
        PercentDecoding.Decoded => throw new MalformedJsonException("The key is empty. A key has at least one byte."),
        var failure => throw new MalformedJsonException(PercentEncoding.Describe(failure, "key", StoreLimits.MaxKeyBytes))
        {
            Code = failure == PercentDecoding.TooLong ? ErrorCode.KeyTooLarge : ErrorCode.BadRequest,
        },
    };

    /// <summary>Parses a duration, which may be zero.</summary>
    public static TimeSpan ParseDuration(string text) => text == "0" ? TimeSpan.Zero : Durations.Parse(text, StoreLimits.MaxTimeToLive)
        ?? throw new MalformedJsonException("The value must be a duration such as 500ms, 30s, 10m, 24h or 7d.");

    public static string Format(TimeSpan time) => time == TimeSpan.Zero ? "0s" : Durations.Format(time);

    /// <summary>Parses the time to live of a record.</summary>
    public static Expiry ParseTimeToLive(string text) => DurationText.TryReadTimeToLive(text, out var expiry)
        ? expiry
        : throw new MalformedJsonException("The value must be never, or a duration of at least 1ms such as 500ms, 30s, 10m, 24h or 7d.");

    /// <summary>Parses a time in the format of RFC 3339, with its offset. Fractions of a millisecond are dropped.</summary>
    public static WallTime ParseTime(string text) => WallTime.TryParse(text, out var time)
        ? time
        : throw new MalformedJsonException("The value must be a time since 1970, such as 2026-01-31T12:00:00.000Z.");

    public static LeaseId ParseLease(string text) => LeaseId.TryParse(text, out var lease) ? lease : throw new MalformedJsonException(InvalidLease);

    /// <summary>Whether a text can be the content type of a value.</summary>
    public static bool IsContentType(string text) => text.Length <= StoreLimits.MaxContentTypeBytes && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
