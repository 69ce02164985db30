using System.Collections.Immutable;
using OrleansStore.Buckets.Identity;
using OrleansStore.Diagnostics;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the results of writes, outcome queries and single-key reads.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// advice    0 for none, else v: 1 more than the milliseconds to wait (0..3,600,000)
/// write     status 1 | revision v | durable copies v (0..65,535) | advice
///           | PreconditionFailed: index of the failed guard 1 (0..127)
///           | Applied, NotFound: count v (0..128), outcome 1 each; Read, Incremented: and a step;
///             only to peers of feature level 3 or later
///           | OutOfRange, NotANumber: index of the failed step 1 (0..127)
///           | MemoryFull: used v | limit v; only to peers of feature level 2 or later
///           | DuplicateValue, InvalidDocument: length v, bytes (Buckets' RefusalCodec)
///           256 is added to the count of outcomes if the second branch of the transaction was performed
/// ordered   status 1, Applied or PreconditionFailed, plus 128 | revision v | durable copies v | advice | OrderedResultCodec
/// indexes   64 | length v, bytes: the needed claims, or the result of a step on indexes | write
/// noted     65 | length v (0..1,800), note (Intent) | write; from feature level 10
/// step      options 1: bit 0 a number follows, bit 1 there was more, bit 2 the result is compacted, others 0 | [number 8] | count v (0..1,000),
///             records (RecordCodec)
/// outcome   status 1 | Applied, Rejected: write, of a status that fits
/// read      status 1 | revision v | applied index v | advice | Found: record (RecordCodec)
/// </code>
/// The Buckets project stores results in a different format, which covers only decided writes and has no copy count or retry delay.
/// </remarks>
internal static class ResultCodec
{
    private const uint OtherwiseMark = 256;
    private const byte OrderedMark = 128;
    private const byte IndexDataMark = 64;
    private const byte NoteMark = 65;

    public static void Write(ref WireWriter writer, WriteResult result)
    {
        var hasOutcomes = result.Status is WriteStatus.Applied or WriteStatus.NotFound;
        Invariant.Check(IsKnown(result.Status), $"write status {result.Status}");
        Invariant.Check(
            (result.FailedGuard is not null) == (result.Status == WriteStatus.PreconditionFailed), $"{result.Status} with failed guard {result.FailedGuard}");
        Invariant.Check(
            (result.FailedStep is not null) == (result.Status is WriteStatus.OutOfRange or WriteStatus.NotANumber),
            $"{result.Status} with failed step {result.FailedStep}");
        Invariant.Check(hasOutcomes || result.Operations.IsEmpty, $"{result.Status} with {result.Operations.Length} outcomes");
        Invariant.Check(result.DurableCopies is >= 0 and <= ushort.MaxValue, $"{result.DurableCopies} durable copies");
        if (result.IndexData is { } data)
        {
            writer.Byte(IndexDataMark);
            writer.Counted(data);
        }
        else if (result.Note is { } note)
        {
            writer.Byte(NoteMark);
            writer.Counted(note);
        }

        writer.Byte((byte)((byte)result.Status | (result.Ordered is null ? 0 : OrderedMark)));
        writer.Varint(result.Revision.Value);
        writer.Varint((uint)result.DurableCopies);
        WriteAdvice(ref writer, result.RetryAfter);
        if (result.Ordered is { } ordered)
        {
            OrderedResultCodec.Write(ref writer, ordered);
            return;
        }

        if (result.FailedGuard is { } guard)
        {
            writer.Byte((byte)guard);
        }

        if (result.FailedStep is { } step)
        {
            writer.Byte((byte)step);
        }

        if (result.Status is WriteStatus.DuplicateValue or WriteStatus.InvalidDocument)
        {
            writer.Counted(RefusalCodec.Encode(result.Refusal));
        }

        if (result.Status == WriteStatus.MemoryFull)
        {
            var memory = result.Memory ?? default;
            writer.Varint((ulong)memory.UsedBytes);
            writer.Varint((ulong)memory.LimitBytes);
        }

        if (!hasOutcomes)
        {
            return;
        }

        writer.Varint((uint)result.Operations.Length + (result.Succeeded ? 0u : OtherwiseMark));
        for (var i = 0; i < result.Operations.Length; i++)
        {
            writer.Byte((byte)result.Operations[i]);
            if (StepResult.IsGivenWith(result.Operations[i]))
            {
                StepResultCodec.Write(ref writer, result.Steps[i]);
            }
        }
    }

