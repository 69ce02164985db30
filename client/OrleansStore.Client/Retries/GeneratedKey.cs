using System.Globalization;

namespace OrleansStore.Client.Retries;

/// <summary>An idempotency key that the client or <c>ostore</c> has generated. It has its creation time, so that a late repetition is refused.</summary>
/// <remarks>
/// The store would refuse an old version 7 UUID by itself. But it would also refuse the first attempt of a client with a wrong clock, and the commit of a long
/// upload. So the client compares the time with its own clock, when a call begins.
/// </remarks>
internal static class GeneratedKey
{
    private const string Prefix = "ostore-";
    private const int TimeDigits = 10;
    private const int RandomDigits = 32;

    // The store remembers a key for 10 minutes after its write. The rest of that time is for the attempts of the repetition.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    public static string Create(TimeProvider clock, UInt128 random) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Math.Max(0, clock.GetUtcNow().ToUnixTimeSeconds()):x10}-{random:x32}");

    /// <summary>Refuses a generated key that the store may have forgotten. Other keys are their callers' responsibility.</summary>
    /// <exception cref="StoreException">With <see cref="ErrorCode.RequestExpired"/>.</exception>
    public static void ThrowIfTooOld(string? key, TimeProvider clock)
    {
        if (key?.Length == Prefix.Length + TimeDigits + 1 + RandomDigits && key.StartsWith(Prefix, StringComparison.Ordinal)
            && key[Prefix.Length + TimeDigits] == '-'
            && long.TryParse(key.AsSpan(Prefix.Length, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var created)
            && Math.Abs(Math.Max(0, clock.GetUtcNow().ToUnixTimeSeconds()) - created) > MaxAge.TotalSeconds)
        {
            throw new StoreException(
                ErrorCode.RequestExpired,
                $"The idempotency key '{key}' was generated more than {MaxAge.TotalMinutes} minutes ago, so the write could be applied twice. "
                + "Nothing was sent. Query the outcome of the first attempt, or read the data to see whether it took effect.");
        }
    }
}
