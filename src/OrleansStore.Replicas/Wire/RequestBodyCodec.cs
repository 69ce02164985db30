using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Diagnostics;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the body at the end of a forwarded request.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// body      OverFileQuota 1 and OverQuota 1, each only if over that quota | request kind 1 | by kind:
/// Write     identity (Buckets' RequestIdCodec) | transaction (Buckets' TransactionCodec); RememberedWrite the same
/// Outcome   identity of a form other than None, answered up to = 0 | first sent: 0, or 1 and 8, Unix milliseconds | slots 8, if the key holds per slot
/// Read      consistency | key (RecordCodec)
/// Page      consistency | options 1: bit 0 with values, bits 1 and 2 the moment: 0 now, 1 a revision v, 2 a time 8,
///             3 what was deleted since a time 8, bit 3 with a delimiter, bit 4 with totals,
///             bit 5 descending (default namespace, no delimiter), bit 6 of an index, others 0
///           | namespace v | limit v (1..1,000) | bytes v (1..WireLimits.MaxPageBytes)
///           | prefix: length v, bytes | start: length v, bytes | end: length v, bytes | moment | [delimiter: length v (1..1,024), bytes]
///           | [index: length v, bytes (Buckets' IndexScanCodec)]
/// History   HistoryCodec
/// consistency  1; or 4 and a log index v: an eventual read of at least that index
/// Part      options 1: bit 0 waits, others 0 | a command of kind Prepare or Resolve (Buckets' CommandCodec)
/// Query     options 1: bit 0 a revision follows, bit 1 may be stale | [since v]
///           | transaction (Buckets' TransactionCodec)
/// Cut       CutCodec
/// </code>
/// </remarks>
internal static class RequestBodyCodec
{
    private const byte WithValues = 1;
    private const int MomentShift = 1;
    private const byte AtRevision = 1;
    private const byte AtTime = 2;
    private const byte DeletedSince = 3;
    private const byte WithDelimiter = 8;
    private const byte WithTotals = 16;
    private const byte Descending = 32;
    private const byte OfIndex = 64;
    private const byte WithSince = 1;
    private const byte MayBeStale = 2;

    // Used for bounded reads, and for eventual reads whose client passes the log index that it has seen.
    private const byte EventualAfter = (byte)ReadConsistency.Bounded;

    public static void Write(ref WireWriter writer, BucketRequest request)
    {
        if (request.IsOverFileQuota)
        {
            writer.Byte((byte)RequestKind.OverFileQuota);
        }

        if (request.IsOverQuota)
        {
            writer.Byte((byte)RequestKind.OverQuota);
        }

        switch (request)
        {
            case WriteRequest write:
                writer.Byte((byte)(write.RemembersRejection ? RequestKind.RememberedWrite : RequestKind.Write));
                WriteIdentity(ref writer, write.Identity);
                WriteTransaction(ref writer, write.Transaction);
                break;
            case OutcomeRequest outcome:
                writer.Byte((byte)RequestKind.Outcome);
                WriteOutcome(ref writer, outcome);
                break;
            case ReadRequest read:
                writer.Byte((byte)RequestKind.Read);
                WriteConsistency(ref writer, read.Consistency, read.After);
                RecordCodec.WriteKey(ref writer, read.Key);
                break;
            case PageRequest page:
                writer.Byte((byte)RequestKind.Page);
                WriteScan(ref writer, page.Scan, page.After);
                break;
            case HistoryRequest history:
                writer.Byte((byte)RequestKind.History);
                HistoryCodec.Write(ref writer, history);
                break;
            case CutRequest cut:
                writer.Byte((byte)RequestKind.Cut);
                CutCodec.Write(ref writer, cut);
                break;
            case PartRequest part:
                writer.Byte((byte)RequestKind.Part);
                writer.Byte((byte)(part.Waits ? 1 : 0));
                if (writer.TryNext(CommandCodec.Measure(part.Command), out var command))
                {
                    CommandCodec.Write(part.Command, command);
                }

                break;
            case QueryRequest query:
                writer.Byte((byte)RequestKind.Query);
                writer.Byte((byte)((query.Since is null ? 0 : WithSince) | (query.MayBeStale ? MayBeStale : 0)));
                if (query.Since is { } since)
                {
                    writer.Varint(since.Value);
                }

                WriteTransaction(ref writer, query.Transaction);
                break;
            default:
                throw new ArgumentException($"Requests of type {request.GetType().Name} cannot be forwarded.", nameof(request));
        }
    }

