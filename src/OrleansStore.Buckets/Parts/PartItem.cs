using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Map;

namespace OrleansStore.Buckets.Parts;

/// <summary>An attempt at a cross-bucket transaction, in the form used in memory and in snapshots.</summary>
/// <remarks>
/// <code>
/// offset  size  field
///      0     8  made, Unix milliseconds, big-endian so that the oldest sort first
///      8    16  attempt, big-endian
///     24     1  state
///     25     *  Prepared: when others may force an outcome, applied time 8, little-endian | part (PartCodec)
///               Committed: others (PartCodec)
/// </code>
/// </remarks>
internal readonly struct PartItem(byte[] bytes)
{
    public const int KeyBytes = 24;
    private const int BodyOffset = KeyBytes + 1;

    /// <summary>The maximum size of an item: the largest transaction plus its encoding overhead.</summary>
    public const int MaxBytes = StoreLimits.MaxTransactionBytes + (1024 * 1024);

    public byte[] Bytes { get; } = bytes;

    public PartId Id => new(new WallTime(BinaryPrimitives.ReadInt64BigEndian(Bytes)), BinaryPrimitives.ReadUInt128BigEndian(Bytes.AsSpan(sizeof(long))));

    public PartState State => (PartState)Bytes[KeyBytes];

    public static void WriteKey(Span<byte> destination, PartId id)
    {
        BinaryPrimitives.WriteInt64BigEndian(destination, id.Made.UnixMilliseconds);
        BinaryPrimitives.WriteUInt128BigEndian(destination[sizeof(long)..], id.Attempt);
    }

    public static PartItem Create(PartId id, PartState state) => Create(id, state, bodyBytes: 0);

    public static PartItem CreatePrepared(PreparedPart prepared)
    {
        var item = Create(prepared.Part.Id, PartState.Prepared, sizeof(long) + PartCodec.Measure(prepared.Part));
        var writer = new SpanWriter(item.Bytes.AsSpan(BodyOffset));
        writer.Write(prepared.SettleAt);
        PartCodec.Write(ref writer, prepared.Part);
        writer.Finish();
        return item;
    }

    public static PartItem CreateCommitted(PartId id, ImmutableArray<Participant> others)
    {
        var item = Create(id, PartState.Committed, PartCodec.MeasureOthers(others));
        var writer = new SpanWriter(item.Bytes.AsSpan(BodyOffset));
        PartCodec.WriteOthers(ref writer, others);
        writer.Finish();
        return item;
    }

    /// <summary>Reads an item of a snapshot.</summary>
    /// <exception cref="CorruptionException">The bytes are not a valid item.</exception>
    public static PartItem Parse(byte[] bytes, out PreparedPart? prepared)
    {
        var reader = new SpanReader(bytes, "A part of a transaction");
        _ = reader.Take(KeyBytes, "id");
        var item = new PartItem(bytes);
        reader.Require(item.Id.Made.IsStorable, "time of an attempt", item.Id.Made.UnixMilliseconds);
        var state = (PartState)reader.ReadByte("state");
        reader.Require(state is >= PartState.Prepared and <= PartState.Refused, "state", (long)state);
        prepared = null;
        if (state == PartState.Prepared)
        {
            prepared = item.ReadPrepared();
            reader.Require(prepared.Part.Id == item.Id, "id of a part", 0);
        }
        else
        {
            if (state == PartState.Committed)
            {
                _ = PartCodec.ReadOthers(ref reader);
            }

            reader.RequireEnd();
        }

        return item;
    }

    public PreparedPart ReadPrepared()
    {
        var body = Bytes.AsMemory(BodyOffset);
        var reader = new SpanReader(body.Span, "A part of a transaction");
        try
        {
            var settleAt = reader.ReadWallTime("time of settling");
            return new PreparedPart(PartCodec.Read(ref reader, body), settleAt);
        }
        catch (ArgumentException e)
        {
            throw new CorruptionException($"A part of a transaction contains an invalid request: {e.Message}", e);
        }
    }

    public ImmutableArray<Participant> ReadOthers()
    {
        var reader = new SpanReader(Bytes.AsSpan(BodyOffset), "A part of a transaction");
        return PartCodec.ReadOthers(ref reader);
    }

    private static PartItem Create(PartId id, PartState state, int bodyBytes)
    {
        var bytes = new byte[BodyOffset + bodyBytes];
        WriteKey(bytes, id);
        bytes[KeyBytes] = (byte)state;
        return new PartItem(bytes);
    }
}

/// <summary>Orders attempts by time.</summary>
internal readonly struct PartById : IItemKey
{
    public static ReadOnlySpan<byte> Of(byte[] item) => item.AsSpan(0, PartItem.KeyBytes);
}
