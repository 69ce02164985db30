using System.Buffers;
using System.Text.Json;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Replies;

/// <summary>Writes a JSON answer of any length straight into the server's buffers, a piece at a time.</summary>
/// <param name="exchange">The request; the headers of its answer are set.</param>
internal sealed class JsonStream(Exchange exchange)
{
    // A multiple of three bytes encodes to base64 without padding. This many bytes encode to exactly one piece.
    private const int SegmentBytes = PacedOutput.PieceBytes / 4 * 3;

    private readonly PacedOutput _output = new(exchange.Http, exchange.Facade.Answers);
    private long _sent;

    public Utf8JsonWriter Writer => field ??= new(_output.AsPipeWriter(), JsonReply.WriterOptions);

    /// <summary>Whether enough was written that it should be sent.</summary>
    public bool IsFull => Writer.BytesCommitted + Writer.BytesPending - _sent >= PacedOutput.PieceBytes;

    /// <summary>Writes a member with a value in base64, and sends a long one piece by piece.</summary>
    public async ValueTask WriteBase64Async(string name, ReadOnlyMemory<byte> value)
    {
        if (value.Length <= SegmentBytes)
        {
            Writer.WriteBase64String(name, value.Span);
            return;
        }

        Writer.WritePropertyName(name);
        for (var at = 0; at < value.Length; at += SegmentBytes)
        {
            var length = Math.Min(SegmentBytes, value.Length - at);
            Writer.WriteBase64StringSegment(value.Span.Slice(at, length), isFinalSegment: at + length == value.Length);
            await FlushAsync();
        }
    }

    /// <summary>Sends the written bytes, and waits if the client reads slowly.</summary>
    public ValueTask FlushAsync()
    {
        Writer.Flush();
        _sent = Writer.BytesCommitted;
        return _output.FlushAsync();
    }

    /// <summary>Sends the remaining bytes, followed by a line feed for display in a terminal.</summary>
    public async ValueTask CompleteAsync()
    {
        Writer.Flush();
        _output.Writer.Write("\n"u8);
        await _output.FlushAsync();
        await Writer.DisposeAsync();
    }
}
