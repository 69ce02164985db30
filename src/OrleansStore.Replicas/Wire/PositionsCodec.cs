using System.Buffers;
using System.Runtime.InteropServices;
using OrleansStore.Diagnostics;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes the query for the log positions of a datacenter's replicas, and its multi-part response.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader); the bucket of the header is 0 and means nothing
/// query     header 18, kind 8 | correlation id v
/// response  header 18, kind 9 | correlation id v | parts v, 0 if the positions are not known yet: then nothing follows
///           part v, from 0 | options 1: bit 0 the datacenter joins, others 0 | count v, 0 to MaxPositions; then for each, by ascending bucket
///             v  bucket, BucketId.Packed
///             1  options: bit 0 it votes, bit 1 its group is as the topology wants it, bit 2 voters follow, others 0
///             v  with bit 2: the voters, ReplicaPosition.Voters, not 0
///             v  last entry
///             v  last entry less the last one known to be committed
/// </code>
/// </remarks>
public static class PositionsCodec
{
    /// <summary>The most replicas in one part: with their longest encoding they stay below <see cref="WireLimits.MaxControlForwardBytes"/>.</summary>
    public const int MaxPositions = 1024;

    /// <summary>The most parts of an answer.</summary>
    public const int MaxParts = 1024;

    private const byte IsSet = 1;
    private const byte SettledOption = 2;
    private const byte VotersOption = 4;

    /// <summary>Encodes a position query.</summary>
    /// <param name="epoch">The sender's topology epoch.</param>
    /// <param name="correlationId">The id that the response repeats.</param>
    /// <param name="output">Receives the payload.</param>
    public static void EncodeQuestion(Epoch epoch, ulong correlationId, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(output);
        var counter = default(WireWriter);
        Write(ref counter);
        counter.TryReserve(output, out var writer);
        Write(ref writer);
        writer.Commit(output);

        void Write(ref WireWriter target)
        {
            new PayloadHeader(WireKind.PositionsQuestion, default, epoch).Write(ref target);
            target.Varint(correlationId);
        }
    }

    /// <summary>Decodes a position query.</summary>
    /// <returns>Its correlation id.</returns>
    /// <exception cref="CorruptionException">The bytes are not a valid position query.</exception>
    public static ulong DecodeQuestion(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        ReadHeader(ref reader, WireKind.PositionsQuestion);
        var id = reader.Varint("correlation id");
        reader.RequireEnd();
        return id;
    }

    /// <summary>Encodes a part of an answer.</summary>
    /// <param name="epoch">The sender's topology epoch.</param>
    /// <param name="part">The part; its positions by ascending bucket.</param>
    /// <param name="output">Receives the payload.</param>
    /// <exception cref="InvariantViolationException">A rule of the format is broken, which every recipient would refuse.</exception>
    public static void Encode(Epoch epoch, PositionsPart part, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(part);
        ArgumentNullException.ThrowIfNull(output);
        Invariant.Check(part.Positions.Length <= MaxPositions && part.Parts <= MaxParts, $"{part.Positions.Length} positions in {part.Parts} parts");
        var counter = default(WireWriter);
        Write(ref counter, epoch, part);
        counter.TryReserve(output, out var writer);
        Write(ref writer, epoch, part);
        writer.Commit(output);
    }

    /// <summary>Reads the correlation id of a response without validating the rest, so that the response can be passed on.</summary>
    /// <exception cref="CorruptionException">The bytes are not the beginning of an answer.</exception>
    public static ulong ReadCorrelationId(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        ReadHeader(ref reader, WireKind.Positions);
        return reader.Varint("correlation id");
    }

    /// <summary>Decodes a part of an answer.</summary>
    /// <exception cref="CorruptionException">The bytes are not a valid part of a response.</exception>
    public static PositionsPart Decode(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        var epoch = ReadHeader(ref reader, WireKind.Positions);
        var id = reader.Varint("correlation id");
        var parts = reader.Count("parts", 0, MaxParts);
        if (parts == 0)
        {
            reader.RequireEnd();
            return PositionsPart.Unknown(id);
        }

        var part = reader.Count("part", 0, parts - 1);
        var isJoining = reader.Options("options", IsSet) == IsSet;
        var positions = new ReplicaPosition[reader.Count("count", 0, MaxPositions)];
        for (var i = 0; i < positions.Length; i++)
        {
            positions[i] = ReadOne(ref reader);
            reader.Require(i == 0 || positions[i].Bucket > positions[i - 1].Bucket, "bucket", positions[i].Bucket.Packed);
        }

        reader.RequireEnd();
        return new PositionsPart(id, parts, part, isJoining, ImmutableCollectionsMarshal.AsImmutableArray(positions)) { Epoch = epoch };
    }

    private static Epoch ReadHeader(ref WireReader reader, WireKind kind)
    {
        var header = PayloadHeader.Read(ref reader, kind);
        reader.Require(header.Bucket == default, "bucket", header.Bucket.Packed);
        return header.Epoch;
    }

    private static ReplicaPosition ReadOne(ref WireReader reader)
    {
        var packed = reader.Varint("bucket");
        var isBucket = BucketId.TryUnpack(packed, out var bucket);
        reader.Require(isBucket, "bucket", packed);
        var options = reader.Options("options", IsSet | SettledOption | VotersOption);
        var voters = (options & VotersOption) == 0 ? 0 : reader.Varint("voters", 1, ulong.MaxValue);
        var last = reader.Varint("last entry");
        return new ReplicaPosition(bucket, (options & IsSet) != 0, new LogIndex(last), new LogIndex(last - reader.Varint("not committed", 0, last)))
        {
            Voters = voters,
            IsSettled = (options & SettledOption) != 0,
        };
    }

    private static void Write(ref WireWriter writer, Epoch epoch, PositionsPart part)
    {
        new PayloadHeader(WireKind.Positions, default, epoch).Write(ref writer);
        writer.Varint(part.CorrelationId);
        writer.Varint((uint)part.Parts);
        if (part.Parts == 0)
        {
            return;
        }

        writer.Varint((uint)part.Part);
        writer.Byte(part.IsJoining ? IsSet : (byte)0);
        writer.Varint((uint)part.Positions.Length);
        foreach (var position in part.Positions)
        {
            Invariant.Check(
                position.Commit <= position.Last, $"bucket {position.Bucket}: {position.Commit} is committed of a log that ends at {position.Last}");
            writer.Varint(position.Bucket.Packed);
            writer.Byte((byte)((position.Votes ? IsSet : 0) | (position.IsSettled ? SettledOption : 0) | (position.Voters != 0 ? VotersOption : 0)));
            if (position.Voters != 0)
            {
                writer.Varint(position.Voters);
            }

            writer.Varint(position.Last.Value);
            writer.Varint(position.Last.Value - position.Commit.Value);
        }
    }
}
