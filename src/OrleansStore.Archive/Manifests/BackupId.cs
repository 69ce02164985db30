using System.Globalization;

namespace OrleansStore.Archive.Manifests;

/// <summary>Identifies one run of a backup, for example <c>20261227T054600Z-3f9a1c2e-17</c>.</summary>
/// <param name="UnixSeconds">The time at which the run began. It is shown and used for retention, but never for ordering runs.</param>
/// <param name="StorePrefix">The first 32 bits of the store's id.</param>
/// <param name="Sequence">The fencing token of the runner's lock, which orders the runs of a store. It is 0 for a rescue.</param>
internal readonly record struct BackupId(long UnixSeconds, uint StorePrefix, ulong Sequence)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string Rescue = "rescue";

    // No fencing token is this high.
    private const ulong FirstPin = 1UL << 63;

    public bool IsRescue => Sequence == 0;

    /// <summary>Whether it names the marker of a restore. All releases take that for a later run, and keep the backup that it names.</summary>
    public bool IsPin => Sequence >= FirstPin;

    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeSeconds(UnixSeconds);

    public static BackupId Create(StoreId store, DateTimeOffset now, ulong fencingToken)
    {
        ArgumentOutOfRangeException.ThrowIfZero(fencingToken);
        return ForRescue(store, now) with { Sequence = fencingToken };
    }

    public static BackupId ForRescue(StoreId store, DateTimeOffset now) => new(now.ToUnixTimeSeconds(), PrefixOf(store), 0);

    public static BackupId ForPin(StoreId store, DateTimeOffset now, ulong random) => Create(store, now, random | FirstPin);

    public static uint PrefixOf(StoreId store) => (uint)(store.Value >> 96);

    /// <summary>Accepts only the text that <see cref="ToString"/> writes, so a valid id is safe to use in a path.</summary>
    public static bool TryParse(string? text, out BackupId id)
    {
        id = default;
        var sequence = 0UL;
        if (text?.Split('-') is not [var time, var store, var last]
            || !DateTimeOffset.TryParseExact(time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var started)
            || !uint.TryParse(store, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var prefix)
            || (last != Rescue && !ulong.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out sequence)))
        {
            return false;
        }

        id = new BackupId(started.ToUnixTimeSeconds(), prefix, sequence);
        return id.ToString() == text;
    }

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the text is not an id.</exception>
    public static BackupId Parse(string? text) => TryParse(text, out var id)
        ? id
        : throw new StoreException(ErrorCode.BadRequest, "A backup id looks like 20261227T054600Z-3f9a1c2e-17. 'ostore backup list' shows the ids.");

    public override string ToString() =>
        $"{Time.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{StorePrefix:x8}-{(IsRescue ? Rescue : Sequence.ToString(CultureInfo.InvariantCulture))}";
}
