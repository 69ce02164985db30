using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace OrleansStore.Http;

/// <summary>Lets the pages of some origins call the store from a browser (CORS). It applies only to the routes of the facade.</summary>
internal sealed class CrossOriginPolicy
{
    private const string AnyOrigin = "*";
    private const string OwnHeaderPrefix = "OrleansStore-";

    private static readonly TimeSpan PreflightMaxAge = TimeSpan.FromMinutes(10);

    private readonly CorsService _service = new(Options.Create(new CorsOptions()), NullLoggerFactory.Instance);
    private readonly CorsPolicy _policy;

    /// <param name="origins">At least one; each has passed <see cref="IsOrigin"/>.</param>
    public CrossOriginPolicy(IReadOnlyList<string> origins)
    {
        // A page may send Authorization like any other header. Credentials in the sense of CORS, which include the login cookie, are never allowed.
        var builder = new CorsPolicyBuilder()
            .AllowAnyMethod()
            .AllowAnyHeader()
            .WithExposedHeaders("ETag", "Location", "Retry-After", "Allow", "Accept-Encoding", "WWW-Authenticate", "Accept-Ranges", "Content-Range")
            .SetPreflightMaxAge(PreflightMaxAge);
        _policy = (origins.Contains(AnyOrigin) ? builder.AllowAnyOrigin() : builder.WithOrigins([.. origins.Select(Normalize)])).Build();
    }

    /// <summary>Whether a text is <c>*</c>, or an http or https address without a path.</summary>
    public static bool IsOrigin(string? text) =>
        text == AnyOrigin
        || (Uri.TryCreate(text, UriKind.Absolute, out var address)
            && address is { Scheme: "http" or "https", PathAndQuery: "/", Fragment: "", UserInfo: "" }
            && address.HostNameType is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6);

    /// <summary>Whether a request comes from a page of an allowed origin.</summary>
    public bool Allows(HttpContext http) => http.Request.Headers.Origin.Count == 1 && _service.EvaluatePolicy(http, _policy).IsOriginAllowed;

    /// <summary>Arranges for the CORS headers of the answer. They are added when it starts, so they survive an error that clears the response.</summary>
    /// <returns>Whether the request is a preflight request of an allowed origin.</returns>
    public bool Apply(HttpContext http)
    {
        var result = _service.EvaluatePolicy(http, _policy);
        http.Response.OnStarting(() =>
        {
            foreach (var name in http.Response.Headers.Keys.Where(static name => name.StartsWith(OwnHeaderPrefix, StringComparison.OrdinalIgnoreCase)))
            {
                result.AllowedExposedHeaders.Add(name);
            }

            // Answers without CORS headers vary too: a cache must not give them to an allowed origin.
            result.VaryByOrigin = false;
            http.Response.Headers.Append("Vary", "Origin");
            _service.ApplyResult(result, http.Response);
            return Task.CompletedTask;
        });
        return result is { IsPreflightRequest: true, IsOriginAllowed: true };
    }

    // Browsers send an origin in ASCII, without a trailing slash and without the default port.
    private static string Normalize(string origin)
    {
        var address = new Uri(origin);
        var host = address.HostNameType == UriHostNameType.Dns ? address.IdnHost : address.Host;
        return address.IsDefaultPort ? $"{address.Scheme}://{host}" : $"{address.Scheme}://{host}:{address.Port}";
    }
}