    public static WriteResult ReadWrite(ref WireReader reader)
    {
        if (reader.Rest is [NoteMark, ..])
        {
            _ = reader.Byte("mark of a note");
            var note = reader.Counted("note", 0, Intent.MaxNoteBytes).ToArray();
            return ReadPlainWrite(ref reader) with { Note = note };
        }

        if (reader.Rest is not [IndexDataMark, ..])
        {
            return ReadPlainWrite(ref reader);
        }

        _ = reader.Byte("mark of index data");
        var data = reader.Counted("index data", 0, WireLimits.MaxPayloadBytes).ToArray();
        return ReadPlainWrite(ref reader) with { IndexData = data };
    }

    private static WriteResult ReadPlainWrite(ref WireReader reader)
    {
        var isOrdered = reader.Rest is [var mark, ..] && (WriteStatus)(mark ^ OrderedMark) is WriteStatus.Applied or WriteStatus.PreconditionFailed;
        var status = (WriteStatus)(isOrdered ? reader.Byte("write status") ^ OrderedMark : reader.Enum("write status", (byte)WriteStatus.ClaimsNeeded));
        var revision = new Revision(reader.Varint("revision"));
        var copies = reader.Count("durable copies", 0, ushort.MaxValue);
        var result = new WriteResult(status, revision) { DurableCopies = copies, RetryAfter = ReadAdvice(ref reader) };
        switch (status)
        {
            case var _ when isOrdered:
                return result with { FailedGuard = status == WriteStatus.PreconditionFailed ? 0 : null, Ordered = OrderedResultCodec.Read(ref reader) };
            case WriteStatus.PreconditionFailed:
                var guard = reader.Byte("failed guard");
                reader.Require(guard < StoreLimits.MaxGuards, "failed guard", guard);
                return result with { FailedGuard = guard };
            case WriteStatus.Applied or WriteStatus.NotFound:
                return ReadOutcomes(ref reader, result);
            case WriteStatus.OutOfRange or WriteStatus.NotANumber:
                var step = reader.Byte("failed step");
                reader.Require(step < StoreLimits.MaxOperations, "failed step", step);
                return result with { FailedStep = step };
            case WriteStatus.DuplicateValue or WriteStatus.InvalidDocument:
                return result with { Refusal = RefusalCodec.Decode(reader.Counted("refusal", 0, RefusalCodec.MaxBytes).Span) };
            case WriteStatus.MemoryFull:
                return result with
                {
                    Memory = new MemoryUsage((long)reader.Varint("used memory", 0, long.MaxValue), (long)reader.Varint("memory limit", 0, long.MaxValue))
                };
            default:
                return result;
        }
    }

    public static void Write(ref WireWriter writer, OutcomeResult result)
    {
        var fits = Fits(result.Status, result.Result?.Status);
        Invariant.Check(fits, $"outcome {result.Status} with a result of {result.Result?.Status}");
        writer.Byte((byte)result.Status);
        if (result.Result is { } write)
        {
            Write(ref writer, write);
        }
    }

    public static OutcomeResult ReadOutcome(ref WireReader reader)
    {
        var status = (OutcomeStatus)reader.Enum("outcome status", (byte)OutcomeStatus.Unknown);
        var result = status is OutcomeStatus.Applied or OutcomeStatus.Rejected ? ReadWrite(ref reader) : null;
        reader.Require(Fits(status, result?.Status), "write status", (ulong)(result?.Status ?? 0));
        return new OutcomeResult(status, result);
    }