    /// <summary>Reads the rest of a request.</summary>
    /// <param name="reader">A reader positioned at the request kind.</param>
    /// <param name="memory">The whole buffer of <paramref name="reader"/>. The request refers to this memory.</param>
    /// <param name="deadline">The request's deadline by the local clock.</param>
    /// <exception cref="ArgumentException">The bytes break a rule of requests.</exception>
    /// <exception cref="UnknownCommandException">A part of a transaction or request id is not known to this version.</exception>
    public static BucketRequest Read(ref WireReader reader, ReadOnlyMemory<byte> memory, MonotonicTime deadline)
    {
        var kind = (RequestKind)reader.Enum("request kind", (byte)RequestKind.Cut);
        var isOverFileQuota = kind == RequestKind.OverFileQuota;
        kind = isOverFileQuota ? (RequestKind)reader.Enum("request kind", (byte)RequestKind.OverQuota) : kind;
        var isOverQuota = kind == RequestKind.OverQuota;
        kind = isOverQuota ? (RequestKind)reader.Enum("request kind", (byte)RequestKind.Query) : kind;
        if (isOverQuota || isOverFileQuota)
        {
            reader.Require(kind is RequestKind.Write or RequestKind.RememberedWrite or RequestKind.Part, "kind of a request over its quota", (ulong)kind);
        }

        if (kind is RequestKind.Write or RequestKind.RememberedWrite)
        {
            var identity = ReadIdentity(ref reader);
            return new WriteRequest(identity, TransactionCodec.Decode(memory[reader.Offset..]), deadline, kind == RequestKind.RememberedWrite)
            {
                IsOverQuota = isOverQuota,
                IsOverFileQuota = isOverFileQuota,
            };
        }

        if (kind == RequestKind.Part)
        {
            var waits = reader.Options("part options", 1) == 1;
            var command = CommandCodec.Decode(memory[reader.Offset..]);
            reader.Require(command is PrepareCommand or ResolveCommand, "command kind", (ulong)command.Kind);
            return new PartRequest(command, waits, deadline) { IsOverQuota = isOverQuota, IsOverFileQuota = isOverFileQuota };
        }

        if (kind == RequestKind.Query)
        {
            var options = reader.Options("query options", WithSince | MayBeStale);
            Revision? since = (options & WithSince) != 0 ? new Revision(reader.Varint("revision")) : null;
            var transaction = TransactionCodec.Decode(memory[reader.Offset..]);
            reader.Require(transaction.IsReadOnly, "changes of a query", 1);
            return new QueryRequest(transaction, since, deadline) { MayBeStale = (options & MayBeStale) != 0 };
        }

        BucketRequest request = kind switch
        {
            RequestKind.Outcome => ReadOutcome(ref reader, deadline),
            RequestKind.Read => ReadRead(ref reader, deadline),
            RequestKind.History => HistoryCodec.ReadRequest(ref reader, deadline),
            RequestKind.Cut => CutCodec.ReadRequest(ref reader, deadline),
            _ => ReadPage(ref reader, deadline),
        };
        reader.RequireEnd();
        return request;
    }

    private static void WriteTransaction(ref WireWriter writer, Transaction transaction)
    {
        if (writer.TryNext(TransactionCodec.Measure(transaction), out var next))
        {
            TransactionCodec.Write(transaction, next);
        }
    }

    private static void WriteConsistency(ref WireWriter writer, ReadConsistency consistency, LogIndex after)
    {
        Invariant.Check(consistency <= ReadConsistency.Uncommitted && Enum.IsDefined(consistency), $"consistency {consistency}");
        Invariant.Check(after == LogIndex.None || consistency == ReadConsistency.Eventual, $"{consistency} read after {after}");
        writer.Byte(after == LogIndex.None ? (byte)consistency : EventualAfter);
        if (after != LogIndex.None)
        {
            writer.Varint(after.Value);
        }
    }

    private static (ReadConsistency Consistency, LogIndex After) ReadConsistencyOf(ref WireReader reader)
    {
        var value = reader.Enum("consistency", EventualAfter);
        return value == EventualAfter
            ? (ReadConsistency.Eventual, new LogIndex(reader.Varint("log index", 1, ulong.MaxValue)))
            : ((ReadConsistency)value, LogIndex.None);
    }

    private static void WriteIdentity(ref WireWriter writer, RequestIdentity identity)
    {
        if (writer.TryNext(RequestIdCodec.Measure(identity), out var next))
        {
            RequestIdCodec.Write(identity, next);
        }
    }

    private static RequestIdentity ReadIdentity(ref WireReader reader)
    {
        var identity = RequestIdCodec.Decode(reader.Rest, out var length);
        _ = reader.Take(length, "request id");
        return identity;
    }

    private static void WriteOutcome(ref WireWriter writer, OutcomeRequest outcome)
    {
        if (outcome.RequestId.Form == RequestIdForm.None)
        {
            throw new ArgumentException("An outcome query needs a request id.", nameof(outcome));
        }

        if (outcome.FirstSent is { IsStorable: false })
        {
            throw new ArgumentException($"The time {outcome.FirstSent} cannot be sent.", nameof(outcome));
        }

        WriteIdentity(ref writer, new RequestIdentity(outcome.RequestId) { IsPerSlot = outcome.Slots is not null });
        writer.Byte((byte)(outcome.FirstSent is null ? 0 : 1));
        if (outcome.FirstSent is { } firstSent)
        {
            writer.Fixed64((ulong)firstSent.UnixMilliseconds);
        }

        if (outcome.Slots is { } slots)
        {
            writer.Fixed64(slots.Bits);
        }
    }

