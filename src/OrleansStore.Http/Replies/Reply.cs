using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Replies;

/// <summary>Sends answers.</summary>
internal static class Reply
{
    private const string Challenge = "Bearer realm=\"OrleansStore\"";

    /// <summary>Sends a body of the JSON contract.</summary>
    public static Task JsonAsync<T>(Exchange exchange, T body, int status = StatusCodes.Status200OK, string contentType = Texts.Json) =>
        JsonAsync(exchange, status, body, static (reply, content) => ContractJson.Write(reply.Writer, content), contentType);

    /// <summary>Sends a body of the JSON contract that may be long, at the pace of its caller.</summary>
    public static async Task LongJsonAsync<T>(Exchange exchange, T body)
    {
        var reply = exchange.Facade.Replies.Take();
        try
        {
            ContractJson.Write(reply.Writer, body);
            await ValueAsync(exchange, StatusCodes.Status200OK, Texts.Json, reply.Finish());
        }
        finally
        {
            exchange.Facade.Replies.Return(reply);
        }
    }

    /// <summary>Answers with status 204.</summary>
    public static Task NoContentAsync(Exchange exchange)
    {
        Start(exchange, StatusCodes.Status204NoContent);
        return Task.CompletedTask;
    }

    /// <summary>Sends a JSON answer that is written token by token, as those of the hot paths are.</summary>
    /// <typeparam name="T">The type of the data.</typeparam>
    /// <param name="exchange">The request.</param>
    /// <param name="status">The HTTP status.</param>
    /// <param name="content">The data to write.</param>
    /// <param name="write">Writes it.</param>
    /// <param name="contentType">The content type.</param>
    public static async Task JsonAsync<T>(Exchange exchange, int status, T content, Action<JsonReply, T> write, string contentType = Texts.Json)
    {
        var reply = exchange.Facade.Replies.Take();
        try
        {
            write(reply, content);
            await BytesAsync(exchange, status, contentType, reply.Finish());
        }
        finally
        {
            exchange.Facade.Replies.Return(reply);
        }
    }

    /// <summary>Sends a response of known length. For HEAD, it omits the content.</summary>
    public static async Task BytesAsync(Exchange exchange, int status, string contentType, ReadOnlyMemory<byte> content)
    {
        var response = Start(exchange, status);
        response.ContentType = contentType;
        response.ContentLength = content.Length;
        if (!exchange.IsHead)
        {
            await response.BodyWriter.WriteAsync(content, exchange.Http.RequestAborted);
        }
    }

    /// <summary>Sends a value, at the pace of its caller.</summary>
    public static async Task ValueAsync(Exchange exchange, int status, string contentType, ReadOnlyMemory<byte> value)
    {
        if (exchange.IsHead || value.Length <= PacedOutput.PieceBytes)
        {
            await BytesAsync(exchange, status, contentType, value);
            return;
        }

        var answers = exchange.Facade.Answers;
        var bytes = Math.Min(value.Length, exchange.Facade.Options.MaxBufferedAnswerBytes);
        var taken = answers.Take(bytes, bytes);
        if (taken == 0 && !exchange.Answer.TryReserveOverflow(bytes))
        {
            // A refusal may be delayed. The exception ends the methods that hold the value, so that it is freed meanwhile.
            exchange.Response.Clear();
            throw new ProblemException(Problem.Throttled(AnswerBudget.Refusal));
        }

        try
        {
            var response = Start(exchange, status);
            response.ContentType = contentType;
            response.ContentLength = value.Length;
            await new PacedOutput(exchange.Http, answers).WriteAsync(value);
        }
        finally
        {
            answers.Return(taken);
        }
    }

    /// <summary>Starts a response by setting its status and the common headers.</summary>
    public static HttpResponse Start(Exchange exchange, int status)
    {
        exchange.Leave();
        var response = exchange.Response;
        response.StatusCode = status;
        response.Headers[HeaderNames.RequestId] = exchange.RequestId;
        if (exchange.Seen.ToString() is { Length: > 0 } position)
        {
            response.Headers[HeaderNames.Position] = position;
        }

        // Without this header, a cache may keep the response indefinitely.
        if (response.Headers.CacheControl.Count == 0)
        {
            response.Headers.CacheControl = "no-store";
        }

        if (exchange.Body.EndsConnection)
        {
            response.Headers.Connection = "close";
        }

        return response;
    }

    /// <summary>Answers with problem details. The connection stays usable unless the rest of the body forbids it.</summary>
    public static async Task ProblemAsync(Exchange exchange, Problem problem)
    {
        if (problem.Type == ProblemTypes.Throttled)
        {
            problem = exchange.StoreRequest?.Refusal is { } reason ? problem with { Detail = reason } : problem;
            await FloodBrake.ApplyAsync(exchange);
        }

        if (problem.ClosesConnection)
        {
            UnreadBody.Close(exchange);
        }
        else
        {
            await UnreadBody.LeaveAsync(exchange, DrainableBytes(exchange, problem));
        }

        var headers = exchange.Response.Headers;
        if (problem.Type.Status is StatusCodes.Status503ServiceUnavailable or StatusCodes.Status429TooManyRequests)
        {
            headers.RetryAfter = RetrySeconds(problem.RetryAfter ?? exchange.Facade.Options.RetryDelay);
        }

        if (problem.Type == ProblemTypes.Unauthenticated)
        {
            // RFC 6750, section 3.1: a request without a credential gets no error code.
            headers.WWWAuthenticate = exchange.Caller is null ? Challenge : $"{Challenge}, error=\"invalid_token\"";
        }

        if (problem.Type == ProblemTypes.UnsupportedEncoding)
        {
            headers.AcceptEncoding = "identity";
        }

        if (problem.Allow is not null)
        {
            headers.Allow = problem.Allow;
        }

        await (problem.Type == ProblemTypes.NotFound
            ? JsonAsync(exchange, problem.Type.Status, (problem, exchange.RequestId), WriteNotFound, Texts.ProblemJson)
            : JsonAsync(exchange, problem.ToAnswer(exchange.RequestId), problem.Type.Status, Texts.ProblemJson));
    }

    // A get of a missing key is a hot path, so its body does not go through the serializer. This problem has no further members.
    private static void WriteNotFound(JsonReply json, (Problem Problem, string RequestId) content)
    {
        var (writer, type) = (json.Writer, content.Problem.Type);
        writer.WriteStartObject();
        writer.WriteString("type"u8, type.Uri);
        writer.WriteString("title"u8, type.Title);
        writer.WriteNumber("status"u8, type.Status);
        writer.WriteString("detail"u8, content.Problem.Detail);
        writer.WriteString("code"u8, type.Code);
        writer.WriteString("requestId"u8, content.RequestId);
        writer.WriteEndObject();
    }

    private static string RetrySeconds(TimeSpan delay) =>
        Math.Max(1, (long)Math.Ceiling(delay.TotalSeconds)).ToString(CultureInfo.InvariantCulture);

    // After a 413, only the drain limit applies. After any other error, a body of acceptable size is drained as well, and of a file up to one block.
    private static long DrainableBytes(Exchange exchange, Problem problem)
    {
        var options = exchange.Facade.Options;
        var taken = HttpMethods.IsPost(exchange.Method) ? options.MaxJsonBodyBytes
            : exchange.Operation is "putFile" or "putPart" ? FileLimits.MaxBlockBytes
            : options.MaxValueBytes;
        return problem.Type == ProblemTypes.ValueTooLarge ? options.DrainLimitBytes : Math.Max(options.DrainLimitBytes, taken);
    }
}
