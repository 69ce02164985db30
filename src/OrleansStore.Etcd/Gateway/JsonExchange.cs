using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.Gateway;

/// <summary>Reads the requests and writes the responses of the JSON gateway.</summary>
internal static class JsonExchange
{
    // The largest message in base64, with room for the names of many steps.
    private const int MaxBodyBytes = 3 * 1024 * 1024;

    // The requests of watches and keep-alives have no values.
    private const int MaxStreamedBytes = 64 * 1024;

    // Each nested transaction has three levels. Protocol Buffers allows as many of them.
    private const int MaxDepth = 150;

    /// <summary>Reads the body as one message. An empty body is an empty message.</summary>
    public static async ValueTask<T> ReadAsync<T>(HttpContext http)
        where T : IMessage, new()
    {
        var reader = http.Request.BodyReader;
        var read = await reader.ReadAtLeastAsync(MaxBodyBytes + 1, http.RequestAborted);
        try
        {
            return read.Buffer.Length > MaxBodyBytes ? throw EtcdErrors.RequestTooLarge() : read.Buffer.IsEmpty ? new T() : Parse<T>(read.Buffer);
        }
        finally
        {
            reader.AdvanceTo(read.Buffer.End);
        }
    }

    /// <summary>Reads the body as a sequence of messages, and returns each as soon as it has arrived.</summary>
    public static async IAsyncEnumerable<T> ReadAllAsync<T>(HttpContext http, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        where T : IMessage, new()
    {
        var reader = http.Request.BodyReader;
        for (var isLast = false; !isLast;)
        {
            var read = await reader.ReadAsync(cancellationToken);
            var (rest, message) = (read.Buffer, default(T));
            try
            {
                message = TakeFirst<T>(ref rest, read.IsCompleted);
            }
            finally
            {
                reader.AdvanceTo(rest.Start, message is null ? rest.End : rest.Start);
            }

            isLast = message is null && read.IsCompleted;
            if (message is not null)
            {
                yield return message;
            }
        }
    }

    public static Task SendAsync(HttpContext http, IMessage response) => SendAsync(http, isLine: false, writer => MessageJson.Write(writer, response));

    /// <summary>Sends one response of a stream as one line, in one chunk. Some clients parse each chunk.</summary>
    public static Task SendResultAsync(HttpContext http, IMessage response) => SendAsync(http, isLine: true, writer =>
    {
        writer.WriteStartObject();
        writer.WritePropertyName("result");
        MessageJson.Write(writer, response);
        writer.WriteEndObject();
    });

    /// <param name="http">The request.</param>
    /// <param name="error">The error.</param>
    /// <param name="isStream">Whether the method streams its responses. Its errors have another form, and may follow other responses.</param>
    public static Task SendErrorAsync(HttpContext http, Status error, bool isStream)
    {
        var status = HttpStatusOf(error.StatusCode);
        if (!http.Response.HasStarted)
        {
            http.Response.StatusCode = status;
        }

        return SendAsync(http, isStream, writer =>
        {
            writer.WriteStartObject();
            if (isStream)
            {
                writer.WriteStartObject("error");
                writer.WriteNumber("grpc_code", (int)error.StatusCode);
                writer.WriteNumber("http_code", status);
                writer.WriteString("message", error.Detail);
                writer.WriteString("http_status", ReasonPhrases.GetReasonPhrase(status));
                writer.WriteEndObject();
            }
            else
            {
                writer.WriteString("error", error.Detail);
                writer.WriteNumber("code", (int)error.StatusCode);
                writer.WriteString("message", error.Detail);
            }

            writer.WriteEndObject();
        });
    }

    private static async Task SendAsync(HttpContext http, bool isLine, Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        await using (var writer = new Utf8JsonWriter(buffer))
        {
            write(writer);
        }

        buffer.Write(isLine ? "\n"u8 : []);
        if (!http.Response.HasStarted)
        {
            (http.Response.ContentType, http.Response.ContentLength) = ("application/json", isLine ? null : buffer.WrittenCount);
        }

        await http.Response.Body.WriteAsync(buffer.WrittenMemory, http.RequestAborted);
    }

    /// <returns>The first message, which is removed from the bytes; null if it is incomplete, or if there are no more.</returns>
    private static T? TakeFirst<T>(ref ReadOnlySequence<byte> bytes, bool isFinal)
        where T : IMessage, new()
    {
        var blanks = new SequenceReader<byte>(bytes);
        bytes = bytes.Slice(blanks.AdvancePastAny(" \t\r\n"u8));
        var window = bytes.Slice(0, Math.Min(bytes.Length, MaxStreamedBytes));
        try
        {
            var reader = new Utf8JsonReader(window, isFinalBlock: false, default);
            if (!reader.Read() || !reader.TrySkip())
            {
                return window.Length == MaxStreamedBytes ? throw EtcdErrors.RequestTooLarge()
                    : isFinal && !window.IsEmpty ? throw EtcdErrors.Invalid("The body ends within a message.")
                    : default;
            }

            bytes = bytes.Slice(reader.BytesConsumed);
            return Parse<T>(window.Slice(0, reader.BytesConsumed));
        }
        catch (JsonException malformed)
        {
            throw EtcdErrors.Invalid(malformed.Message);
        }
    }

    private static T Parse<T>(ReadOnlySequence<byte> bytes)
        where T : IMessage, new()
    {
        try
        {
            using var document = JsonDocument.Parse(bytes, new JsonDocumentOptions { MaxDepth = MaxDepth });
            var message = new T();
            MessageJson.Read(document.RootElement, message);
            return message;
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            // The second kind reports an escape that is not valid Unicode.
            throw EtcdErrors.Invalid(malformed.Message);
        }
    }

    private static int HttpStatusOf(StatusCode code) => code switch
    {
        StatusCode.InvalidArgument or StatusCode.OutOfRange => StatusCodes.Status400BadRequest,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.Cancelled => StatusCodes.Status408RequestTimeout,
        StatusCode.FailedPrecondition => StatusCodes.Status412PreconditionFailed,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };
}
