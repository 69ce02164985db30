using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Listening;

namespace OrleansStore.Http.Bodies;

/// <summary>Handles a request body that the response does not need, and decides whether the connection can be reused.</summary>
/// <remarks>
/// <para>In HTTP/1.1, the next request begins where the body ends. So the rest of the body is read and discarded if that is cheap. Otherwise the connection is
/// closed after the response. The server first keeps reading for a while, because closing with unread data would make the client's operating system drop the
/// response.</para>
/// <para>A final response tells a client that waits for 100 Continue not to send the body. But the client may already have begun to send it (RFC 9110, section
/// 10.1.1). The server cannot distinguish a late body from the next request, so it closes the connection.</para>
/// </remarks>
internal static class UnreadBody
{
    /// <summary>Whether the request has a body.</summary>
    public static bool CanExist(Exchange exchange) =>
        exchange.Http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? exchange.Http.Request.ContentLength is > 0;

    /// <summary>Decides whether to keep the connection. Call it before sending a response that leaves the body unread.</summary>
    /// <param name="exchange">The request; its answer has not begun.</param>
    /// <param name="maxBytes">The maximum number of bytes to discard in order to keep the connection.</param>
    public static ValueTask LeaveAsync(Exchange exchange, long maxBytes)
    {
        var body = exchange.Body;
        if (body.IsCompleted || body.IsSettled || !CanExist(exchange) || !IsHttp1(exchange))
        {
            return default;
        }

        body.IsSettled = true;
        var declared = exchange.Http.Request.ContentLength;
        if (!body.IsStarted && ExpectsContinue(exchange))
        {
            Close(exchange);
            return default;
        }

        if (declared is { } length)
        {
            // The server itself drains a short body of declared length after the response.
            if (length - body.BytesRead > maxBytes)
            {
                Close(exchange);
            }

            return default;
        }

        return DrainChunkedAsync(exchange, maxBytes);
    }

    /// <summary>Ends the connection with this answer.</summary>
    public static void Close(Exchange exchange)
    {
        exchange.Body.IsSettled = true;
        exchange.Body.EndsConnection = IsHttp1(exchange);
    }

    /// <summary>Call this after the response. If the connection is closing, it keeps reading until the client has had time to receive the response.</summary>
    public static ValueTask FinishAsync(Exchange exchange) =>
        exchange.Body is { EndsConnection: true, IsCompleted: false } && CanExist(exchange) ? EndAsync(exchange) : default;

    private static async ValueTask EndAsync(Exchange exchange)
    {
        await exchange.Response.CompleteAsync();
        if (!await ReadAwayAsync(exchange, long.MaxValue))
        {
            exchange.Http.Features.Get<ConnectionEntry>()?.CloseBehindAnswer();
        }
    }

    // The length is unknown, so only reading shows whether the connection can be kept.
    private static async ValueTask DrainChunkedAsync(Exchange exchange, long maxBytes)
    {
        if (!await ReadAwayAsync(exchange, maxBytes))
        {
            Close(exchange);
        }
    }

    private static async ValueTask<bool> ReadAwayAsync(Exchange exchange, long maxBytes)
    {
        var (first, facade) = (exchange.Body.BytesRead, exchange.Facade);
        using var reader = new TimedReader(exchange.Http.Request.BodyReader, exchange.Body, facade.Options.DrainTimeout, facade.Time) { IsDraining = true };
        try
        {
            while (!exchange.Body.IsBroken && exchange.Body.BytesRead - first <= maxBytes && reader.Remaining > TimeSpan.Zero)
            {
                if (await reader.ReadAsync() is not { } result)
                {
                    return false;
                }

                reader.AdvanceTo(result.Buffer);
                if (result.IsCompleted)
                {
                    exchange.Body.IsCompleted = true;
                    return true;
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client disconnected or sent a malformed body. In both cases, the connection cannot be reused.
        }

        return false;
    }

    private static bool IsHttp1(Exchange exchange) =>
        HttpProtocol.IsHttp11(exchange.Http.Request.Protocol) || HttpProtocol.IsHttp10(exchange.Http.Request.Protocol);

    private static bool ExpectsContinue(Exchange exchange) =>
        string.Equals(exchange.Headers.Expect, "100-continue", StringComparison.OrdinalIgnoreCase);
}
