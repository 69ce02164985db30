using OrleansStore.Buckets.History;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Decides how much of its history a bucket keeps, from its limits, policy and feature level.</summary>
/// <param name="settings">The settings of the bucket.</param>
/// <param name="slots">The factor of both limits, which is above 1 only in a growing keyspace.</param>
internal readonly struct HistoryRetention(BucketSettings settings, int slots)
{
    // The default limits allow about one event per this many bytes of history. A policy with more bytes keeps that ratio.
    private const int BytesPerEvent = 400;

    // A watch must be able to resume through another datacenter during a shortage of memory. Recent changes therefore stay, up to the default size.
    private const long ResumableBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan ResumableAge = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RecentAge = TimeSpan.FromSeconds(5);

    private TimeSpan MaxAge => settings.Policy.HistoryAge > TimeSpan.Zero ? settings.Policy.HistoryAge : StoreLimits.MaxHistoryAge;

    private int MaxEvents => (int)Math.Min(slots * Math.Max(settings.Policy.HistoryBytes / BytesPerEvent, settings.Limits.MaxHistoryEvents), int.MaxValue);

    // From feature level 2, an event includes the previous record. That doubles its counted size, although the record is usually shared with an earlier event.
    // A change of the largest value must also stay until watches have read it.
    private long MaxBytes => slots * (settings.Policy.HistoryBytes > 0 ? settings.Policy.HistoryBytes
        : settings.FeatureLevel >= FeatureLevels.Coordination ? 4 * settings.Limits.MaxHistoryBytes
        : settings.Limits.MaxHistoryBytes);

    // In a keyspace that sets the size of its history, recent changes may exceed that size by this factor. A large revision is then not dropped before
    // retries, paged reads and new watches have used it.
    private int RecentFactor => settings.Policy.HistoryBytes > 0 && settings.FeatureLevel >= FeatureLevels.Restore ? 4 : 1;

    private int HardMaxEvents => (int)Math.Min((long)RecentFactor * MaxEvents, int.MaxValue);

    private long HardMaxBytes => RecentFactor * MaxBytes;

    /// <summary>Whether <see cref="Halve"/> would drop anything.</summary>
    public static bool CanHalve(HistoryView history, long bytes, WallTime now) =>
        bytes > ResumableBytes || (history.Start(HistoryView.NoValues) is var cursor && cursor.MoveNext() && cursor.Current.Time < now + -ResumableAge);

    /// <summary>Drops the older half of a history to free memory, except for the changes that watches need to resume.</summary>
    public static void Halve(HistoryLog history, WallTime now)
    {
        var half = history.Bytes / 2;
        history.Trim(int.MaxValue, Math.Max(half, ResumableBytes));
        history.Trim(int.MaxValue, half, sparedFrom: now + -ResumableAge);
    }

    /// <summary>Whether half of the history would still be as much as a bucket with one slot keeps.</summary>
    public bool IsExtra(long bytes) => bytes / 2 > Math.Max(MaxBytes / slots, ResumableBytes);

    /// <summary>Whether a history is within the bounds that hold after every command.</summary>
    public bool Allows(HistoryLog history) => history.Count <= HardMaxEvents && history.Bytes <= HardMaxBytes;

    /// <summary>Drops the revisions that exceed the bounds at an applied time.</summary>
    public void Trim(HistoryLog history, WallTime now)
    {
        history.Trim(MaxEvents, MaxBytes, sparedFrom: now + -RecentAge);
        history.Trim(HardMaxEvents, HardMaxBytes);
        if (settings.FeatureLevel >= FeatureLevels.Coordination)
        {
            history.TrimBefore(now + -MaxAge);
        }
    }
}
