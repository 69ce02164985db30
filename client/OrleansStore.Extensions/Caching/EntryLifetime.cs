using System.Globalization;
using Microsoft.Extensions.Caching.Distributed;

namespace OrleansStore.Extensions.Caching;

/// <summary>The expiration of a cache entry. Decides on the expiry of its record, and on when a read must renew it.</summary>
/// <remarks>
/// A sliding entry is written with a tenth more than its window, and is renewed when less than the window remains. It therefore lives for the whole window
/// after every read, and is written at most ten times in a window. The content type of the record holds the window and the end, so the value stays unchanged.
/// </remarks>
/// <param name="Window">The sliding expiration in milliseconds, or 0 for none.</param>
/// <param name="End">The absolute expiration in Unix milliseconds, or 0 for none.</param>
internal readonly record struct EntryLifetime(long Window, long End)
{
    private const string SlidingType = "application/vnd.orleansstore.cache-entry;sliding=";
    private const string EndParameter = ";end=";

    // Longer times, such as TimeSpan.MaxValue, are cut to about 50 years, so that no sum exceeds the limit of the store.
    private static readonly long MaxMilliseconds = (long)StoreLimits.MaxTimeToLive.TotalMilliseconds / 2;

    /// <summary>The content type of the record; null unless the entry slides.</summary>
    public string? ContentType => Window == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{SlidingType}{Window}{EndParameter}{End}");

    /// <exception cref="ArgumentOutOfRangeException">The absolute expiration is not in the future.</exception>
    public static EntryLifetime Of(DistributedCacheEntryOptions options, DateTimeOffset now)
    {
        var lifetime = options.AbsoluteExpirationRelativeToNow ?? (options.AbsoluteExpiration - now);
        return lifetime <= TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(nameof(options), options.AbsoluteExpiration, "The absolute expiration must be in the future.")
            : new EntryLifetime(ToMilliseconds(options.SlidingExpiration), lifetime is null ? 0 : now.ToUnixTimeMilliseconds() + ToMilliseconds(lifetime));
    }

    /// <summary>Reads the content type of a record. Any other type means an entry that does not slide.</summary>
    public static EntryLifetime Parse(string contentType) =>
        contentType.StartsWith(SlidingType, StringComparison.Ordinal)
        && contentType[SlidingType.Length..].Split(EndParameter) is [var first, var second]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var window)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var end)
            ? new EntryLifetime(Math.Min(window, MaxMilliseconds), end)
            : default;

    /// <summary>Returns the expiry of a record that is written now.</summary>
    public Expiry ExpiryAt(DateTimeOffset now)
    {
        var (remaining, extended) = (End - now.ToUnixTimeMilliseconds(), Window + (Window / 10));
        return (Window, End) switch
        {
            (0, 0) => Expiry.Never,
            (0, _) => Expiry.After(TimeSpan.FromMilliseconds(remaining)),

            // The exact time shows later reads that a renewal would gain nothing.
            (_, > 0) when remaining <= extended => Expiry.At(new WallTime(End)),
            _ => Expiry.After(TimeSpan.FromMilliseconds(extended)),
        };
    }

    /// <summary>Returns whether a record that expires at the given time must be written again because of a read.</summary>
    public bool NeedsRenewal(DateTimeOffset? expiresAt, DateTimeOffset now) => Window > 0
        && expiresAt?.ToUnixTimeMilliseconds() < Math.Min(now.ToUnixTimeMilliseconds() + Window, End == 0 ? long.MaxValue : End);

    private static long ToMilliseconds(TimeSpan? time) => time is { } span ? Math.Min((long)Math.Ceiling(span.TotalMilliseconds), MaxMilliseconds) : 0;
}
