using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using OrleansStore.Service.Access;

namespace OrleansStore.Http;

/// <summary>Keeps web pages from using their visitor's network access to the store. Safe for concurrent use.</summary>
/// <param name="access">The access control of the process; null for a service that an application has implemented.</param>
/// <param name="hosts">The configured host names. Each has passed <see cref="IsHostPattern"/>.</param>
internal sealed class WebPageGuard(AccessControl? access, IEnumerable<string> hosts)
{
    private readonly StringSegment[] _hosts = ["localhost", "*.localhost", .. hosts.Select(static name => new StringSegment(name.TrimEnd('.')))];

    public static bool IsHostPattern(string? text) => text == "*"
        || (text is not null && Ascii.IsValid(text) && Uri.CheckHostName(text is ['*', '.', .. var domain] ? domain : text) != UriHostNameType.Unknown);

    /// <summary>Whether a page of another origin has sent a request that can change something.</summary>
    /// <remarks>Browsers send <c>Sec-Fetch-Site</c> only to HTTPS and loopback addresses, and <c>Origin</c> with every such request.</remarks>
    public static bool IsForeignWrite(HttpRequest request) =>
        !HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method) && !HttpMethods.IsOptions(request.Method)
        && ((string?)request.Headers[HeaderNames.FetchSite] is { } site
            ? site is not ("none" or "same-origin")
            : (string?)request.Headers.Origin is { } origin
                && !(origin.Split("://") is [_, var authority] && authority.Equals(request.Headers.Host, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Refuses a request to an open store under a name that a page may have pointed at it (DNS rebinding).</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Forbidden"/>.</exception>
    public void RequireKnownHost(HttpRequest request)
    {
        if (FindHostRefusal(request) is { } refusal)
        {
            throw new StoreException(ErrorCode.Forbidden, refusal);
        }
    }

    /// <summary>Returns the message with which <see cref="RequireKnownHost"/> refuses a request, or null.</summary>
    public string? FindHostRefusal(HttpRequest request)
    {
        // A browser checks the name against the certificate, and uses no other protocol without TLS.
        if (access?.Mode == AccessMode.On || request.IsHttps || !(HttpProtocol.IsHttp11(request.Protocol) || HttpProtocol.IsHttp10(request.Protocol)))
        {
            return null;
        }

        var header = request.Headers.Host.ToString();
        return header.Length > 0 && !IPEndPoint.TryParse(header, out _) && new HostString(header).Host.TrimEnd('.') is var host
            && !HostString.MatchesAny(host, _hosts)
            ? $"Without access control, the store does not serve the host name '{host[..Math.Min(host.Length, 255)]}', which could belong to a web page. " +
                "Use its IP address, or add the name to --allowed-hosts."
            : null;
    }
}
