using System.Buffers;
using System.Buffers.Binary;
using System.Collections;
using System.IO.Compression;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Etcd.Gateway;

/// <summary>Reads single requests and writes all responses of gRPC. The library would buffer each message as a whole, outside the budgets.</summary>
/// <remarks>A frame is: 1 if the message is compressed, else 0 (1 byte) | its length (4, big-endian) | the message.</remarks>
internal static class GrpcFrames
{
    public const int HeaderBytes = 5;

    private const int MaxDepth = 100;

    public static RpcException TooLarge() => EtcdErrors.Of(StatusCode.ResourceExhausted, "Received message exceeds the maximum configured message size.");

    /// <summary>Parses a body that has exactly one frame, whose message has at most a number of bytes when it is decompressed.</summary>
    public static T Parse<T>(Exchange exchange, byte[] body, int maxBytes)
        where T : IMessage, new()
    {
        if (body.Length < HeaderBytes || body[0] > 1 || BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(1)) != body.Length - HeaderBytes)
        {
            throw EtcdErrors.Invalid("The call must have exactly one request.");
        }

        try
        {
            var (message, left) = (new T(), EtcdLimits.MaxNestedMessages);
            var bytes = body[0] == 0 ? new ArraySegment<byte>(body)[HeaderBytes..] : Decompress(exchange, body, maxBytes);
            if (message is TxnRequest && bytes.Count > 2 * EtcdLimits.MaxNestedMessages)
            {
                using var input = new CodedInputStream(bytes.Array, bytes.Offset, bytes.Count);
                CountMessages(input, message.Descriptor, input.Position + bytes.Count, depth: 0, ref left);
            }

            // Unknown fields would take many times their size in memory.
            return (T)message.Descriptor.Parser.WithDiscardUnknownFields(true).ParseFrom((ReadOnlySpan<byte>)bytes);
        }
        catch (Exception malformed) when (malformed is InvalidProtocolBufferException or InvalidDataException)
        {
            throw EtcdErrors.Invalid(malformed.Message);
        }
    }

    /// <summary>Sends a frame at the pace of the client. The end of the last one is left to go out with the trailers.</summary>
    public static async Task SendAsync(Exchange exchange, IMessage message, int size, bool isLast)
    {
        await (exchange.Response.HasStarted ? Task.CompletedTask : exchange.Response.StartAsync(exchange.Http.RequestAborted));
        var output = new PacedOutput(exchange.Http, exchange.Facade.Answers);
        var header = output.Writer.GetSpan(HeaderBytes);
        header[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(header[1..], size);
        output.Writer.Advance(HeaderBytes);
        await WriteAsync(output, message, size);
        await (isLast ? default : output.FlushAsync());
    }

    private static ValueTask WriteAsync(PacedOutput output, IMessage message, int size)
    {
        if (size > PacedOutput.PieceBytes)
        {
            return WriteFieldsAsync(output, message);
        }

        message.WriteTo(output.Writer);
        return default;
    }

    // Fields may come in any order. Messages and bytes go first, one by one, and the library then encodes a message with the remaining fields.
    private static async ValueTask WriteFieldsAsync(PacedOutput output, IMessage message)
    {
        var (rest, unsent) = (message.Descriptor.Parser.ParseFrom(ByteString.Empty), 0L);
        foreach (var (field, value) in MessageJson.FieldsOf(message))
        {
            foreach (var item in value as IList ?? new[] { value })
            {
                if (item is IMessage or ByteString)
                {
                    var size = item is IMessage measured ? measured.CalculateSize() : ((ByteString)item).Length;
                    WriteVarint(output.Writer, WireFormat.MakeTag(field.FieldNumber, WireFormat.WireType.LengthDelimited));
                    WriteVarint(output.Writer, (uint)size);
                    await (item is IMessage inner ? WriteAsync(output, inner, size) : WriteAsync(output, ((ByteString)item).Memory));
                    if ((unsent += size) >= PacedOutput.PieceBytes)
                    {
                        unsent = 0;
                        await output.FlushAsync();
                    }
                }
                else if (field.IsRepeated)
                {
                    ((IList)field.Accessor.GetValue(rest)).Add(item);
                }
                else
                {
                    field.Accessor.SetValue(rest, item);
                }
            }
        }

        rest.WriteTo(output.Writer);
    }

    private static ValueTask WriteAsync(PacedOutput output, ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > PacedOutput.PieceBytes)
        {
            return output.WriteAsync(bytes);
        }

        output.Writer.Write(bytes.Span);
        return default;
    }

    private static void WriteVarint(IBufferWriter<byte> writer, uint value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            writer.Write([(byte)((value & 0x7F) | 0x80)]);
        }

        writer.Write([(byte)value]);
    }

    private static void CountMessages(CodedInputStream input, MessageDescriptor type, long end, int depth, ref int left)
    {
        if (--left < 0 || depth > MaxDepth)
        {
            throw EtcdErrors.TooManySteps();
        }

        while (input.Position < end && input.ReadTag() is not 0 and var tag)
        {
            if (WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited
                && type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag)) is { FieldType: FieldType.Message } field)
            {
                var length = input.ReadLength();
                CountMessages(input, field.MessageType, input.Position + length, depth + 1, ref left);
            }
            else
            {
                input.SkipLastField();
            }
        }
    }

    private static byte[] Decompress(Exchange exchange, byte[] body, int maxBytes)
    {
        using var packed = new MemoryStream(body, HeaderBytes, body.Length - HeaderBytes);
        using Stream plain = (string?)exchange.Headers["grpc-encoding"] switch
        {
            "gzip" => new GZipStream(packed, CompressionMode.Decompress),
            "deflate" => new ZLibStream(packed, CompressionMode.Decompress),
            _ => throw EtcdErrors.Unimplemented("this grpc-encoding. Use gzip, deflate or none"),
        };
        using var buffer = new BodyBuffer(exchange.Body, maxBytes);
        for (var piece = new byte[4096]; plain.Read(piece) is > 0 and var count;)
        {
            if (buffer.Length + count > maxBytes)
            {
                throw TooLarge();
            }

            if (!buffer.TryAppend(new(piece, 0, count)))
            {
                throw EtcdErrors.TooManyRequests();
            }
        }

        return buffer.Take();
    }
}
