using System.Collections.Immutable;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes history requests and their responses.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// request   options 1: bit 0 may wait, bit 1 a range follows, bit 2 an offset follows, bit 3 omits previous records, others 0 | from v
///             | [offset v] | [namespace v | start: length v, bytes | end: length v, bytes]
/// answer    [5 | founding bits 1 | splits v | the revision of each v]
///             | status 1, or 4 for a piece that was read and the next offset v | through v | oldest v | applied index v | Read: count v, revisions
/// revision  revision v, above the one before | time 8, Unix milliseconds | count v, at least 1, changes
/// change    kind 1, with bit 6 if the previous record follows, bit 7 if it existed but is not known | Put: record (RecordCodec),
///             else: key (RecordCodec) | [previous record]
/// </code>
/// </remarks>
internal static class HistoryCodec
{
    // One revision may exceed the size limit of a response: it holds all changes of a transaction, and the records that expired with it.
    private const int MaxChangesPerRevision = 64 * 1024;
    private const byte MayWait = 1;
    private const byte WithRange = 2;
    private const byte WithOffset = 4;
    private const byte OmitsPrevious = 8;
    private const byte PieceStatus = 4;
    private const byte WithLineage = 5;
    private const byte WithPrevious = 64;
    private const byte LacksPrevious = 128;

    public static void Write(ref WireWriter writer, HistoryRequest request)
    {
        var pieces = request.Offset is null ? 0 : WithOffset | (request.OmitsPrevious ? OmitsPrevious : 0);
        writer.Byte((byte)(pieces | (request.Waits ? MayWait : 0) | (request.Range is null ? 0 : WithRange)));
        writer.Varint(request.From.Value);
        if (request.Offset is { } offset)
        {
            writer.Varint((uint)offset);
        }

        if (request.Range is { } range)
        {
            writer.Varint(range.Namespace.Value);
            writer.Counted(range.Start.Span);
            writer.Counted(range.End.Span);
        }
    }

    public static HistoryRequest ReadRequest(ref WireReader reader, MonotonicTime deadline)
    {
        var options = reader.Options("history options", MayWait | WithRange | WithOffset | OmitsPrevious);
        reader.Require((options & (WithOffset | OmitsPrevious)) != OmitsPrevious, "history options", options);
        var waits = (options & MayWait) != 0;
        var from = new Revision(reader.Varint("from"));
        var request = new HistoryRequest(null, from, waits, deadline)
        {
            Offset = (options & WithOffset) == 0 ? null : (int)reader.Varint("offset", 0, int.MaxValue),
            OmitsPrevious = (options & OmitsPrevious) != 0,
        };
        if ((options & WithRange) == 0)
        {
            return request;
        }

        var space = RecordCodec.ReadNamespace(ref reader);
        var start = reader.Counted("start", 0, StoreLimits.MaxKeyBytes + 1);
        var end = reader.Counted("end", 0, StoreLimits.MaxKeyBytes + 1);
        return request with { Range = new KeyRange(space, start, end) };
    }

    public static void Write(ref WireWriter writer, HistoryAnswer answer)
    {
        Invariant.Check(answer.Status == HistoryAnswerStatus.Read || answer.Changes.IsEmpty, $"{answer.Status} with {answer.Changes.Length} revisions");
        if (answer.Lineage.Count > 0)
        {
            Write(ref writer, answer.Lineage);
        }

        writer.Byte(answer.NextOffset > 0 ? PieceStatus : (byte)answer.Status);
        if (answer.NextOffset > 0)
        {
            writer.Varint((uint)answer.NextOffset);
        }

        writer.Varint(answer.Through.Value);
        writer.Varint(answer.Oldest.Value);
        writer.Varint(answer.Applied.Value);
        if (answer.Status != HistoryAnswerStatus.Read)
        {
            return;
        }

        writer.Varint((uint)answer.Changes.Length);
        foreach (var revision in answer.Changes)
        {
            writer.Varint(revision.Revision.Value);
            writer.Fixed64((ulong)revision.Time.UnixMilliseconds);
            writer.Varint((uint)revision.Changes.Length);
            foreach (var change in revision.Changes)
            {
                writer.Byte((byte)((byte)change.Kind | (change.Previous is null ? 0 : WithPrevious) | (change.LacksPrevious ? LacksPrevious : 0)));
                if (change.Record is { } record)
                {
                    RecordCodec.Write(ref writer, record);
                }
                else
                {
                    RecordCodec.WriteKey(ref writer, change.Key);
                }

                if (change.Previous is { } previous)
                {
                    RecordCodec.Write(ref writer, previous);
                }
            }
        }
    }

