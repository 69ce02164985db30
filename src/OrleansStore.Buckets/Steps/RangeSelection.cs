using System.Collections.Immutable;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>The records that a <see cref="RangeQuery"/> selects from a range.</summary>
/// <param name="Records">The records after filters, sorting and limit. They end with the first one that makes them too large for a result.</param>
/// <param name="Count">The number of records in the range.</param>
/// <param name="HasMore">Whether the limit left out records.</param>
internal readonly record struct RangeSelection(ImmutableArray<StoreRecord> Records, long Count, bool HasMore)
{
    /// <param name="range">The records of the range, in key order.</param>
    /// <param name="query">The query.</param>
    /// <param name="find">Reads a record of the range again.</param>
    public static RangeSelection Of(IEnumerable<PackedRecord> range, RangeQuery query, Func<StoreKey, PackedRecord> find)
    {
        var limit = query.Limit == 0 ? int.MaxValue : (int)Math.Min(query.Limit, int.MaxValue);
        var isSorted = query is { OrderBy: RangeOrder.Key, Descending: false };
        var (best, bytes, count, matches) = (new List<Candidate>(), 0L, 0L, 0L);
        foreach (var record in range)
        {
            count++;
            if (query.CountOnly || !Passes(record, query) || ((matches++ >= limit || bytes > OrderedTransaction.MaxResultBytes) && isSorted))
            {
                continue;
            }

            var head = query.OrderBy != RangeOrder.Value ? default
                : query.KeysOnly && record.ValueBytes > PackedRecord.SmallValueBytes ? record.Value[..PackedRecord.SmallValueBytes].ToArray()
                : record.Value;
            best.Add(new Candidate(record.ToRecord(!query.KeysOnly), head));
            bytes += ResultBytesOf(best[^1].Record);
            if (!isSorted && (best.Count / 2 > limit || bytes > 2 * OrderedTransaction.MaxResultBytes))
            {
                (best, bytes) = KeepBest(best, limit, ComparerOf(query, find));
            }
        }

        best = isSorted ? best : KeepBest(best, limit, ComparerOf(query, find)).Best;
        return new RangeSelection([.. best.Select(static each => each.Record)], count, matches > limit);
    }

    /// <summary>The size that a record counts towards <see cref="OrderedTransaction.MaxResultBytes"/>.</summary>
    public static long ResultBytesOf(StoreRecord record) =>
        OrderedTransaction.ResultRecordOverheadBytes + record.Key.Bytes.Length + record.ContentType.Length + record.Value.Length;

    private static (List<Candidate> Best, long Bytes) KeepBest(List<Candidate> candidates, int limit, Comparer<Candidate> comparer)
    {
        // Order is a stable sort, so records with equal fields stay in key order.
        var (best, bytes) = (new List<Candidate>(), 0L);
        foreach (var candidate in candidates.Order(comparer).Take(limit).TakeWhile(_ => bytes <= OrderedTransaction.MaxResultBytes))
        {
            best.Add(candidate);
            bytes += ResultBytesOf(candidate.Record);
        }

        return (best, bytes);
    }

    private static bool Passes(PackedRecord record, RangeQuery query) =>
        IsWithin((long)record.CreateRevision.Value, query.MinCreateRevision, query.MaxCreateRevision)
        && IsWithin((long)record.ModifyRevision.Value, query.MinModifyRevision, query.MaxModifyRevision);

    private static bool IsWithin(long revision, long min, long max) => revision >= min && (max == 0 || revision <= max);

    private static Comparer<Candidate> ComparerOf(RangeQuery query, Func<StoreKey, PackedRecord> find) => Comparer<Candidate>.Create(
        (left, right) => query.Descending ? Compare(right, left, query.OrderBy, find) : Compare(left, right, query.OrderBy, find));

    private static int Compare(Candidate left, Candidate right, RangeOrder order, Func<StoreKey, PackedRecord> find) => order switch
    {
        RangeOrder.Key => left.Record.Key.CompareTo(right.Record.Key),
        RangeOrder.Version => left.Record.Version.CompareTo(right.Record.Version),
        RangeOrder.CreateRevision => left.Record.CreateRevision.Value.CompareTo(right.Record.CreateRevision.Value),
        RangeOrder.ModifyRevision => left.Record.ModifyRevision.Value.CompareTo(right.Record.ModifyRevision.Value),
        _ => left.Head.Span.SequenceCompareTo(right.Head.Span) is not 0 and var byHead ? byHead : left.ReadValue(find).SequenceCompareTo(right.ReadValue(find)),
    };

    /// <summary>A record as it would be returned, and the start of its value if the query sorts by that.</summary>
    private readonly record struct Candidate(StoreRecord Record, ReadOnlyMemory<byte> Head)
    {
        public ReadOnlySpan<byte> ReadValue(Func<StoreKey, PackedRecord> find) => (Head.Length == Record.ValueBytes ? Head : find(Record.Key).Value).Span;
    }
}
