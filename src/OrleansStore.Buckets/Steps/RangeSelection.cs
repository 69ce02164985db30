using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>The records that a <see cref="RangeQuery"/> selects from a range.</summary>
/// <param name="Records">The records after filters, sorting and limit.</param>
/// <param name="Count">The number of records in the range.</param>
/// <param name="HasMore">Whether the limit left out records.</param>
internal readonly record struct RangeSelection(List<PackedRecord> Records, long Count, bool HasMore)
{
    /// <param name="range">The records of the range, in key order.</param>
    /// <param name="query">The query.</param>
    public static RangeSelection Of(IEnumerable<PackedRecord> range, RangeQuery query)
    {
        var limit = query.Limit == 0 ? int.MaxValue : (int)Math.Min(query.Limit, int.MaxValue);
        var isSorted = query is { OrderBy: RangeOrder.Key, Descending: false };
        var (records, count, matches) = (new List<PackedRecord>(), 0L, 0L);
        foreach (var record in range)
        {
            count++;
            if (!query.CountOnly && Passes(record, query) && (matches++ < limit || !isSorted))
            {
                records.Add(record);
            }
        }

        // Order is a stable sort, so records with equal fields stay in key order.
        return new RangeSelection(isSorted ? records : [.. records.Order(ComparerOf(query)).Take(limit)], count, matches > limit);
    }

    private static bool Passes(PackedRecord record, RangeQuery query) =>
        IsWithin((long)record.CreateRevision.Value, query.MinCreateRevision, query.MaxCreateRevision)
        && IsWithin((long)record.ModifyRevision.Value, query.MinModifyRevision, query.MaxModifyRevision);

    private static bool IsWithin(long revision, long min, long max) => revision >= min && (max == 0 || revision <= max);

    private static Comparer<PackedRecord> ComparerOf(RangeQuery query) => Comparer<PackedRecord>.Create(
        (left, right) => query.Descending ? Compare(right, left, query.OrderBy) : Compare(left, right, query.OrderBy));

    private static int Compare(PackedRecord left, PackedRecord right, RangeOrder order) => order switch
    {
        RangeOrder.Key => left.Key.Span.SequenceCompareTo(right.Key.Span),
        RangeOrder.Version => left.Version.CompareTo(right.Version),
        RangeOrder.CreateRevision => left.CreateRevision.Value.CompareTo(right.CreateRevision.Value),
        RangeOrder.ModifyRevision => left.ModifyRevision.Value.CompareTo(right.ModifyRevision.Value),
        _ => left.Value.Span.SequenceCompareTo(right.Value.Span),
    };
}
