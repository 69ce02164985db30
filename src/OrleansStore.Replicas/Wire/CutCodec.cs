using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the payloads of a backup's cut.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// message   header 18, kind 10, bucket 0 | cut 8 | step 1 | began 8, Unix milliseconds | hold v, milliseconds, 0..5,000
///           | options 1: bit 0 a correlation id v follows, others 0
/// request   cut 8 | log index v | query 1 | skip v | count v, and that many parts | options 1: bit 0 a key (RecordCodec) follows, others 0
///           | for the query Changes: first revision v | for the query Lookup: count v, and that many keys
/// answer    status 1 | revision v | options 1: bit 0 more follows, bit 1 the answer has changes, others 0
///           | with changes: count v, and for each: key | revision v | kind of the previous record 1
///           | count v, and for each prepared part: part | count v, and for each other participant: bucket v, BucketId.Packed | made 8
///           | count v, and for each vote: 1 for yes, or 0
///           | count v, and for each record: length v | PackedRecord
///           | options 1: bit 0 the end of a log follows, others 0: term v | index v | uncommitted entries v | time 8 | records v
/// part      made 8, Unix milliseconds | attempt 16
/// </code>
/// </remarks>
internal static class CutCodec
{
    private const byte IsSet = 1;
    private const byte HasChanges = 2;

    public static void Encode(Epoch epoch, CutMessage message, IBufferWriter<byte> output)
    {
        var counter = default(WireWriter);
        Write(ref counter, epoch, message);
        counter.TryReserve(output, out var writer);
        Write(ref writer, epoch, message);
        writer.Commit(output);
    }

    /// <exception cref="CorruptionException">The bytes are not a valid message.</exception>
    /// <exception cref="UnknownPayloadException">The step is not known to this version.</exception>
    public static CutMessage Decode(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        var header = PayloadHeader.Read(ref reader, WireKind.Cut);
        reader.Require(header.Bucket == default, "bucket", header.Bucket.Packed);
        var message = new CutMessage(reader.Fixed64("cut"), (CutStep)reader.Enum("step", (byte)CutStep.Release), reader.Time("began", allowZero: true))
        {
            Hold = TimeSpan.FromMilliseconds(reader.Count("hold", 0, (int)CutMessage.MaxHold.TotalMilliseconds)),
            CorrelationId = ReadFlag(ref reader) ? reader.Varint("correlation id") : null,
        };
        reader.RequireEnd();
        return message;
    }

    public static void Write(ref WireWriter writer, CutRequest request)
    {
        writer.Fixed64(request.Cut);
        writer.Varint(request.Index.Value);
        writer.Byte((byte)request.Query);
        writer.Varint((uint)request.Skip);
        writer.Varint((uint)request.Parts.Length);
        foreach (var part in request.Parts)
        {
            Write(ref writer, part);
        }

        WriteFlag(ref writer, request.AfterKey is not null);
        if (request.AfterKey is { } key)
        {
            RecordCodec.WriteKey(ref writer, key);
        }

        if (request.Query == CutQuery.Changes)
        {
            writer.Varint(request.From.Value);
        }
        else if (request.Query == CutQuery.Lookup)
        {
            writer.Varint((uint)request.Keys.Length);
            foreach (var wanted in request.Keys)
            {
                RecordCodec.WriteKey(ref writer, wanted);
            }
        }
    }

    public static CutRequest ReadRequest(ref WireReader reader, MonotonicTime deadline)
    {
        var (cut, index) = (reader.Fixed64("cut"), new LogIndex(reader.Varint("log index")));
        var (query, skip) = ((CutQuery)reader.Enum("query", (byte)CutQuery.Lookup), reader.Count("skip", 0, int.MaxValue));
        var parts = ReadList(ref reader, ReadPart);
        return new CutRequest(cut, index, query, deadline)
        {
            Skip = skip,
            Parts = parts,
            AfterKey = ReadFlag(ref reader) ? RecordCodec.ReadKey(ref reader) : null,
            From = query == CutQuery.Changes ? new Revision(reader.Varint("first revision")) : Revision.None,
            Keys = query == CutQuery.Lookup ? ReadList(ref reader, RecordCodec.ReadKey) : [],
        };
    }

