using System.Net;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Converts a successful response into the result of a call.</summary>
/// <exception cref="FormatException">The response has the wrong format. This can also throw <see cref="System.Text.Json.JsonException"/>.</exception>
internal delegate TResult AnswerReader<out TResult>(HttpStatusCode status, ReadOnlySpan<byte> body);

/// <summary>A request whose body and response belong to the JSON contract.</summary>
/// <param name="Operation">The name in metrics and traces.</param>
/// <param name="Method">The method.</param>
/// <param name="Target">The path and the query.</param>
/// <param name="Body">The JSON body, or null if there is none.</param>
internal sealed record JsonRequest(string Operation, HttpMethod Method, string Target, byte[]? Body = null)
{
    /// <summary>The statuses of a successful response.</summary>
    public HttpStatusCode[] Statuses { get; init; } = [HttpStatusCode.OK];

    /// <summary>An additional header, or null if there is none.</summary>
    public (string Name, string? Value)? Header { get; init; }

    /// <summary>The bytes of a file and their content type, which are sent in place of a JSON body; null for none.</summary>
    public (ReadOnlyMemory<byte> Bytes, string Type)? FileContent { get; init; }

    public HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var content = FileContent is var (bytes, type) ? new RequestBody(bytes, type) { IsTransfer = true }
            : Body is null ? null
            : new RequestBody(Body, RequestBody.Json);
        var message = new HttpRequestMessage(Method, endpoint.Address(Target)) { Content = content };
        if (Header is var (name, value))
        {
            message.Headers.TryAddWithoutValidation(name, value);
        }

        return message;
    }
}
