using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>The form of a history in tables. Its entries are never removed: merges drop those of compacted revisions.</summary>
/// <remarks>
/// <code>
/// keys big-endian, values little-endian
/// Events     revision 8 | number in the revision 4   kind 1 | time 8 | record length 4 | packed record | previous packed record, if any
/// Revisions  last revision 8 | 0 4                   for up to 128 revisions: revision 8 | time 8 | events 4 | bytes 8
/// </code>
/// </remarks>
internal static class HistoryEntries
{
    public const int SummariesPerEntry = 128;

    /// <summary>The most bytes that an event needs in addition to its <see cref="ChangeEvent.SizeBytes"/>.</summary>
    public const int OverheadBytes = KeyBytes + SummaryBytes;

    private const int KeyBytes = 13;
    private const int EventHeaderBytes = 13;
    private const int SummaryBytes = 28;

    /// <summary>Returns the keys below which the entries are compacted.</summary>
    public static ImmutableArray<byte[]> FloorsOf(Revision compacted) =>
        [WriteKey(new byte[KeyBytes], TableSection.Events, compacted.Next), WriteKey(new byte[KeyBytes], TableSection.Revisions, compacted.Next)];

    /// <summary>Encodes the events that have not been flushed.</summary>
    /// <param name="history">The history.</param>
    /// <param name="begun">The part of a revision that earlier flushes have written without its summary.</param>
    /// <param name="isComplete">Whether the last revision has all its events.</param>
    /// <param name="buffer">Holds each value.</param>
    public static IEnumerable<TableChange> ListChanges(HistoryView history, RevisionSummary begun, bool isComplete, ArrayBufferWriter<byte> buffer) =>
        ListChanges(
            history.Resident.From(Revision.None, needsValues: HistoryView.NoValues), history.ListUnflushed(begun).SkipLast(isComplete ? 0 : 1), begun, buffer);

    /// <summary>Encodes events, and then the summaries of their revisions.</summary>
    public static IEnumerable<TableChange> ListChanges(
        IEnumerable<ChangeEvent> events, IEnumerable<RevisionSummary> revisions, RevisionSummary begun, ArrayBufferWriter<byte> buffer)
    {
        var (key, revision, number) = (new byte[KeyBytes], begun.Revision, begun.Count - 1);
        foreach (var change in events)
        {
            (revision, number) = (change.Revision, change.Revision == revision ? number + 1 : 0);
            yield return Encode(WriteKey(key, TableSection.Events, revision, number), change, buffer);
        }

        foreach (var summaries in revisions.Chunk(SummariesPerEntry))
        {
            yield return new TableChange(WriteKey(key, TableSection.Revisions, summaries[^1].Revision), Encode(summaries, buffer), Weight: 0);
        }
    }

    /// <summary>Sums events or runs by revision, starting with a revision of which a part has been counted.</summary>
    public static IEnumerable<RevisionSummary> Summarize(IEnumerable<ChangeEvent> events, RevisionSummary begun = default)
    {
        using var cursor = events.GetEnumerator();
        for (var hasMore = cursor.MoveNext(); hasMore || begun.Count > 0; begun = default)
        {
            var summary = begun.Count > 0 ? begun : new RevisionSummary(cursor.Current.Revision, cursor.Current.Time, Count: 0, Bytes: 0);
            for (; hasMore && cursor.Current.Revision == summary.Revision; hasMore = cursor.MoveNext())
            {
                summary = summary with { Count = summary.Count + cursor.Current.Count, Bytes = summary.Bytes + cursor.Current.SizeBytes };
            }

            yield return summary;
        }
    }

