namespace OrleansStore;

/// <summary>The point in time that a read returns. The default value is the present.</summary>
/// <remarks>Reads of the past are limited to the history of the bucket: by default 10,000 changes or 4 MiB.</remarks>
public readonly record struct ReadMoment
{
    private ReadMoment(Revision revision, WallTime? time, bool showsDeleted) => (Revision, Time, ShowsDeleted) = (revision, time, showsDeleted);

    /// <summary>The bucket revision to read at; <see cref="Revision.None"/> if not set.</summary>
    public Revision Revision { get; }

    /// <summary>The time to read at, by the clocks of the leaders; null if not set.</summary>
    public WallTime? Time { get; }

    /// <summary>
    /// Whether the read returns the records that were deleted since then and do not exist now, each as it was at its deletion. Expired records are not
    /// included.
    /// </summary>
    public bool ShowsDeleted { get; }

    /// <summary>Whether a bucket whose history begins after <see cref="Time"/> returns the deletions that it still has instead of failing.</summary>
    public bool AllowsGaps { get; private init; }

    /// <summary>Whether the read returns the current state.</summary>
    public bool IsNow => this == default;

    /// <summary>Reads at a revision. The read must cover a single bucket.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="revision"/> is <see cref="Revision.None"/>.</exception>
    public static ReadMoment At(Revision revision) =>
        revision == Revision.None
            ? throw new ArgumentOutOfRangeException(nameof(revision), revision, "The revision must be at least 1.")
            : new(revision, null, showsDeleted: false);

    /// <summary>Reads at a time. The result is consistent across buckets to the extent that the clocks of their leaders agree.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment At(WallTime time) => new(default, Checked(time), showsDeleted: false);

    /// <summary>The records that have been deleted since a time.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment DeletedSince(WallTime time) => new(default, Checked(time), showsDeleted: true);

    /// <summary>The records that have been deleted since a time, as far as each bucket still has them. The reply has a <see cref="HistoryGap"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static ReadMoment KnownDeletedSince(WallTime time) => DeletedSince(time) with { AllowsGaps = true };

    private static WallTime Checked(WallTime time) =>
        time.IsStorable ? time : throw new ArgumentOutOfRangeException(nameof(time), time, "The time is outside the range that the store supports.");
}