    public static HistoryAnswer ReadAnswer(ref WireReader reader)
    {
        var code = reader.Enum("history status", WithLineage);
        var lineage = code == WithLineage ? ReadLineage(ref reader) : Lineage.None;
        code = code == WithLineage ? reader.Enum("history status", PieceStatus) : code;
        var status = code == PieceStatus ? HistoryAnswerStatus.Read : (HistoryAnswerStatus)code;
        var nextOffset = code == PieceStatus ? (int)reader.Varint("next offset", 1, int.MaxValue) : 0;
        var through = new Revision(reader.Varint("through"));
        var oldest = new Revision(reader.Varint("oldest"));
        var applied = new LogIndex(reader.Varint("applied index"));
        if (status != HistoryAnswerStatus.Read)
        {
            return new HistoryAnswer(status, [], through, oldest, applied) { Lineage = lineage };
        }

        var count = reader.Count("revision count", 0, HistoryRequest.MaxChanges);
        reader.Require(nextOffset == 0 || count == 1, "revision count of a piece", (ulong)count);
        var revisions = ImmutableArray.CreateBuilder<RevisionChanges>(count);
        var last = Revision.None;
        for (var i = 0; i < count; i++)
        {
            var revision = ReadRevision(ref reader);
            reader.Require(revision.Revision > last && revision.Revision <= through, "revision", revision.Revision.Value);
            last = revision.Revision;
            revisions.Add(revision);
        }

        return new HistoryAnswer(status, revisions.MoveToImmutable(), through, oldest, applied) { NextOffset = nextOffset, Lineage = lineage };
    }

    private static void Write(ref WireWriter writer, Lineage lineage)
    {
        writer.Byte(WithLineage);
        writer.Byte(lineage.FoundingBits);
        writer.Varint((uint)lineage.Count);
        foreach (var revision in lineage.Revisions)
        {
            writer.Varint(revision.Value);
        }
    }

    private static Lineage ReadLineage(ref WireReader reader)
    {
        var foundingBits = reader.Count("founding bits", 0, HashRange.MaxBits - 1);
        var revisions = new Revision[reader.Count("splits", 1, HashRange.MaxBits - foundingBits)];
        for (var i = 0; i < revisions.Length; i++)
        {
            revisions[i] = new Revision(reader.Varint("revision of a split", 1, ulong.MaxValue));
        }

        return new Lineage((byte)foundingBits, [.. revisions]);
    }

    private static RevisionChanges ReadRevision(ref WireReader reader)
    {
        var revision = new Revision(reader.Varint("revision", 1, ulong.MaxValue));
        var time = reader.Time("time", allowZero: true);
        var count = reader.Count("change count", 1, MaxChangesPerRevision);
        var changes = ImmutableArray.CreateBuilder<RecordChange>();
        for (var i = 0; i < count; i++)
        {
            changes.Add(ReadChange(ref reader, revision));
        }

        return new RevisionChanges(revision, time, changes.DrainToImmutable());
    }

    private static RecordChange ReadChange(ref WireReader reader, Revision revision)
    {
        var mark = reader.Byte("change kind");
        var kind = (RecordChangeKind)(mark & ~(WithPrevious | LacksPrevious));
        reader.Require(kind != 0 && (mark & (WithPrevious | LacksPrevious)) != (WithPrevious | LacksPrevious), "change kind", mark);
        if (kind > RecordChangeKind.Expire)
        {
            throw new UnknownPayloadException($"Changes of kind {(byte)kind} are not known to this version.");
        }

        var record = kind == RecordChangeKind.Put ? RecordCodec.Read(ref reader) : null;
        reader.Require(record is null || record.ModifyRevision == revision, "modify revision", record?.ModifyRevision.Value ?? 0);
        var key = record?.Key ?? RecordCodec.ReadKey(ref reader);
        var previous = (mark & WithPrevious) != 0 ? RecordCodec.Read(ref reader) : null;

        // A revision can change a key twice. For example, two leases that end together both update the outbox of the same bucket.
        reader.Require(previous is null || (previous.Key == key && previous.ModifyRevision <= revision), "record before", previous?.ModifyRevision.Value ?? 0);
        return new RecordChange(kind, key, revision, record) { Previous = previous, LacksPrevious = (mark & LacksPrevious) != 0 };
    }
}