    private static OutcomeRequest ReadOutcome(ref WireReader reader, MonotonicTime deadline)
    {
        var identity = ReadIdentity(ref reader);
        reader.Require(identity.Id.Form != RequestIdForm.None, "request id form", (ulong)identity.Id.Form);
        reader.Require(identity.AnsweredUpTo == 0, "answered up to", identity.AnsweredUpTo);
        var hasFirstSent = reader.Options("first sent", 1) == 1;
        return new OutcomeRequest(identity.Id, hasFirstSent ? reader.Time("first sent", allowZero: true) : null, deadline)
        {
            Slots = identity.IsPerSlot ? new SlotSet(reader.Fixed64("slots")) : null,
        };
    }

    private static ReadRequest ReadRead(ref WireReader reader, MonotonicTime deadline)
    {
        var (consistency, after) = ReadConsistencyOf(ref reader);
        return new ReadRequest(RecordCodec.ReadKey(ref reader), consistency, deadline) { After = after };
    }

    internal static void WriteScan(ref WireWriter writer, ScanRequest scan, LogIndex after)
    {
        WriteConsistency(ref writer, scan.Consistency, after);
        var moment = scan.Moment.IsNow ? 0 : scan.Moment.Time is null ? AtRevision : scan.Moment.ShowsDeleted ? DeletedSince : AtTime;
        writer.Byte((byte)((scan.IncludeValues ? WithValues : 0) | (moment << MomentShift) | (scan.Delimiter.IsEmpty ? 0 : WithDelimiter)
            | (scan.IncludeTotals ? WithTotals : 0) | (scan.IsDescending ? Descending : 0) | (scan.Index is null ? 0 : OfIndex)));
        writer.Varint(scan.Namespace.Value);
        writer.Varint((uint)scan.Limit);
        writer.Varint((uint)Math.Min(scan.MaxBytes, WireLimits.MaxPageBytes));
        writer.Counted(scan.Prefix.Span);
        writer.Counted(scan.Start.Span);
        writer.Counted(scan.End.Span);
        if (scan.Moment.Time is { } time)
        {
            writer.Fixed64((ulong)time.UnixMilliseconds);
        }
        else if (moment == AtRevision)
        {
            writer.Varint(scan.Moment.Revision.Value);
        }

        if (!scan.Delimiter.IsEmpty)
        {
            writer.Counted(scan.Delimiter.Span);
        }

        if (scan.Index is { } index)
        {
            writer.Counted(IndexScanCodec.Encode(index));
        }
    }

    internal static PageRequest ReadPage(ref WireReader reader, MonotonicTime deadline)
    {
        var (consistency, after) = ReadConsistencyOf(ref reader);
        var options = reader.Options("page options", WithValues | (DeletedSince << MomentShift) | WithDelimiter | WithTotals | Descending | OfIndex);
        var includeValues = (options & WithValues) != 0;
        var space = RecordCodec.ReadNamespace(ref reader);
        reader.Require((options & Descending) == 0 || (space == NamespaceId.Default && (options & WithDelimiter) == 0), "page options", options);
        var limit = reader.Count("limit", 1, ScanRequest.MaxLimit);
        var maxBytes = reader.Count("page bytes", 1, WireLimits.MaxPageBytes);
        var prefix = reader.Counted("prefix", 0, space.MaxKeyBytes);
        var start = reader.Counted("start", 0, space.MaxKeyBytes + 1);
        var end = reader.Counted("end", 0, space.MaxKeyBytes + 1);
        var scan = new ScanRequest(space, prefix, start, end, limit, maxBytes, includeValues, consistency)
        {
            Moment = ReadMomentOf(ref reader, (options >> MomentShift) & DeletedSince),
            IncludeTotals = (options & WithTotals) != 0,
            IsDescending = (options & Descending) != 0,
            Delimiter = (options & WithDelimiter) == 0 ? default : reader.Counted("delimiter", 1, StoreLimits.MaxKeyBytes),
            Index = (options & OfIndex) == 0 ? null : IndexScanCodec.Decode(reader.Counted("index", 1, WireLimits.MaxPayloadBytes)),
        };
        return new PageRequest(scan, deadline) { After = after };
    }

    private static ReadMoment ReadMomentOf(ref WireReader reader, int kind) => kind switch
    {
        AtRevision => ReadMoment.At(new Revision(reader.Varint("revision", 1, ulong.MaxValue))),
        AtTime => ReadMoment.At(reader.Time("time", allowZero: true)),
        DeletedSince => ReadMoment.DeletedSince(reader.Time("time", allowZero: true)),
        _ => default,
    };
}
