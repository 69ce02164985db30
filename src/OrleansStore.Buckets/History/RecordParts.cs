using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>Finds the values of records in the entries of a flush, so that a record and its two events share one copy.</summary>
/// <remarks>The part is everything after the key of a packed record. Its origin is the entry that the record has, or had, among the records.</remarks>
internal static class RecordParts
{
    /// <param name="compacted">The last revision whose events the flush does not have.</param>
    public static PartFinder FinderFor(Revision compacted) => (change, minBytes) =>
        (TableSection)change.Key.Span[0] switch
        {
            TableSection.Records => FindInRecord(change.Key.Span, change.Value.Span, minBytes, compacted),
            TableSection.Events => FindInEvent(change.Value.Span, minBytes),
            _ => [],
        };

    /// <summary>Describes the part of a packed record.</summary>
    /// <param name="start">The record, at least up to the end of its key.</param>
    /// <param name="offset">Its position in the value of an event.</param>
    /// <param name="length">Its whole length.</param>
    /// <param name="isPrevious">Whether it is the previous record of that event.</param>
    public static ValuePart PartOf(ReadOnlySpan<byte> start, int offset, int length, bool isPrevious)
    {
        var (keyStart, keyEnd) = (PackedRecord.NamespaceOffset(start), PackedRecord.KeyEnd(start));
        byte[] origin = [(byte)TableSection.Records, .. start[keyStart..keyEnd], (byte)keyStart, .. start[..keyStart]];
        return new ValuePart(offset + keyEnd, length - keyEnd, origin, OriginKeyBytes: 1 + keyEnd - keyStart, MayBeStored: isPrevious);
    }

    private static ValuePart[] FindInRecord(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int minBytes, Revision compacted)
    {
        var start = 1 + value[0];
        if (value.Length - start < minBytes)
        {
            return [];
        }

        byte[] origin = PackedRecord.ModifyRevisionOf(value[1..]) > compacted ? [.. key, .. value[..start]] : [];
        return [new ValuePart(start, value.Length - start, origin, key.Length, MayBeStored: false)];
    }

    private static ValuePart[] FindInEvent(ReadOnlySpan<byte> value, int minBytes)
    {
        var (record, previous) = HistoryEntries.FindRecords(value);
        return (FindInPacked(value, record, minBytes, isPrevious: false), FindInPacked(value, previous, minBytes, isPrevious: true)) switch
        {
            ({ } first, { } second) => [first, second],
            ({ } first, null) => [first],
            (null, { } second) => [second],
            _ => [],
        };
    }

    private static ValuePart? FindInPacked(ReadOnlySpan<byte> value, Range range, int minBytes, bool isPrevious)
    {
        var packed = value[range];
        return packed.IsEmpty || packed.Length - PackedRecord.KeyEnd(packed) < minBytes ? null : PartOf(packed, range.Start.Value, packed.Length, isPrevious);
    }
}
