using System.Net;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Reads a refusal of access, for requests that are sent to one datacenter without the retry loop.</summary>
internal static class RefusalAnswer
{
    private const int MaxBytes = 64 * 1024;

    /// <summary>Returns the store's reason for a 401, 403 or 429. Null for any other response, and for the page of a proxy.</summary>
    public static async ValueTask<StoreException?> TryReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.TooManyRequests)
            || response.Content.Headers is { ContentLength: > MaxBytes } or { ContentType.MediaType: "text/html" })
        {
            return null;
        }

        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxBytes, cancellationToken).ConfigureAwait(false);
        return Problem.TryRead(body.Span) is { } problem ? new StoreException(problem.Code, problem.Detail) : null;
    }
}
