using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Replies;

namespace OrleansStore.Etcd.Gateway;

/// <summary>Reads the requests and writes the responses of the JSON gateway.</summary>
internal static class JsonExchange
{
    /// <summary>The largest message in base64, with room for the names of many steps.</summary>
    public const int MaxBodyBytes = 3 * 1024 * 1024;

    // The largest transaction, with all members of all steps, has fewer tokens.
    private const int MaxTokens = 64 * 1024;

    // Some clients parse each chunk of a stream. A response with up to this many bytes in Protocol Buffers is therefore sent as one chunk.
    private const int MaxChunkBytes = 4 * 1024 * 1024;

    // Each nested transaction has three levels. Protocol Buffers allows as many of them.
    private const int MaxDepth = 150;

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

    /// <summary>Sends a response. In a stream, it is one line.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="response">The response.</param>
    /// <param name="size">Its size in Protocol Buffers.</param>
    /// <param name="isStream">Whether the method streams its responses.</param>
    public static async Task SendAsync(Exchange exchange, IMessage response, int size, bool isStream)
    {
        if (size <= (isStream ? MaxChunkBytes : PacedOutput.PieceBytes))
        {
            await new PacedOutput(exchange.Http, exchange.Facade.Answers).WriteChunkAsync(Format(exchange.Http, isStream, size, writer =>
            {
                BeginResult(writer, isStream);
                MessageJson.Write(writer, response);
                EndResult(writer, isStream);
            }));
            return;
        }

        if (!exchange.Response.HasStarted)
        {
            exchange.Response.ContentType = "application/json";
        }

        var stream = new JsonStream(exchange);
        BeginResult(stream.Writer, isStream);
        await MessageJson.WriteAsync(stream, response);
        EndResult(stream.Writer, isStream);
        await stream.CompleteAsync();
    }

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

        var text = Format(http, isStream, error.Detail.Length, writer =>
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
        return http.Response.BodyWriter.WriteAsync(text, http.RequestAborted).AsTask();
    }

    private static void BeginResult(Utf8JsonWriter writer, bool isStream)
    {
        if (isStream)
        {
            writer.WriteStartObject();
            writer.WritePropertyName("result");
        }
    }

    private static void EndResult(Utf8JsonWriter writer, bool isStream)
    {
        if (isStream)
        {
            writer.WriteEndObject();
        }
    }

    private static ReadOnlyMemory<byte> Format(HttpContext http, bool isLine, int size, Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>((size / 2 * 3) + 512);
        using (var writer = new Utf8JsonWriter(buffer))
        {
            write(writer);
        }

        buffer.Write(isLine ? "\n"u8 : []);
        if (!http.Response.HasStarted)
        {
            (http.Response.ContentType, http.Response.ContentLength) = ("application/json", isLine ? null : buffer.WrittenCount);
        }

        return buffer.WrittenMemory;
    }

    /// <returns>The first message, which is removed from the bytes; null if it is incomplete, or if there are no more.</returns>
    private static T? TakeFirst<T>(ref ReadOnlySequence<byte> bytes, bool isFinal)
        where T : IMessage, new()
    {
        var blanks = new SequenceReader<byte>(bytes);
        bytes = bytes.Slice(blanks.AdvancePastAny(" \t\r\n"u8));
        var window = bytes.Slice(0, Math.Min(bytes.Length, EtcdLimits.MaxStreamedBytes));
        try
        {
            var reader = new Utf8JsonReader(window, isFinalBlock: false, default);
            if (!reader.Read() || !reader.TrySkip())
            {
                return window.Length == EtcdLimits.MaxStreamedBytes ? throw EtcdErrors.RequestTooLarge()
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

    /// <summary>Parses one message.</summary>
    public static T Parse<T>(ReadOnlySequence<byte> bytes)
        where T : IMessage, new()
    {
        try
        {
            RequireFewTokens(bytes);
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

    // A document and its messages take many times the memory of their text.
    private static void RequireFewTokens(ReadOnlySequence<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = MaxDepth });
        for (var (tokens, objects) = (0, 0); reader.Read();)
        {
            if (++tokens > MaxTokens || (reader.TokenType == JsonTokenType.StartObject && ++objects > EtcdLimits.MaxNestedMessages))
            {
                throw EtcdErrors.TooManySteps();
            }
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