    /// <inheritdoc cref="HistoryView.From"/>
    public static IEnumerable<ChangeEvent> ReadEvents(ITableSet tables, Revision from, int skip = 0, Predicate<ChangeEvent>? needsValues = null)
    {
        using var cursor = tables.Seek(WriteKey(new byte[KeyBytes], TableSection.Events, from, skip));
        while (cursor.MoveNext())
        {
            yield return needsValues is not null && cursor.TryGetOutline(out var outline) && DecodeEvent(outline, RecordHead.Of) is var heads
                && !needsValues(heads)
                ? heads
                : DecodeEvent(cursor.Value, static packed => new PackedRecord(packed.ToArray()));
        }
    }

    public static IEnumerable<RevisionSummary> ReadRevisions(ITableSet tables, Revision from)
    {
        using var cursor = tables.Seek(WriteKey(new byte[KeyBytes], TableSection.Revisions, from));
        while (cursor.MoveNext())
        {
            for (var offset = 0; offset < cursor.Value.Length; offset += SummaryBytes)
            {
                if (DecodeSummary(cursor.Value[offset..]) is var summary && summary.Revision >= from)
                {
                    yield return summary;
                }
            }
        }
    }

    /// <summary>Returns the places of the packed records in the value of an event. That of the previous one can be empty.</summary>
    public static (Range Record, Range Previous) FindRecords(ReadOnlySpan<byte> value)
    {
        var end = EventHeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(value[(EventHeaderBytes - sizeof(int))..]);
        return (EventHeaderBytes..end, end..);
    }

    private static byte[] WriteKey(byte[] key, TableSection section, Revision revision, int number = 0)
    {
        key[0] = (byte)section;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(1), revision.Value);
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(1 + sizeof(ulong)), number);
        return key;
    }

    private static TableChange Encode(byte[] key, ChangeEvent change, ArrayBufferWriter<byte> buffer)
    {
        var isHead = RecordHead.IsHead(change.Previous);
        var previous = isHead ? RecordHead.StartOf(change.Previous) : change.Previous.Bytes.Span;
        var previousOffset = EventHeaderBytes + change.Record.Bytes.Length;
        buffer.ResetWrittenCount();
        var value = buffer.GetMemory(previousOffset + previous.Length);
        var writer = new SpanWriter(value.Span);
        writer.Write((byte)change.Kind);
        writer.Write(change.Time);
        writer.Write((uint)change.Record.Bytes.Length);
        writer.Write(change.Record.Bytes.Span);
        writer.Write(previous);
        return new TableChange(key, value[..writer.Offset], Weight: 0)
        {
            Omitted = isHead ? RecordParts.PartOf(previous, previousOffset, RecordHead.LengthOf(change.Previous), isPrevious: true) : null,
        };
    }

    private static ReadOnlyMemory<byte> Encode(RevisionSummary[] summaries, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        var value = buffer.GetMemory(summaries.Length * SummaryBytes);
        var writer = new SpanWriter(value.Span);
        foreach (var summary in summaries)
        {
            writer.Write(summary.Revision.Value);
            writer.Write(summary.Time);
            writer.Write((uint)summary.Count);
            writer.Write((ulong)summary.Bytes);
        }

        return value[..writer.Offset];
    }

    private static ChangeEvent DecodeEvent(ReadOnlySpan<byte> value, Func<ReadOnlySpan<byte>, PackedRecord> copy)
    {
        var reader = new SpanReader(value, "A stored event");
        var (kind, time) = ((ChangeKind)reader.ReadByte("kind"), reader.ReadWallTime("time"));
        var record = reader.Take(reader.ReadLength("record length", 1, PackedRecord.MaxExtendedBytes), "record");
        return new ChangeEvent(kind, copy(record), time) { Previous = reader.Remaining == 0 ? default : copy(value[^reader.Remaining..]) };
    }

    private static RevisionSummary DecodeSummary(ReadOnlySpan<byte> value)
    {
        var reader = new SpanReader(value, "A stored revision");
        return new RevisionSummary(
            new Revision(reader.ReadUInt64("revision")), reader.ReadWallTime("time"), (int)reader.ReadUInt32("events"), (long)reader.ReadUInt64("bytes"));
    }
}
