using System.Buffers;
using System.Buffers.Binary;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>Encoded events, as they are sent and stored.</summary>
/// <remarks>
/// The events follow each other. Each length is a little-endian 32-bit number of bytes:
/// <code>| length | stream namespace | length | stream key | length | payload | length | request context |</code>
/// </remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.streams.batch")]
internal sealed record EventBatch([property: Id(0)] byte[] Bytes, [property: Id(1)] int Count)
{
    public const string ContentType = "application/vnd.orleansstore.events";

    /// <summary>The limit of one send.</summary>
    public const int MaxBytes = StoreLimits.DefaultMaxValueBytes;

    /// <summary>Smaller batches are joined up to this size.</summary>
    public const int MaxJoinedBytes = 256 << 10;

    public static EventBatch Encode(StreamId stream, IEnumerable<byte[]> payloads, byte[] context)
    {
        if (stream.Key.IsEmpty)
        {
            throw new ArgumentException("The key of a stream must not be empty.", nameof(stream));
        }

        var (writer, count) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var payload in payloads)
        {
            var size = writer.WrittenCount + (4L * sizeof(int)) + stream.FullKey.Length + payload.Length + context.Length;
            if (size > MaxBytes)
            {
                throw ProviderFailure.Create(
                    ErrorCode.ValueTooLarge,
                    $"A send to stream {stream} has at least {size} bytes, but the limit is {MaxBytes}. Nothing was sent. Send smaller events or batches.");
            }

            WriteField(writer, stream.Namespace.Span);
            WriteField(writer, stream.Key.Span);
            WriteField(writer, payload);
            WriteField(writer, context);
            count++;
        }

        return new EventBatch(writer.WrittenSpan.ToArray(), count);
    }

    public static EventBatch Join(IReadOnlyList<EventBatch> batches)
    {
        var (bytes, offset) = (new byte[batches.Sum(static batch => batch.Bytes.Length)], 0);
        foreach (var batch in batches)
        {
            batch.Bytes.CopyTo(bytes, offset);
            offset += batch.Bytes.Length;
        }

        return new EventBatch(bytes, batches.Sum(static batch => batch.Count));
    }

    /// <summary>Decodes events that have consecutive numbers up to a last one. Returns null if the bytes are not a batch.</summary>
    public static List<StoredEvent>? TryDecode(ReadOnlySpan<byte> bytes, long last)
    {
        List<(StreamId Stream, byte[] Payload, byte[] Context)> events = [];
        while (!bytes.IsEmpty)
        {
            if (!TryReadField(ref bytes, out var space) || !TryReadField(ref bytes, out var key) || key.IsEmpty
                || !TryReadField(ref bytes, out var payload) || !TryReadField(ref bytes, out var context))
            {
                return null;
            }

            // The copy keeps one cached event from holding its whole batch in memory.
            events.Add((StreamId.Create(space, key), payload.ToArray(), context.ToArray()));
        }

        return [.. events.Select((each, index) => new StoredEvent(last - events.Count + 1 + index, each.Stream, each.Payload, each.Context))];
    }

    private static void WriteField(ArrayBufferWriter<byte> writer, ReadOnlySpan<byte> field)
    {
        BinaryPrimitives.WriteInt32LittleEndian(writer.GetSpan(sizeof(int)), field.Length);
        writer.Advance(sizeof(int));
        writer.Write(field);
    }

    private static bool TryReadField(scoped ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> field)
    {
        field = default;
        if (!BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var length) || length < 0 || length > bytes.Length - sizeof(int))
        {
            return false;
        }

        field = bytes.Slice(sizeof(int), length);
        bytes = bytes[(sizeof(int) + length)..];
        return true;
    }
}
