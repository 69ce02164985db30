using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Parts;

/// <summary>The bytes of a <see cref="TransactionPart"/>. Each part has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// little-endian
/// id      made 8, Unix milliseconds | attempt 16
/// part    id | sender timeout 4, milliseconds | others | identity (RequestIdCodec) | [content] | [presumption] | transaction (TransactionCodec), to the end
/// others  count 1 (1..127, or 255 from feature level 4 on) | bucket 8, made 8 each, in ascending order
/// content 240 | fingerprint 16; only after a split
///
/// only with a second branch, from feature level 4 on:
/// presumption  252 | branch 1: 1 first, 2 second, 3 second with a false guard here | rejection | own failure
/// failure      status 1, 0 for none | index of the step + 1, 0 for none
/// </code>
/// </remarks>
internal static class PartCodec
{
    public const int IdBytes = 24;
    private const int ParticipantBytes = 16;
    private const int PresumptionBytes = 6;

    // No transaction begins with these bytes.
    private const byte ContentFlag = 240;
    private const byte PresumptionFlag = 252;

    public static int Measure(TransactionPart part) =>
        IdBytes + sizeof(uint) + MeasureOthers(part.Others) + RequestIdCodec.Measure(part.Identity) + TransactionCodec.Measure(part.Transaction)
        + (part.Transaction.HasOtherwise ? PresumptionBytes : 0) + (part.GivenContent is null ? 0 : 1 + Fingerprint.Bytes);

    public static int MeasureOthers(ImmutableArray<Participant> others) => 1 + (ParticipantBytes * others.Length);

    public static void Write(ref SpanWriter writer, TransactionPart part)
    {
        Write(ref writer, part.Id);
        writer.Write((uint)part.Patience.TotalMilliseconds);
        WriteOthers(ref writer, part.Others);
        RequestIdCodec.Write(ref writer, part.Identity);
        if (part.GivenContent is { } content)
        {
            writer.Write(ContentFlag);
            writer.Write(content.Value);
        }

        if (part.Transaction.HasOtherwise)
        {
            writer.Write(PresumptionFlag);
            writer.Write((byte)(part.Presumed.HasFalseGuard ? 3 : part.Presumed.TakesOtherwise ? 2 : 1));
            WriteFailure(ref writer, part.Presumed.Rejection);
            WriteFailure(ref writer, part.Presumed.OwnFailure);
        }

        TransactionCodec.Write(part.Transaction, writer.Next(TransactionCodec.Measure(part.Transaction)));
    }

    public static void Write(ref SpanWriter writer, PartId id)
    {
        writer.Write(id.Made);
        writer.Write(id.Attempt);
    }

    public static void WriteOthers(ref SpanWriter writer, ImmutableArray<Participant> others)
    {
        writer.Write((byte)others.Length);
        foreach (var other in others)
        {
            writer.Write(other.Bucket.Packed);
            writer.Write(other.Made);
        }
    }

    public static PartId ReadId(ref SpanReader reader)
    {
        var made = reader.ReadWallTime("time of an attempt");
        return new PartId(made, reader.ReadUInt128("attempt"));
    }

    /// <summary>Reads a part that reaches to the end.</summary>
    /// <param name="reader">Positioned at the start of the part.</param>
    /// <param name="bytes">The whole buffer that <paramref name="reader"/> reads. The part keeps a reference to it.</param>
    /// <exception cref="ArgumentException">The bytes break a rule of requests.</exception>
    public static TransactionPart Read(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var id = ReadId(ref reader);
        var timeout = TimeSpan.FromMilliseconds(reader.ReadUInt32("patience"));
        var others = ReadOthers(ref reader);
        var identity = RequestIdCodec.Read(ref reader);
        Fingerprint? content = bytes.Span[reader.Offset..] is [ContentFlag, ..] ? ReadContent(ref reader) : null;
        Presumption? presumed = bytes.Span[reader.Offset..] is [PresumptionFlag, ..] ? ReadPresumption(ref reader) : null;
        var start = reader.Offset;
        _ = reader.Take(reader.Remaining, "transaction");
        var transaction = TransactionCodec.Decode(bytes[start..], isShare: true);
        reader.Require(transaction.HasOtherwise == presumed.HasValue, "presumption", presumed.HasValue ? 1 : 0);
        return new TransactionPart(id, others, timeout, identity, transaction) { Presumed = presumed ?? default, GivenContent = content };
    }

    public static ImmutableArray<Participant> ReadOthers(ref SpanReader reader)
    {
        var others = ImmutableArray.CreateBuilder<Participant>(reader.ReadByte("count of other buckets"));
        for (var i = 0; i < others.Capacity; i++)
        {
            var packed = reader.ReadUInt64("bucket");
            reader.Require(BucketId.TryUnpack(packed, out var bucket), "bucket", (long)packed);
            others.Add(new Participant(bucket, reader.ReadWallTime("time of an attempt")));
        }

        return others.MoveToImmutable();
    }

    private static void WriteFailure(ref SpanWriter writer, BranchFailure? failure)
    {
        writer.Write((byte)(failure?.Status ?? 0));
        writer.Write((byte)((failure?.Step ?? -1) + 1));
    }

    private static Presumption ReadPresumption(ref SpanReader reader)
    {
        _ = reader.ReadByte("presumption");
        var branch = reader.ReadByte("presumed branch");
        reader.Require(branch is >= 1 and <= 3, "presumed branch", branch);
        return new Presumption(TakesOtherwise: branch > 1, HasFalseGuard: branch == 3, ReadFailure(ref reader), ReadFailure(ref reader));
    }

    private static BranchFailure? ReadFailure(ref SpanReader reader)
    {
        var (status, step) = ((WriteStatus)reader.ReadByte("presumed failure"), reader.ReadByte("failed step") - 1);
        var isValid = step < 0
            ? status is 0 or WriteStatus.LeaseEnded or WriteStatus.LeaseLimit or WriteStatus.RangeTooLarge or WriteStatus.DuplicateValue
                or WriteStatus.InvalidDocument
            : status is WriteStatus.OutOfRange or WriteStatus.NotANumber && step < StoreLimits.MaxOperations;
        reader.Require(isValid, "presumed failure", (long)status);
        return status == 0 ? null : new BranchFailure(status, step < 0 ? null : step);
    }

    private static Fingerprint ReadContent(ref SpanReader reader)
    {
        _ = reader.ReadByte("content");
        return new Fingerprint(reader.ReadUInt128("fingerprint"));
    }
}
