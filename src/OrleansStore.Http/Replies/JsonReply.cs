using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace OrleansStore.Http.Replies;

/// <summary>A buffer for one small JSON response. The code that took it from the pool owns it.</summary>
internal sealed class JsonReply : IDisposable
{
    /// <summary>The writer options for responses. Responses declare a JSON content type, so only the escaping that JSON requires is applied.</summary>
    public static readonly JsonWriterOptions WriterOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private const int InitialBytes = 512;

    private readonly ArrayBufferWriter<byte> _buffer = new(InitialBytes);

    public JsonReply() => Writer = new Utf8JsonWriter(_buffer, WriterOptions);

    public Utf8JsonWriter Writer { get; }

    /// <summary>Whether the buffer is small enough to be kept.</summary>
    public bool IsSmall => _buffer.Capacity <= 16 * 1024;

    /// <summary>Returns the written bytes, followed by a line feed for display in a terminal.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        Writer.Flush();
        _buffer.Write("\n"u8);
        return _buffer.WrittenMemory;
    }

    public void Reset()
    {
        _buffer.ResetWrittenCount();
        Writer.Reset();
    }

    public void Dispose() => Writer.Dispose();
}
