using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Identity;

/// <summary>Encodes the result of a decided request, so that a retry can return the original result.</summary>
/// <remarks>
/// <code>
/// little-endian
/// answer   status 1 | revision 8 | Applied, NotFound: count 1 (0..128), outcome 1 each; after Incremented: the number 8;
///                                      after RangeDeleted: 8, twice the number of deletions, plus 1 if more records remain
///                                | PreconditionFailed: index of the failed guard 1
///                                | OutOfRange, NotANumber: index of the failed step 1
///                                | DuplicateValue, InvalidDocument: RefusalCodec, to the end
///                                | NeverApplied, LockLost, LockHeld, LeaseLimit, LeaseEnded, RangeTooLarge: nothing
/// ordered  status 1, Applied or PreconditionFailed, plus 64 | revision 8 | OrderedAnswerCodec
/// noted    254 | length 4 (0..1,800), note (Intent) | answer; from feature level 10
/// </code>
/// 128 is added to the status if the second branch of the transaction ran. The results of read steps are not stored; a retry reads them again.
/// </remarks>
internal static class AnswerCodec
{
    /// <summary>The maximum size of an encoded result, in bytes.</summary>
    public const int MaxBytes = HeaderBytes + (OrderedAnswerCodec.MaxBytes > RefusalCodec.MaxBytes ? OrderedAnswerCodec.MaxBytes : RefusalCodec.MaxBytes);

    private const int HeaderBytes = 9;
    private const byte ElseBranchFlag = 128;
    private const byte OrderedFlag = 64;
    private const byte NoteFlag = 254;

    public static int Measure(WriteResult answer) => HeaderBytes + (answer.Note is { } note ? 1 + sizeof(uint) + note.Length : 0) + answer.Status switch
    {
        _ when answer.Ordered is { } ordered => OrderedAnswerCodec.Measure(ordered),
        WriteStatus.PreconditionFailed or WriteStatus.OutOfRange or WriteStatus.NotANumber => 1,
        WriteStatus.DuplicateValue or WriteStatus.InvalidDocument => RefusalCodec.Encode(answer.Refusal).Length,
        var status when HasNoDetails(status) => 0,
        _ => 1 + answer.Operations.Length + (sizeof(long)
            * (answer.Operations.AsSpan().Count(OperationOutcome.Incremented) + answer.Operations.AsSpan().Count(OperationOutcome.RangeDeleted))),
    };

    public static void Write(WriteResult answer, Span<byte> destination)
    {
        var writer = new SpanWriter(destination);
        if (answer.Note is { } note)
        {
            writer.Write(NoteFlag);
            writer.Write((uint)note.Length);
            writer.Write(note);
        }

        writer.Write((byte)((byte)answer.Status | (answer.Succeeded ? 0 : ElseBranchFlag) | (answer.Ordered is null ? 0 : OrderedFlag)));
        writer.Write(answer.Revision.Value);
        switch (answer.Status)
        {
            case var _ when answer.Ordered is { } ordered:
                OrderedAnswerCodec.Write(ref writer, ordered);
                break;
            case WriteStatus.PreconditionFailed:
                writer.Write((byte)answer.FailedGuard!.Value);
                break;
            case WriteStatus.OutOfRange or WriteStatus.NotANumber:
                writer.Write((byte)answer.FailedStep!.Value);
                break;
            case WriteStatus.DuplicateValue or WriteStatus.InvalidDocument:
                writer.Write(RefusalCodec.Encode(answer.Refusal));
                break;
            case var _ when HasNoDetails(answer.Status):
                break;
            default:
                WriteOutcomes(ref writer, answer);
                break;
        }

        writer.Finish();
    }

    /// <exception cref="CorruptionException">The bytes are not a valid result.</exception>
    public static WriteResult Read(ref SpanReader reader)
    {
        var mark = reader.ReadByte("status");
        if (mark != NoteFlag)
        {
            return Read(ref reader, mark);
        }

        var note = reader.Take(reader.ReadLength("note length", 0, Intent.MaxNoteBytes), "note").ToArray();
        return Read(ref reader, reader.ReadByte("status")) with { Note = note };
    }

