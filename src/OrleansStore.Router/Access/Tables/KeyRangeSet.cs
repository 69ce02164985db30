namespace OrleansStore.Service.Access.Tables;

/// <summary>A set of keys, as sorted ranges that neither overlap nor touch. Immutable.</summary>
internal sealed class KeyRangeSet
{
    // An empty end means that the range has no upper bound.
    private readonly List<(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)> _ranges = [];

    public KeyRangeSet(IEnumerable<(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)> ranges)
    {
        var byBytes = Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));
        foreach (var (start, end) in ranges.OrderBy(static range => range.Start, byBytes))
        {
            if (_ranges.Count == 0 || !Reaches(_ranges[^1].End.Span, start.Span))
            {
                _ranges.Add((start, end));
            }
            else if (end.IsEmpty || !Reaches(_ranges[^1].End.Span, end.Span))
            {
                _ranges[^1] = (_ranges[^1].Start, end);
            }
        }
    }

    public static KeyRangeSet Empty { get; } = new([]);

    public bool IsEmpty => _ranges.Count == 0;

    public static KeyRangeSet Union(IEnumerable<KeyRangeSet> sets) => new(sets.SelectMany(static set => set._ranges));

    public bool Contains(ReadOnlySpan<byte> key) => IndexOf(key) >= 0;

    /// <summary>Whether the set contains the start and all keys before the end. An empty end means no bound.</summary>
    public bool Contains(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        IndexOf(start) is >= 0 and var index && (end.IsEmpty ? _ranges[index].End.IsEmpty : Reaches(_ranges[index].End.Span, end));

    /// <summary>Returns the parts of a range that the set contains, in order.</summary>
    public IEnumerable<KeyRange> Intersect(KeyRange range) => _ranges
        .Select(own => new KeyRange(
            range.Namespace,
            own.Start.Span.SequenceCompareTo(range.Start.Span) > 0 ? own.Start : range.Start,
            !range.End.IsEmpty && Reaches(own.End.Span, range.End.Span) ? range.End : own.End))
        .Where(static part => !part.IsEmpty);

    private static bool Reaches(ReadOnlySpan<byte> end, ReadOnlySpan<byte> key) => end.IsEmpty || end.SequenceCompareTo(key) >= 0;

    private int IndexOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _ranges.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var (start, end) = _ranges[middle];
            if (key.SequenceCompareTo(start.Span) < 0)
            {
                high = middle - 1;
            }
            else if (end.IsEmpty || key.SequenceCompareTo(end.Span) < 0)
            {
                return middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return -1;
    }
}
