using System.Globalization;
using Microsoft.Extensions.Primitives;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http;

/// <summary>Reads the headers that callers may set.</summary>
internal static class RequestHeaders
{
    /// <summary>Reads the deadline into the exchange.</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? ReadTimeout(Exchange exchange)
    {
        var header = exchange.Headers[HeaderNames.Timeout];
        if (header.Count == 0)
        {
            return null;
        }

        var max = (int)exchange.Facade.Options.MaxTimeout.TotalMilliseconds;
        if (header.Count > 1 || !int.TryParse(header[0], NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds) ||
            milliseconds < 1 || milliseconds > max)
        {
            return Problem.BadRequest($"{HeaderNames.Timeout} must be one whole number of milliseconds from 1 to {max}.");
        }

        exchange.Timeout = TimeSpan.FromMilliseconds(milliseconds);
        return null;
    }

    /// <summary>Reads the caller's id of a write into the exchange: an idempotency key, or a session and sequence number.</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? ReadIdentity(Exchange exchange)
    {
        var key = exchange.Headers[HeaderNames.IdempotencyKey];
        var session = exchange.Headers[HeaderNames.Session];
        if (key.Count == 0 && session.Count == 0)
        {
            return null;
        }

        if (key.Count > 0 && session.Count > 0)
        {
            return Problem.BadRequest($"{HeaderNames.IdempotencyKey} and {HeaderNames.Session} cannot be combined. Give one of them.");
        }

        if (session.Count > 0)
        {
            return ReadSession(exchange, session);
        }

        if (key.Count > 1 || !IsIdempotencyKey(Unquote(key[0]!)))
        {
            return Problem.BadRequest($"{HeaderNames.IdempotencyKey} must be given once, with 1 to {RequestId.MaxKeyLength} characters of printable ASCII.");
        }

        exchange.Identity = new RequestIdentity(RequestId.ForKey(Unquote(key[0]!)));
        return null;
    }

    private static Problem? ReadSession(Exchange exchange, StringValues header)
    {
        var text = header.Count == 1 ? header[0]! : string.Empty;
        var end = text.LastIndexOf(':');
        if (end < 0 || !RequestId.TryParse($"s:{text[..end]}", out var id) ||
            !ulong.TryParse(text.AsSpan(end + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var answered) || answered >= id.Sequence)
        {
            return Problem.BadRequest(
                $"{HeaderNames.Session} must be given once, as <32 hexadecimal digits>:<sequence>:<answered>, with answered below sequence.");
        }

        exchange.Identity = new RequestIdentity(id, answered);
        return null;
    }

    /// <summary>Refuses a partial PUT, which must not replace the whole value (RFC 9110, section 14.5).</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? RefuseParts(Exchange exchange) =>
        exchange.Headers.ContentRange.Count == 0 ? null : Problem.BadRequest("Content-Range is not supported, because a PUT replaces the whole value.");

    /// <summary>Refuses encoded bodies, because the store would not decode them for readers of the value.</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? RefuseEncodings(Exchange exchange)
    {
        foreach (var line in exchange.Headers.ContentEncoding)
        {
            foreach (var range in line.AsSpan().Split(','))
            {
                var coding = line.AsSpan()[range].Trim(" \t");
                if (!coding.IsEmpty && !coding.Equals("identity", StringComparison.OrdinalIgnoreCase))
                {
                    return new Problem(
                        ProblemTypes.UnsupportedEncoding,
                        "Content-Encoding is not supported. Send the body unencoded, or name its compression in Content-Type.");
                }
            }
        }

        return null;
    }

    /// <summary>Reads the content type of a value.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="contentType">The content type; null for none.</param>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? ReadContentType(Exchange exchange, out string? contentType)
    {
        StringValues header = exchange.Headers.ContentType;
        contentType = header.Count == 1 ? header[0] : null;
        return header.Count > 1 || !ValueText.IsContentType(contentType ?? string.Empty)
            ? Problem.BadRequest($"Content-Type must be given at most once, with at most {StoreLimits.MaxContentTypeBytes} characters of printable ASCII.")
            : null;
    }

    /// <summary>Refuses cross-site writes from a browser. A foreign page must not be able to use its visitor's network access to the store.</summary>
    /// <returns>The problem, or null if there is none.</returns>
    public static Problem? RefuseOtherSites(Exchange exchange) =>
        WebPageGuard.IsForeignWrite(exchange.Http.Request) && exchange.Facade.Cors?.Allows(exchange.Http) != true
            ? new Problem(ProblemTypes.Forbidden, "Writes from pages of other sites are refused. To allow a site, add it to --cors-origins.")
            : null;

    /// <summary>
    /// Removes one pair of enclosing quotes from an idempotency key. They are structured header syntax (RFC 9651, section 3.3.3), not part of the key.
    /// </summary>
    public static string Unquote(string text) => text.Length >= 2 && text[0] == '"' && text[^1] == '"' ? text[1..^1] : text;

    /// <summary>Whether a text can be an idempotency key.</summary>
    public static bool IsIdempotencyKey(string? text) =>
        text is { Length: >= 1 and <= RequestId.MaxKeyLength } && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
