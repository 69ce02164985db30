using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace OrleansStore.Http.Watches;

/// <summary>Reads from the headers of a request in which form a watch is wanted.</summary>
internal static class WatchFormat
{
    public const string Events = "text/event-stream";
    public const string Lines = "application/x-ndjson";

    /// <summary>Whether the request names a media type itself, and not only through a wildcard.</summary>
    public static bool Accepts(IHeaderDictionary headers, string type) =>
        MediaTypeHeaderValue.TryParseList(headers.Accept, out var accepted)
        && accepted.Any(each => each.MediaType.Equals(type, StringComparison.OrdinalIgnoreCase) && each.Quality is not 0);

    /// <summary>Whether a person has opened the address in a browser. Many HTTP libraries also accept HTML by default.</summary>
    /// <remarks>Browsers send Sec-Fetch-Mode only to HTTPS and loopback addresses. They send Upgrade-Insecure-Requests with every navigation.</remarks>
    public static bool IsNavigation(IHeaderDictionary headers) =>
        Accepts(headers, "text/html") && (headers["Sec-Fetch-Mode"] is { Count: > 0 } mode ? mode == "navigate" : headers.UpgradeInsecureRequests == "1");
}
