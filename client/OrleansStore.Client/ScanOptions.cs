using System.Text;

namespace OrleansStore.Client;

/// <summary>
/// The range and options of a scan. The timeout applies to each page. Immutable. The bytes are not copied, so do not modify them until the scan ends.
/// </summary>
public sealed record ScanOptions : CallOptions
{
    /// <summary>The default number of records per page.</summary>
    public const int DefaultPageSize = 256;

    /// <summary>Only keys that begin with these bytes; empty for all. At most <see cref="StoreLimits.MaxKeyBytes"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> Prefix { get; init => field = Checked(value, StoreLimits.MaxKeyBytes, nameof(Prefix)); }

    /// <summary>
    /// The inclusive start; empty for no bound. It can be one byte longer than <see cref="StoreLimits.MaxKeyBytes"/>, to name the successor of the longest key.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> Start { get; init => field = Checked(value, StoreLimits.MaxKeyBytes + 1, nameof(Start)); }

    /// <summary>The exclusive end; empty for no bound. It has the same length limit as <see cref="Start"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> End { get; init => field = Checked(value, StoreLimits.MaxKeyBytes + 1, nameof(End)); }

    /// <summary>
    /// The maximum number of records per request, in [1, <see cref="ScanRequest.MaxLimit"/>]. A page holds at most <see cref="ScanRequest.MaxPageBytes"/>,
    /// whatever this is.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int PageSize { get; init => field = Arguments.InRange(value, 1, ScanRequest.MaxLimit, nameof(PageSize)); } = DefaultPageSize;

    /// <summary>The maximum number of records that the scan returns, at least 1; null for all. A count ignores it.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int? Limit { get; init => field = value is { } limit ? Arguments.InRange(limit, 1, int.MaxValue, nameof(Limit)) : null; }

    /// <summary>Whether the scan begins with the highest key. <see cref="Start"/> remains the lower bound, and <see cref="End"/> the upper one.</summary>
    public bool Descending { get; init; }

    /// <summary>Whether values come with the records. Default true.</summary>
    public bool IncludeValues { get; init; } = true;

    /// <summary>
    /// The consistency level. The default is <see cref="ReadConsistency.Linearizable"/>. With the other levels the local replicas serve the scan; an eventual
    /// or uncommitted scan works even if a majority of the datacenters is lost.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not a member of the enumeration.</exception>
    public ReadConsistency Consistency
    {
        get => GivenConsistency ?? (MaxStaleness is null ? ReadConsistency.Linearizable : ReadConsistency.Bounded);
        init => GivenConsistency = Enum.IsDefined(value) ? value : throw new ArgumentOutOfRangeException(nameof(Consistency), value, "Unknown consistency.");
    }

    /// <summary>
    /// The staleness bound, from 1 ms to <see cref="StoreLimits.MaxStaleness"/>. The scan sees every write that was acknowledged at least this long before it
    /// began, and nearby replicas serve it if possible. Setting this makes the scan <see cref="ReadConsistency.Bounded"/> unless <see cref="Consistency"/> is
    /// set. The default bound of a bounded scan is 5 s.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? MaxStaleness { get; init => field = Arguments.Duration(value, StoreLimits.MaxStaleness, nameof(MaxStaleness)); }

    /// <summary>The level that the caller set explicitly; null if none.</summary>
    internal ReadConsistency? GivenConsistency { get; init; }

    /// <summary>The time to read the records at, on all pages; null for the current state. It requires a linearizable scan.</summary>
    /// <remarks>If the time is very recent, the first page waits until all clocks of the store have passed it. This takes at most a second.</remarks>
    public DateTimeOffset? At { get; init; }

    /// <summary>
    /// The revision to read the records at, on all pages; null for the current state. The prefix must contain the partition key, so that all keys are in one
    /// bucket.
    /// </summary>
    public Revision? Revision { get; init; }

    /// <summary>Whether to return only the records that were deleted since <see cref="At"/> and do not exist now, each as it was at its deletion.</summary>
    public bool OnlyDeleted { get; init; }

    /// <summary>Lets a scan with <see cref="OnlyDeleted"/> continue if a bucket's history begins after <see cref="At"/>.</summary>
    /// <remarks>It is called before the records of each such page. If it is null, the scan fails with <see cref="ErrorCode.Compacted"/>.</remarks>
    public Action<HistoryGap>? OnHistoryGap { get; init; }

    /// <summary>The moment that the options name.</summary>
    /// <exception cref="ArgumentException">The combination of time, revision and deleted records is invalid.</exception>
    internal ReadMoment Moment => (At, Revision, OnlyDeleted) switch
    {
        (null, null, false) => default,
        (null, { } revision, false) => ReadMoment.At(revision),
        ({ } time, null, true) when OnHistoryGap is not null => ReadMoment.KnownDeletedSince(ToWall(time)),
        ({ } time, null, _) => OnlyDeleted ? ReadMoment.DeletedSince(ToWall(time)) : ReadMoment.At(ToWall(time)),
        _ => throw new ArgumentException("Set either At or Revision, not both. OnlyDeleted requires At."),
    };

    /// <summary>
    /// In a scan with <see cref="ReadConsistency.Uncommitted"/>, receives the number of buckets that a page lacks because none of their datacenters is
    /// reachable. It is called before the records of the page, and may be null. Scans with other levels, and scans through the Orleans client, fail instead.
    /// </summary>
    public Action<int>? OnLostBuckets { get; init; }

    internal int LimitedPageSize => Math.Min(PageSize, Limit ?? PageSize);

    /// <summary>Whether the scan has a callback. If so, it must continue on the caller's scheduler after each page.</summary>
    internal bool HasCallback => OnLostBuckets is not null || OnHistoryGap is not null;

    /// <summary>All keys that begin with the UTF-8 bytes of a text.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The text is too long.</exception>
    public static ScanOptions OfPrefix(string prefix) => new() { Prefix = Encoding.UTF8.GetBytes(prefix) };

    private static WallTime ToWall(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());

    private static ReadOnlyMemory<byte> Checked(ReadOnlyMemory<byte> value, int maxBytes, string name)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, maxBytes, name);
        return value;
    }
}