    public static void Write(ref WireWriter writer, ReadResult result)
    {
        Invariant.Check((result.Record is not null) == (result.Status == ReadStatus.Found), $"read status {result.Status}");
        writer.Byte((byte)result.Status);
        writer.Varint(result.Revision.Value);
        writer.Varint(result.AppliedIndex.Value);
        WriteAdvice(ref writer, result.RetryAfter);
        if (result.Record is { } record)
        {
            RecordCodec.Write(ref writer, record);
        }
    }

    public static ReadResult ReadRead(ref WireReader reader)
    {
        var status = (ReadStatus)reader.Enum("read status", (byte)ReadStatus.Throttled);
        var revision = new Revision(reader.Varint("revision"));
        var applied = new LogIndex(reader.Varint("applied index"));
        var advice = ReadAdvice(ref reader);
        var record = status == ReadStatus.Found ? RecordCodec.Read(ref reader) : null;
        return new ReadResult(status, record, revision, applied) { RetryAfter = advice };
    }

    public static void WriteAdvice(ref WireWriter writer, TimeSpan? retryAfter)
    {
        if (retryAfter is not { } delay)
        {
            writer.Varint(0);
            return;
        }

        // Round up: retrying slightly late is harmless.
        var ticks = Math.Clamp(delay.Ticks, 0, WireLimits.MaxRetryAfter.Ticks);
        writer.Varint(1 + (ulong)((ticks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond));
    }

    public static TimeSpan? ReadAdvice(ref WireReader reader)
    {
        var milliseconds = reader.Varint("retry after", 0, 1 + (ulong)WireLimits.MaxRetryAfter.TotalMilliseconds);
        return milliseconds == 0 ? null : TimeSpan.FromMilliseconds((long)milliseconds - 1);
    }

    private static bool IsKnown(WriteStatus status) => status is >= WriteStatus.Applied and <= WriteStatus.ClaimsNeeded;

    private static bool Fits(OutcomeStatus outcome, WriteStatus? write) => outcome switch
    {
        OutcomeStatus.Applied => write == WriteStatus.Applied,
        OutcomeStatus.Rejected =>
            write is WriteStatus.PreconditionFailed or WriteStatus.NotFound or WriteStatus.OutOfRange or WriteStatus.NotANumber or WriteStatus.LockLost
                or WriteStatus.LockHeld or WriteStatus.LeaseLimit or WriteStatus.LeaseEnded or WriteStatus.RangeTooLarge or WriteStatus.DuplicateValue
                or WriteStatus.InvalidDocument,
        >= OutcomeStatus.NeverApplied and <= OutcomeStatus.Unknown => write is null,
        _ => false,
    };

    private static WriteResult ReadOutcomes(ref WireReader reader, WriteResult result)
    {
        var mark = reader.Count("outcome count", 0, (int)OtherwiseMark + StoreLimits.MaxOperations);
        var succeeded = mark < OtherwiseMark;
        var count = succeeded ? mark : mark - (int)OtherwiseMark;
        reader.Require(count <= StoreLimits.MaxOperations && (succeeded || result.Status == WriteStatus.Applied), "outcome count", (uint)mark);
        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>(count);
        StepResult[]? steps = null;
        for (var i = 0; i < count; i++)
        {
            outcomes.Add((OperationOutcome)reader.Enum("outcome", (byte)OperationOutcome.RangeDeleted));
            if (StepResult.IsGivenWith(outcomes[i]))
            {
                (steps ??= new StepResult[count])[i] = StepResultCodec.Read(ref reader, outcomes[i]);
            }
        }

        return result with { Succeeded = succeeded, Operations = outcomes.MoveToImmutable(), Steps = steps is null ? [] : [.. steps] };
    }
}
