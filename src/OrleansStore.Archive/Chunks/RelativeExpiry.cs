namespace OrleansStore.Archive.Chunks;

/// <summary>The expiry that a chunk has for a leased record. It counts from the instant of whichever backup uses the chunk.</summary>
/// <remarks>
/// Keep-alives change no record, so an instant would be outdated when a later backup reuses the chunk. The lease's time to live is therefore stored as an
/// instant that long after 1970. Earlier releases take such a record for expired, and leave it out as they leave out every leased record.
/// </remarks>
internal static class RelativeExpiry
{
    private static readonly long MaxMilliseconds = (long)TimeSpan.FromDays(20 * 365).TotalMilliseconds;

    /// <summary>Encodes a time to live. One of more than 20 years is shortened to that.</summary>
    public static WallTime Of(TimeSpan timeToLive) => new(Math.Min((long)timeToLive.TotalMilliseconds, MaxMilliseconds));

    public static bool IsRelative(WallTime? expiry) => expiry?.UnixMilliseconds <= MaxMilliseconds;

    /// <summary>Returns a record with the instant at which it expires in the backup of a time.</summary>
    public static StoreRecord Resolve(StoreRecord record, DateTimeOffset backupTime) => IsRelative(record.ExpiresAt)
        ? record with { ExpiresAt = new WallTime(backupTime.ToUnixTimeMilliseconds() + record.ExpiresAt!.Value.UnixMilliseconds) }
        : record;
}
