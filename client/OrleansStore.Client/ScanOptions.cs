using System.Text;

namespace OrleansStore.Client;

/// <summary>Which records a scan reads, and how. The deadline is that of each page. Immutable. The bytes are not copied: nobody may change them before the scan has ended.</summary>
public sealed record ScanOptions : CallOptions
{
    /// <summary>How many records a page has unless something else is asked for.</summary>
    public const int DefaultPageSize = 256;

    /// <summary>Only keys that begin with these bytes; empty for all. At most <see cref="StoreLimits.MaxKeyBytes"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> Prefix { get; init => field = Checked(value, StoreLimits.MaxKeyBytes, nameof(Prefix)); }

    /// <summary>Only keys from here on, inclusive; empty for no bound. At most <see cref="StoreLimits.MaxKeyBytes"/> and one more: what follows the longest key.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> Start { get; init => field = Checked(value, StoreLimits.MaxKeyBytes + 1, nameof(Start)); }

    /// <summary>Only keys before this, exclusive; empty for no bound. At most as long as <see cref="Start"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is too long.</exception>
    public ReadOnlyMemory<byte> End { get; init => field = Checked(value, StoreLimits.MaxKeyBytes + 1, nameof(End)); }

    /// <summary>The most records per request, in [1, <see cref="ScanRequest.MaxLimit"/>]. A page holds at most <see cref="ScanRequest.MaxPageBytes"/>, whatever this is.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int PageSize
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, 1, nameof(PageSize));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, ScanRequest.MaxLimit, nameof(PageSize));
            field = value;
        }
    } = DefaultPageSize;

    /// <summary>Whether values come with the records. Default true.</summary>
    public bool IncludeValues { get; init; } = true;

    /// <summary>What the scan may miss. Default <see cref="ReadConsistency.Linearizable"/>; the others are answered by the replicas at hand, also where a majority of datacenters is lost.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is none of the enumeration.</exception>
    public ReadConsistency Consistency
    {
        get => GivenConsistency ?? (MaxStaleness is null ? ReadConsistency.Linearizable : ReadConsistency.Bounded);
        init => GivenConsistency = Enum.IsDefined(value) ? value : throw new ArgumentOutOfRangeException(nameof(Consistency), value, "Unknown consistency.");
    }

    /// <summary>How old the scan may be, in [1 ms, <see cref="StoreLimits.MaxStaleness"/>]: it sees every write that was answered so long before it began, and is answered nearby where that can be. It makes the scan
    /// <see cref="ReadConsistency.Bounded"/> unless <see cref="Consistency"/> says otherwise; bounded ones without it may be 5 s old.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? MaxStaleness
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value ?? StoreLimits.MaxStaleness, TimeSpan.FromMilliseconds(1), nameof(MaxStaleness));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value ?? TimeSpan.Zero, StoreLimits.MaxStaleness, nameof(MaxStaleness));
            field = value;
        }
    }

    /// <summary>What the caller has set; null for nothing.</summary>
    internal ReadConsistency? GivenConsistency { get; init; }

    /// <summary>The time at which the records are shown, the same on all pages; null for the records as they are. Linearizable scans only.</summary>
    /// <remarks>Where a page is the first to show a time that is just over, it waits until no clock of the store is behind it: a second at most.</remarks>
    public DateTimeOffset? At { get; init; }

    /// <summary>The revision after which the records are shown, the same on all pages; null for the records as they are. All keys must share a bucket, because the prefix names their partition key.</summary>
    public Revision? Revision { get; init; }

    /// <summary>Whether the records are read that have been deleted since <see cref="At"/> and are not there now, each as it was when it was deleted.</summary>
    public bool OnlyDeleted { get; init; }

    /// <summary>Lets a scan with <see cref="OnlyDeleted"/> continue if a bucket's history begins after <see cref="At"/>.</summary>
    /// <remarks>It is called before the records of each such page. If it is null, the scan fails with <see cref="ErrorCode.Compacted"/>.</remarks>
    public Action<HistoryGap>? OnHistoryGap { get; init; }

    /// <summary>The moment that the options name.</summary>
    /// <exception cref="ArgumentException">They name none, or several.</exception>
    internal ReadMoment Moment => (At, Revision, OnlyDeleted) switch
    {
        (null, null, false) => default,
        (null, { } revision, false) => ReadMoment.At(revision),
        ({ } time, null, true) when OnHistoryGap is not null => ReadMoment.KnownDeletedSince(ToWall(time)),
        ({ } time, null, _) => OnlyDeleted ? ReadMoment.DeletedSince(ToWall(time)) : ReadMoment.At(ToWall(time)),
        _ => throw new ArgumentException("A scan shows a time or a revision, and what was deleted since a time."),
    };

    /// <summary>Told by a scan with <see cref="ReadConsistency.Uncommitted"/>, before the records of a page, how many buckets it lacks because no datacenter that has them can be reached. Null for nobody; every
    /// other scan fails there, as does this one over grains.</summary>
    public Action<int>? OnLostBuckets { get; init; }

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
