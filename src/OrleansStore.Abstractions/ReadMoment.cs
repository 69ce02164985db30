namespace OrleansStore;

/// <summary>The moment that a read shows. The default value is now.</summary>
/// <remarks>Earlier moments are known as far back as the history of a bucket reaches: by default 10,000 changes or 4 MiB.</remarks>
public readonly record struct ReadMoment
{
    private ReadMoment(Revision revision, WallTime? time, bool showsDeleted) => (Revision, Time, ShowsDeleted) = (revision, time, showsDeleted);

    /// <summary>The revision of the bucket after which the records are shown; <see cref="Revision.None"/> for none.</summary>
    public Revision Revision { get; }

    /// <summary>The time at which the records are shown, by the clocks of the leaders; null for none.</summary>
    public WallTime? Time { get; }

    /// <summary>Whether the records are shown that have been deleted since, and are not there now: each as it was when it was deleted. Those that ended by themselves are not among them.</summary>
    public bool ShowsDeleted { get; }

    /// <summary>Whether a bucket whose history begins after <see cref="Time"/> returns the deletions that it still has instead of failing.</summary>
    public bool AllowsGaps { get; private init; }

    /// <summary>Whether the records are shown as they are.</summary>
    public bool IsNow => this == default;

    /// <summary>After a revision of the bucket, which must be the only one that is read.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="revision"/> is <see cref="Revision.None"/>.</exception>
    public static ReadMoment At(Revision revision) =>
        revision == Revision.None ? throw new ArgumentOutOfRangeException(nameof(revision), revision, "Revisions count from 1.") : new(revision, null, showsDeleted: false);

    /// <summary>At a time; the same in all buckets, as far as the clocks of their leaders agree.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment At(WallTime time) => new(default, Checked(time), showsDeleted: false);

    /// <summary>The records that have been deleted since a time.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment DeletedSince(WallTime time) => new(default, Checked(time), showsDeleted: true);

    /// <summary>The records that have been deleted since a time, as far as each bucket still has them. The reply has a <see cref="HistoryGap"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment KnownDeletedSince(WallTime time) => DeletedSince(time) with { AllowsGaps = true };

    private static WallTime Checked(WallTime time) =>
        time.IsStorable ? time : throw new ArgumentOutOfRangeException(nameof(time), time, "There is no such time.");
}