    private static WriteResult Read(ref SpanReader reader, byte mark)
    {
        if ((WriteStatus)(mark ^ OrderedFlag) is var ofOrdered and (WriteStatus.Applied or WriteStatus.PreconditionFailed))
        {
            return ReadOrdered(ref reader, ofOrdered);
        }

        var status = (WriteStatus)(mark & ~ElseBranchFlag);
        var isDecided = HasNoDetails(status) || status is WriteStatus.DuplicateValue or WriteStatus.InvalidDocument
            || status is WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed or WriteStatus.OutOfRange or WriteStatus.NotANumber;
        reader.Require(isDecided && (mark < ElseBranchFlag || status == WriteStatus.Applied), "status", mark);
        var answer = new WriteResult(status, new Revision(reader.ReadUInt64("revision"))) { Succeeded = mark < ElseBranchFlag };
        switch (status)
        {
            case WriteStatus.PreconditionFailed:
                var guard = reader.ReadByte("failed guard");
                reader.Require(guard < StoreLimits.MaxGuards, "failed guard", guard);
                answer = answer with { FailedGuard = guard };
                break;
            case WriteStatus.OutOfRange or WriteStatus.NotANumber:
                var step = reader.ReadByte("failed step");
                reader.Require(step < StoreLimits.MaxOperations, "failed step", step);
                answer = answer with { FailedStep = step };
                break;
            case WriteStatus.DuplicateValue or WriteStatus.InvalidDocument:
                answer = answer with { Refusal = RefusalCodec.Decode(reader.Take(reader.Remaining, "refusal")) };
                break;
            case var _ when HasNoDetails(answer.Status):
                break;
            default:
                answer = ReadOutcomes(ref reader, answer);
                break;
        }

        reader.RequireEnd();
        return answer;
    }

    private static bool HasNoDetails(WriteStatus status) => status is WriteStatus.NeverApplied or WriteStatus.LockLost or WriteStatus.LockHeld
        or WriteStatus.LeaseLimit or WriteStatus.LeaseEnded or WriteStatus.RangeTooLarge;

    private static WriteResult ReadOrdered(ref SpanReader reader, WriteStatus status)
    {
        var answer = new WriteResult(status, new Revision(reader.ReadUInt64("revision")))
        {
            FailedGuard = status == WriteStatus.PreconditionFailed ? 0 : null,
            Ordered = OrderedAnswerCodec.Read(ref reader),
        };
        reader.RequireEnd();
        return answer;
    }

    private static void WriteOutcomes(ref SpanWriter writer, WriteResult answer)
    {
        writer.Write((byte)answer.Operations.Length);
        for (var i = 0; i < answer.Operations.Length; i++)
        {
            writer.Write((byte)answer.Operations[i]);
            if (answer.Operations[i] == OperationOutcome.Incremented)
            {
                writer.Write((ulong)answer.Steps[i].Number!.Value);
            }
            else if (answer.Operations[i] == OperationOutcome.RangeDeleted)
            {
                writer.Write((2 * (ulong)answer.Steps[i].Number!.Value) | (answer.Steps[i].HasMore ? 1u : 0));
            }
        }
    }

    private static WriteResult ReadOutcomes(ref SpanReader reader, WriteResult answer)
    {
        var count = reader.ReadByte("outcome count");
        reader.Require(count <= StoreLimits.MaxOperations, "outcome count", count);
        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>(count);
        StepResult[]? steps = null;
        for (var i = 0; i < count; i++)
        {
            var outcome = (OperationOutcome)reader.ReadByte("outcome");
            reader.Require(outcome is >= OperationOutcome.Created and <= OperationOutcome.RangeDeleted, "outcome", (long)outcome);
            outcomes.Add(outcome);
            if (StepResult.IsGivenWith(outcome))
            {
                steps ??= new StepResult[count];

                // The results of read steps are not stored; a retry reads them again.
                steps[i] = outcome switch
                {
                    OperationOutcome.Incremented => new StepResult { Number = (long)reader.ReadUInt64("number") },
                    OperationOutcome.RangeDeleted => ReadDeletions(ref reader),
                    _ => new StepResult { IsCompacted = true },
                };
            }
        }

        return answer with { Operations = outcomes.MoveToImmutable(), Steps = steps is null ? [] : [.. steps] };
    }

    private static StepResult ReadDeletions(ref SpanReader reader)
    {
        var deletions = reader.ReadUInt64("deletions");
        reader.Require(deletions <= 1 + (2 * OrderedTransaction.MaxVisitedRecords), "deletions", (long)deletions);
        return new StepResult { Number = (long)(deletions / 2), HasMore = deletions % 2 == 1 };
    }
}
