using System.Net;
using System.Text.Json;
using OrleansStore.Client.Credentials;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Watches;

/// <summary>One watch at one datacenter.</summary>
internal sealed class WatchConnection : IDisposable
{
    private const string MediaType = "application/x-ndjson";
    private const string HeartbeatHeader = "OrleansStore-Heartbeat";
    private const string HeartbeatMilliseconds = "3000";

    // A datacenter that misses two heartbeats is considered frozen.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(6);

    private readonly HttpResponseMessage _response;
    private readonly LineReader _lines;
    private readonly TokenSource? _tokens;
    private readonly string? _credential;

    private WatchConnection(HttpResponseMessage response, Stream stream, CallEnvironment environment)
    {
        (_response, _lines) = (response, new LineReader(stream, environment.Options.MaxAnswerBytes, environment.Timers, MaxSilence));
        (_tokens, _credential) = (environment.Tokens, response.RequestMessage?.Headers.NonValidated is { } sent
            && sent.TryGetValues(HeaderNames.Authorization, out var header) ? header.ToString() : null);
    }

    /// <summary>Whether the client has a newer token than the one that opened this watch. Mode audit would never end the watch for its old token.</summary>
    public bool HasOldCredential => _tokens?.Peek() is { } current && _credential?.EndsWith(current, StringComparison.Ordinal) == false;

    /// <summary>Begins to watch.</summary>
    /// <returns>The connection, or why this endpoint does not serve the watch. That fault is transient unless a proxy has refused the request.</returns>
    /// <exception cref="StoreException">The store refuses the watch, and every datacenter would.</exception>
    /// <exception cref="HttpRequestException">The datacenter cannot be reached. This can also throw <see cref="IOException"/> or a timeout.</exception>
    public static async ValueTask<(WatchConnection? Connection, StoreException? Fault)> OpenAsync(
        CallEnvironment environment, Endpoint endpoint, WatchRequest request, string? token, CancellationToken cancellationToken)
    {
        using var message = new HttpRequestMessage(HttpMethod.Get, endpoint.In(environment.Keyspace).Address(WatchTarget.Of(request, token)));
        message.Headers.TryAddWithoutValidation("Accept", MediaType);
        message.Headers.TryAddWithoutValidation(HeartbeatHeader, HeartbeatMilliseconds);

        // Opening a watch takes longer than a read, because the datacenter first proves that no change is missed.
        using var timer = environment.Timers.Start(environment.Options.AttemptTimeout + environment.Options.Timeout, cancellationToken);
        var response = await environment.Watches.Value.SendAsync(message, timer.Token).ConfigureAwait(false);
        WatchConnection? connection = null;
        try
        {
            if (response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType == MediaType)
            {
                connection = new WatchConnection(response, await response.Content.ReadAsStreamAsync(timer.Token).ConfigureAwait(false), environment);
                return (connection, null);
            }

            if (await ReadProblemAsync(response, timer.Token).ConfigureAwait(false) is not { } problem)
            {
                return (null, DescribeForeignAnswer(endpoint, response.StatusCode));
            }

            if (problem.Code == ErrorCode.Unauthenticated && response.StatusCode == HttpStatusCode.TooManyRequests)
            {
                // The failures may be those of another program at this address, so this ends the watch only if it lasts.
                return (null, new StoreException(problem.Code, problem.Detail));
            }

            return problem.Code is ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.AccessStale
                ? (null, new StoreException(problem.Code, problem.Detail, isTransient: true))
                : throw new StoreException(problem.Code, problem.Detail);
        }
        finally
        {
            if (connection is null)
            {
                response.Dispose();
            }
        }
    }

    /// <summary>Reads the next event.</summary>
    /// <returns>Null at the end of the stream, or if the watch should be reopened with a newer token.</returns>
    /// <exception cref="StoreException">The watch has failed for good, or an event cannot be read. Resuming would lead to the same event.</exception>
    /// <exception cref="IOException">
    /// The connection broke. If it was silent for too long, <see cref="OperationCanceledException"/> is thrown instead.
    /// </exception>
    public async ValueTask<WatchEvent?> ReadAsync(CancellationToken cancellationToken)
    {
        while (!HasOldCredential && await _lines.ReadAsync(cancellationToken).ConfigureAwait(false) is { } line)
        {
            try
            {
                if (line.Length > 0 && WatchLine.Read(line.Span) is { } received)
                {
                    return received;
                }
            }
            catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
            {
                throw new StoreException(ErrorCode.UnsupportedFormat, $"The watch has received a line that is not an event: {e.Message}", innerException: e);
            }
        }

        return null;
    }

    public void Dispose() => _response.Dispose();

    // The pages of proxies are not read: they can have any size.
    private static async ValueTask<Problem?> ReadProblemAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode || response.Content.Headers.ContentType?.MediaType == "text/html")
        {
            return null;
        }

        using var body = await AnswerBody.ReadPooledAsync(response.Content, 64 * 1024, cancellationToken).ConfigureAwait(false);
        return Problem.TryRead(body.Span);
    }

    private static StoreException DescribeForeignAnswer(Endpoint endpoint, HttpStatusCode status)
    {
        var answered = $"{endpoint.Origin} answered the watch with status {(int)status}, and the answer does not come from the store.";
        return (int)status switch
        {
            >= 500 or 408 or 425 or 429 => new StoreException(ErrorCode.Unavailable, answered, isTransient: true),
            401 or 403 or 407 => new StoreException(
                ErrorCode.Forbidden, $"{answered} Check the credentials for the proxy.", innerException: new HttpRequestException(answered, null, status)),
            414 or 431 => new StoreException(ErrorCode.BadRequest, $"{answered} Let the proxy accept longer request lines."),
            _ => new StoreException(ErrorCode.BadRequest, $"{answered} Check the address, and the proxy in front of the store."),
        };
    }
}
