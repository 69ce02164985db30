using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Parts;

/// <summary>The bytes of a <see cref="TransactionPart"/>. Each part has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// little-endian
/// id      made 8, Unix milliseconds | attempt 16
/// part    id | sender timeout 4, milliseconds | others | identity (RequestIdCodec) | transaction (TransactionCodec), to the end
/// others  count 1 (1..127) | bucket 8, made 8 each, in ascending order
/// </code>
/// </remarks>
internal static class PartCodec
{
    public const int IdBytes = 24;
    private const int ParticipantBytes = 16;

    public static int Measure(TransactionPart part) =>
        IdBytes + sizeof(uint) + MeasureOthers(part.Others) + RequestIdCodec.Measure(part.Identity) + TransactionCodec.Measure(part.Transaction);

    public static int MeasureOthers(ImmutableArray<Participant> others) => 1 + (ParticipantBytes * others.Length);

    public static void Write(ref SpanWriter writer, TransactionPart part)
    {
        Write(ref writer, part.Id);
        writer.Write((uint)part.Patience.TotalMilliseconds);
        WriteOthers(ref writer, part.Others);
        RequestIdCodec.Write(ref writer, part.Identity);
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
        var start = reader.Offset;
        _ = reader.Take(reader.Remaining, "transaction");
        return new TransactionPart(id, others, timeout, identity, TransactionCodec.Decode(bytes[start..]));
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
}
