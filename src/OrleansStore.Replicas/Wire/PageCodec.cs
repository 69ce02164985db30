using System.Collections.Immutable;
using OrleansStore.Diagnostics;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes a page of a scan.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// page   status 1 | revision v | applied index v | advice (ResultCodec)
///        | only if bit 7 of the status is set, on request: count v, current revision v, last dropped revision v, compaction mark v
///        | Compacted: first known revision v, its time 8, Unix milliseconds
///        | Found: count v (0..1,000), records (RecordCodec) | length of next v (0 for none, ..1,025), bytes
/// </code>
/// Records are of one namespace and in key order, and next comes after the last: a page that broke this would make a scan skip or repeat keys.
/// Bit 6 of the status reverses the order. It is set only in the answer to a descending scan.
/// </remarks>
internal static class PageCodec
{
    private const byte Descending = 64;
    private const byte WithTotals = 128;

    public static void Write(ref WireWriter writer, ScanPage page)
    {
        var isServed = page.Status == ReadStatus.Found;
        Invariant.Check(page.Status is >= ReadStatus.Found and <= ReadStatus.NotReached, $"page status {page.Status}");
        Invariant.Check(isServed || (page.Records.IsEmpty && page.Next is null), $"{page.Status} with {page.Records.Length} records");
        Invariant.Check(page.Records.Length <= ScanRequest.MaxLimit, $"a page with {page.Records.Length} records");
        Invariant.Check(page.Next is not { IsEmpty: true }, "nothing starts at the empty key");
        writer.Byte((byte)((byte)page.Status | (page.Totals is null ? 0 : WithTotals) | (page.IsDescending ? Descending : 0)));
        writer.Varint(page.Revision.Value);
        writer.Varint(page.AppliedIndex.Value);
        ResultCodec.WriteAdvice(ref writer, page.RetryAfter);
        if (page.Totals is { } totals)
        {
            writer.Varint((ulong)totals.Count);
            writer.Varint(totals.Current.Value);
            writer.Varint(totals.Dropped.Value);
            writer.Varint(totals.Mark.Value);
        }

        if (page.Status == ReadStatus.Compacted)
        {
            writer.Varint(page.Oldest.Revision.Value);
            writer.Fixed64((ulong)page.Oldest.Time.UnixMilliseconds);
        }

        if (!isServed)
        {
            return;
        }

        StoreRecord? previous = null;
        writer.Varint((uint)page.Records.Length);
        foreach (var record in page.Records)
        {
            Invariant.Check(Follows(record.Key, previous, page.IsDescending), "the records of a page are of one namespace and in key order");
            RecordCodec.Write(ref writer, record);
            previous = record;
        }

        Invariant.Check(IsNext(page.Next, previous, page.IsDescending), "the next page starts after this one");
        writer.Counted(page.Next is { } next ? next.Span : default);
    }

    public static ScanPage Read(ref WireReader reader)
    {
        var first = reader.Byte("page status");
        var (status, isDescending) = ((ReadStatus)(first & ~(WithTotals | Descending)), (first & Descending) != 0);
        reader.Require(status != 0, "page status", first);
        if (status > ReadStatus.NotReached)
        {
            throw new UnknownPayloadException($"The page status {first} is not known to this version.");
        }

        var revision = new Revision(reader.Varint("revision"));
        var applied = new LogIndex(reader.Varint("applied index"));
        var advice = ResultCodec.ReadAdvice(ref reader);
        PageTotals? totals = (first & WithTotals) == 0 ? null : ReadTotals(ref reader);
        if (status != ReadStatus.Found)
        {
            var oldest = status == ReadStatus.Compacted
                ? (new Revision(reader.Varint("oldest revision")), reader.Time("oldest time", allowZero: true))
                : default;
            return new ScanPage(status, [], null, revision, applied) { RetryAfter = advice, Oldest = oldest, Totals = totals, IsDescending = isDescending };
        }

        var records = ReadRecords(ref reader, isDescending);
        var bytes = reader.Counted("next", 0, isDescending ? StoreLimits.MaxKeyBytes : VersionKeys.MaxBytes + 1);

        // Without the explicit type, null would convert to an array and then to an empty memory.
        var next = bytes.IsEmpty ? default(ReadOnlyMemory<byte>?) : bytes;
        reader.Require(IsNext(next, records.IsEmpty ? null : records[^1], isDescending), "next", (uint)bytes.Length);
        return new ScanPage(status, records, next, revision, applied) { RetryAfter = advice, Totals = totals, IsDescending = isDescending };
    }

    private static PageTotals ReadTotals(ref WireReader reader) => new(
        (long)reader.Varint("count", 0, int.MaxValue),
        new Revision(reader.Varint("current revision")),
        new Revision(reader.Varint("dropped revision", 0, ulong.MaxValue - 1)),
        new Revision(reader.Varint("compaction mark")));

    private static ImmutableArray<StoreRecord> ReadRecords(ref WireReader reader, bool isDescending)
    {
        var count = reader.Count("record count", 0, ScanRequest.MaxLimit);
        var records = ImmutableArray.CreateBuilder<StoreRecord>(count);
        for (var i = 0; i < count; i++)
        {
            var record = RecordCodec.Read(ref reader);
            reader.Require(Follows(record.Key, i == 0 ? null : records[i - 1], isDescending), "order of records", (uint)i);
            records.Add(record);
        }

        return records.MoveToImmutable();
    }

    private static bool Follows(StoreKey key, StoreRecord? previous, bool isDescending) =>
        previous is null || (key.Namespace == previous.Key.Namespace && (isDescending ? key < previous.Key : key > previous.Key));

    private static bool IsNext(ReadOnlyMemory<byte>? next, StoreRecord? last, bool isDescending) =>
        next is not { } start || last is null || Math.Sign(start.Span.SequenceCompareTo(last.Key.Bytes.Span)) == (isDescending ? -1 : 1);
}