    public static void Write(ref WireWriter writer, CutAnswer answer)
    {
        writer.Byte((byte)answer.Status);
        writer.Varint(answer.Revision.Value);
        writer.Byte((byte)((answer.HasMore ? IsSet : 0) | (answer.Changes.IsEmpty ? 0 : HasChanges)));
        if (!answer.Changes.IsEmpty)
        {
            Write(ref writer, answer.Changes);
        }

        writer.Varint((uint)answer.Prepared.Length);
        foreach (var (id, others) in answer.Prepared)
        {
            Write(ref writer, id);
            writer.Varint((uint)others.Length);
            foreach (var other in others)
            {
                writer.Varint(other.Bucket.Packed);
                writer.Fixed64((ulong)other.Made.UnixMilliseconds);
            }
        }

        writer.Varint((uint)answer.Votes.Length);
        foreach (var vote in answer.Votes)
        {
            WriteFlag(ref writer, vote);
        }

        writer.Varint((uint)answer.Records.Length);
        foreach (var record in answer.Records)
        {
            writer.Counted(record.Bytes.Span);
        }

        WriteFlag(ref writer, answer.Log is not null);
        if (answer.Log is { } log)
        {
            writer.Varint(log.Term.Value);
            writer.Varint(log.Last.Value);
            writer.Varint((uint)log.Uncommitted);
            writer.Fixed64((ulong)log.Time.UnixMilliseconds);
            writer.Varint((ulong)log.Records);
        }
    }

    public static CutAnswer ReadAnswer(ref WireReader reader)
    {
        var (status, revision) = ((CutStatus)reader.Enum("status", (byte)CutStatus.Compacted), new Revision(reader.Varint("revision")));
        var options = reader.Options("options", IsSet | HasChanges);
        var changes = (options & HasChanges) != 0 ? ReadList(ref reader, ReadChange) : [];
        reader.Require((options & HasChanges) == 0 || !changes.IsEmpty, "count", 0);
        return new CutAnswer(status)
        {
            Revision = revision,
            HasMore = (options & IsSet) != 0,
            Changes = changes,
            Prepared = ReadList(ref reader, static (ref each) => (ReadPart(ref each), ReadList(ref each, ReadParticipant))),
            Votes = ReadList(ref reader, ReadFlag),
            Records = ReadList(ref reader, static (ref each) => PackedRecord.Parse(each.Counted("record", 1, PackedRecord.MaxExtendedBytes).ToArray())),
            Log = ReadFlag(ref reader) ? ReadLog(ref reader) : null,
        };
    }

    private static void Write(ref WireWriter writer, ImmutableArray<ChangedKey> changes)
    {
        writer.Varint((uint)changes.Length);
        foreach (var (key, revision, previous) in changes)
        {
            RecordCodec.WriteKey(ref writer, key);
            writer.Varint(revision.Value);
            writer.Byte((byte)previous);
        }
    }

    private static ChangedKey ReadChange(ref WireReader reader) => new(
        RecordCodec.ReadKey(ref reader), new Revision(reader.Varint("revision")), (PreviousKind)reader.Enum("previous record", (byte)PreviousKind.Owned));

    private static WholeLog ReadLog(ref WireReader reader) => new(
        new Term(reader.Varint("term")), new LogIndex(reader.Varint("log index")), reader.Count("uncommitted entries", 0, int.MaxValue),
        reader.Time("time of the last command", allowZero: true), reader.Count("records", 0, int.MaxValue));

    private static void Write(ref WireWriter writer, Epoch epoch, CutMessage message)
    {
        new PayloadHeader(WireKind.Cut, default, epoch).Write(ref writer);
        writer.Fixed64(message.Cut);
        writer.Byte((byte)message.Step);
        writer.Fixed64((ulong)message.Began.UnixMilliseconds);
        writer.Varint((ulong)message.Hold.TotalMilliseconds);
        WriteFlag(ref writer, message.CorrelationId is not null);
        if (message.CorrelationId is { } id)
        {
            writer.Varint(id);
        }
    }

    private static void Write(ref WireWriter writer, PartId id)
    {
        writer.Fixed64((ulong)id.Made.UnixMilliseconds);
        writer.Fixed128(id.Attempt);
    }

    private static void WriteFlag(ref WireWriter writer, bool isSet) => writer.Byte(isSet ? IsSet : (byte)0);

    private static bool ReadFlag(ref WireReader reader) => reader.Options("options", IsSet) == IsSet;

    private static PartId ReadPart(ref WireReader reader) => new(reader.Time("time of an attempt", allowZero: true), reader.Fixed128("attempt"));

    private static Participant ReadParticipant(ref WireReader reader)
    {
        var packed = reader.Varint("bucket");
        reader.Require(BucketId.TryUnpack(packed, out var bucket), "bucket", packed);
        return new Participant(bucket, reader.Time("time of an attempt", allowZero: true));
    }

    // The list grows with the items that were read, so a damaged count cannot cause a large allocation.
    private static ImmutableArray<T> ReadList<T>(ref WireReader reader, ItemReader<T> read)
    {
        var items = ImmutableArray.CreateBuilder<T>();
        for (var count = reader.Count("count", 0, reader.Remaining); count > 0; count--)
        {
            items.Add(read(ref reader));
        }

        return items.DrainToImmutable();
    }

    private delegate T ItemReader<out T>(ref WireReader reader);
}
