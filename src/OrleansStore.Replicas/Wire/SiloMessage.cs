using System.Buffers;

namespace OrleansStore.Service.Wire;

/// <summary>A call to a silo as a whole, or its reply. After the header, it has the correlation id (varint), the topic (1) and the counted body.</summary>
internal sealed record SiloMessage(ulong CorrelationId, SiloTopic Topic, ReadOnlyMemory<byte> Body)
{
    public bool IsReply => Topic is SiloTopic.Reply or SiloTopic.Failure;

    /// <summary>Decodes a message. An unknown topic is accepted, so that its call can be refused.</summary>
    /// <exception cref="CorruptionException">The bytes are not a valid message.</exception>
    public static SiloMessage Decode(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        var bucket = PayloadHeader.Read(ref reader, WireKind.SiloCall).Bucket;
        reader.Require(bucket == default, "bucket", bucket.Packed);
        var (id, topic) = (reader.Varint("correlation id"), (SiloTopic)reader.Enum("topic", byte.MaxValue));
        var body = reader.Take(reader.Count("length", 0, WireLimits.MaxPayloadBytes), "body");
        reader.RequireEnd();
        return new SiloMessage(id, topic, body.ToArray());
    }

    /// <returns>False if the message is too large.</returns>
    public bool TryEncode(Epoch epoch, IBufferWriter<byte> output)
    {
        var counter = default(WireWriter);
        Write(ref counter, epoch);
        if (!counter.TryReserve(output, out var writer))
        {
            return false;
        }

        Write(ref writer, epoch);
        writer.Commit(output);
        return true;
    }

    private void Write(ref WireWriter writer, Epoch epoch)
    {
        new PayloadHeader(WireKind.SiloCall, default, epoch).Write(ref writer);
        writer.Varint(CorrelationId);
        writer.Byte((byte)Topic);
        writer.Counted(Body.Span);
    }
}
