using System.Net;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Http.Authentication;

/// <summary>The cookie with the token of a login. A browser sends it without being asked, so only the store's own pages may use it.</summary>
internal static class LoginCookie
{
    public const string Name = "OrleansStore-Login";

    /// <summary>Returns the token in the cookie, or null if the request has none.</summary>
    public static string? Read(HttpRequest request) => request.Headers.Cookie.Count == 0 ? null : request.Cookies[Name];

    /// <summary>Returns the reason why this request must not use the cookie, or null if it may.</summary>
    public static string? FindMisuse(HttpRequest request)
    {
        // SameSite does not separate ports or subdomains. A stored page runs in a sandbox, so the browser reports its requests as cross-site.
        if (request.Headers[HeaderNames.FetchSite] is not ([] or ["none" or "same-origin"]))
        {
            return "Pages of other origins cannot use the login cookie. Send a token in the Authorization header.";
        }

        // Forms and links cannot set a header. A script of another origin would need CORS with credentials, which the store never allows.
        return HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) || request.Headers[HeaderNames.Console] == "1"
            ? null
            : $"A change that uses the login cookie needs the header {HeaderNames.Console}: 1.";
    }

    public static void Set(HttpContext http, string token, TimeSpan lifetime) => http.Response.Cookies.Append(Name, token, OptionsFor(http, lifetime));

    public static void Remove(HttpContext http) => http.Response.Cookies.Delete(Name, OptionsFor(http, lifetime: null));

    private static CookieOptions OptionsFor(HttpContext http, TimeSpan? lifetime) =>
        new() { Path = "/", HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = !IsPlainLoopback(http), MaxAge = lifetime, IsEssential = true };

    // A proxy on the same machine also connects through loopback, so the names that the browser used count too.
    private static bool IsPlainLoopback(HttpContext http) =>
        !http.Request.IsHttps
        && http.Connection.LocalIpAddress is { } local && IPAddress.IsLoopback(local)
        && IsPlainLoopback($"http://{http.Request.Host.Value}")
        && http.Request.Headers.Origin.All(IsPlainLoopback);

    private static bool IsPlainLoopback(string? origin) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var address) && address is { Scheme: "http", IsLoopback: true };
}
