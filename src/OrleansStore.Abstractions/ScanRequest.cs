using OrleansStore.Indexes;

namespace OrleansStore;

/// <summary>A request for a page of records in key order. Immutable.</summary>
public sealed class ScanRequest
{
    /// <summary>The maximum number of records a page can hold.</summary>
    public const int MaxLimit = 1000;

    /// <summary>The maximum number of bytes a page can hold.</summary>
    public const int MaxPageBytes = 8 * 1024 * 1024;

    /// <summary>Creates a request.</summary>
    /// <param name="namespaceId">The namespace to look in.</param>
    /// <param name="prefix">Only keys that start with these bytes; empty for all. At most <see cref="StoreLimits.MaxKeyBytes"/>.</param>
    /// <param name="start">
    /// The inclusive start; empty for no bound. It can be one byte longer than <see cref="StoreLimits.MaxKeyBytes"/>, to name the successor of the longest key.
    /// </param>
    /// <param name="end">The exclusive end; empty for no bound. It has the same length limit as <paramref name="start"/>.</param>
    /// <param name="limit">The maximum number of records, in [1, <see cref="MaxLimit"/>].</param>
    /// <param name="maxBytes">
    /// The maximum number of bytes of keys, content types and returned values, in [1, <see cref="MaxPageBytes"/>]. The first record is returned however large
    /// it is.
    /// </param>
    /// <param name="includeValues">Whether values are returned.</param>
    /// <param name="consistency">The consistency level of the read.</param>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>The bytes are not copied, so do not modify them until the request completes.</remarks>
    public ScanRequest(
        NamespaceId namespaceId,
        ReadOnlyMemory<byte> prefix = default,
        ReadOnlyMemory<byte> start = default,
        ReadOnlyMemory<byte> end = default,
        int limit = 100,
        int maxBytes = MaxPageBytes,
        bool includeValues = true,
        ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(prefix.Length, namespaceId.MaxKeyBytes, nameof(prefix));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(start.Length, namespaceId.MaxKeyBytes + 1, nameof(start));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(end.Length, namespaceId.MaxKeyBytes + 1, nameof(end));
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, MaxLimit);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxBytes, MaxPageBytes);
        if (!Enum.IsDefined(consistency))
        {
            throw new ArgumentOutOfRangeException(nameof(consistency), consistency, "Unknown consistency.");
        }

        Namespace = namespaceId;
        Prefix = prefix;
        Start = start;
        End = end;
        Limit = limit;
        MaxBytes = maxBytes;
        IncludeValues = includeValues;
        Consistency = consistency;
    }

    /// <summary>The namespace to look in.</summary>
    public NamespaceId Namespace { get; }

    /// <summary>Only keys that start with these bytes; empty for all.</summary>
    public ReadOnlyMemory<byte> Prefix { get; }

    /// <summary>Only keys from here on, inclusive; empty for no bound.</summary>
    public ReadOnlyMemory<byte> Start { get; }

    /// <summary>Only keys before this, exclusive; empty for no bound.</summary>
    public ReadOnlyMemory<byte> End { get; }

    /// <summary>The maximum number of records.</summary>
    public int Limit { get; }

    /// <summary>The maximum number of bytes of keys, content types and returned values.</summary>
    public int MaxBytes { get; }

    /// <summary>Whether values are returned.</summary>
    public bool IncludeValues { get; }

    /// <summary>The consistency level of the read.</summary>
    public ReadConsistency Consistency { get; }

    /// <summary>Returns the same request with another consistency level.</summary>
    /// <param name="consistency">The consistency level of the read.</param>
    public ScanRequest At(ReadConsistency consistency) => consistency == Consistency ? this : With(consistency, Moment, (Start, End));

    /// <summary>Returns the same request for another point in time.</summary>
    /// <param name="moment">The point in time to read at.</param>
    public ScanRequest WithMoment(ReadMoment moment) => With(Consistency, moment, (Start, End));

    /// <summary>The point in time to read at; by default the present. Reads of the past require <see cref="ReadConsistency.Linearizable"/>.</summary>
    public ReadMoment Moment { get; init; }

    /// <summary>Whether the page of a bucket carries <see cref="PageTotals"/>.</summary>
    internal bool IncludeTotals { get; init; }

    /// <summary>
    /// Keys that are equal up to the first delimiter after <see cref="Prefix"/> form a group, which a page shows as one of its records. Empty for no groups.
    /// It has at most <see cref="StoreLimits.MaxKeyBytes"/> bytes.
    /// </summary>
    internal ReadOnlyMemory<byte> Delimiter
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, StoreLimits.MaxKeyBytes, nameof(Delimiter));
            field = value;
        }
    }

    /// <summary>
    /// Whether the page begins with the highest key. The position of the next page is then its highest key, inclusive. It applies
    /// only to the default namespace without a <see cref="Delimiter"/>.
    /// </summary>
    internal bool IsDescending
    {
        get;
        init => field = !value || Namespace == NamespaceId.Default ? value : throw new ArgumentException("Only records can be listed in descending order.");
    }

    /// <summary>The index through which the documents with the <see cref="Prefix"/> are read; null for a scan of keys.</summary>
    internal IndexScan? Index { get; init; }

    /// <summary>Compares two keys in the order of the scan.</summary>
    internal int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => IsDescending ? right.SequenceCompareTo(left) : left.SequenceCompareTo(right);

    /// <summary>Returns the bounds of a part of the scan.</summary>
    /// <param name="first">The first key in the order of the scan; empty for its beginning.</param>
    /// <param name="stop">The key at which the part ends, exclusive; empty for the end of the scan.</param>
    internal (ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End) BoundsOf(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> stop = default) => IsDescending
        ? (stop.IsEmpty ? Start : KeyRange.SuccessorOf(stop.Span), first.IsEmpty ? End : KeyRange.SuccessorOf(first.Span))
        : (first.IsEmpty ? Start : first, stop.IsEmpty ? End : stop);

    /// <summary>Returns the request for the page at a position that an earlier page has returned. An empty position gives the first page.</summary>
    internal ScanRequest ContinueAt(ReadOnlyMemory<byte> position) => position.IsEmpty ? this : With(Consistency, Moment, BoundsOf(position));

    /// <summary>Returns the request that counts the records of this range. Over several buckets, the reply has only the sum of their counts.</summary>
    /// <exception cref="ArgumentException">The request is for deleted or uncommitted records.</exception>
    internal ScanRequest ToCount() => Moment.ShowsDeleted || Consistency == ReadConsistency.Uncommitted
        ? throw new ArgumentException("Deleted and uncommitted records cannot be counted. Scan them instead.")
        : new(Namespace, Prefix, Start, End, limit: 1, includeValues: false, consistency: Consistency) { Moment = Moment, IncludeTotals = true };

    /// <summary>Returns the common prefix of the group of a key in the range, with the delimiter at its end; empty if the key is in no group.</summary>
    internal ReadOnlyMemory<byte> GroupOf(ReadOnlyMemory<byte> key) =>
        !Delimiter.IsEmpty && key.Span[Prefix.Length..] is var rest
        && (Namespace == NamespaceId.Versions ? VersionKeys.PathOf(rest) : rest).IndexOf(Delimiter.Span) is >= 0 and var at
            ? key[..(Prefix.Length + at + Delimiter.Length)]
            : default;

    /// <summary>Returns the start of a page that begins with a key in the range, or with the whole group of that key.</summary>
    internal ReadOnlyMemory<byte> StartOf(ReadOnlyMemory<byte> key) => GroupOf(key) is { IsEmpty: false } group ? group : key;

    /// <summary>Returns the same request with a <see cref="MaxBytes"/> of at most <paramref name="bytes"/>.</summary>
    internal ScanRequest CutTo(long bytes) => bytes >= MaxBytes ? this : With(Consistency, Moment, (Start, End), (int)bytes);

    private ScanRequest With(
        ReadConsistency consistency, ReadMoment moment, (ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End) bounds, int? maxBytes = null) =>
        new(Namespace, Prefix, bounds.Start, bounds.End, Limit, maxBytes ?? MaxBytes, IncludeValues, consistency)
        {
            Moment = moment,
            Delimiter = Delimiter,
            IncludeTotals = IncludeTotals,
            IsDescending = IsDescending,
            Index = Index,
        };
}
