using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.WebConsole;

/// <summary>Serves the static files of the web console. They hold no data of the store, so they need no credential.</summary>
internal static class ConsoleHandler
{
    // Trusted types make the browser refuse innerHTML and its relatives, so stored text cannot become markup even through a bug.
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
        + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types default";

    /// <summary>Adds the slash that the relative addresses of the page need. The location is relative too, for proxies that add a path prefix.</summary>
    public static Task RedirectAsync(Exchange exchange)
    {
        Reply.Start(exchange, StatusCodes.Status302Found).Headers.Location = "console/";
        return Task.CompletedTask;
    }

    public static Task SendAsync(Exchange exchange)
    {
        var path = exchange.Target.Path[Route.ConsolePrefix.Length..];
        var file = ConsoleFile.Find(path.IsEmpty ? "index.html" : path.ToString())
            ?? throw new ProblemException(new Problem(ProblemTypes.NotFound, $"The console has no such file. Its page is {Route.ConsolePrefix}."));
        var headers = exchange.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";

        // Browsers revalidate every file, so a reload after an upgrade never mixes the modules of two releases.
        (headers.CacheControl, headers.ETag, headers.Vary) = ("no-cache", file.EntityTag, "Accept-Encoding");
        if (exchange.Headers.IfNoneMatch == file.EntityTag)
        {
            Reply.Start(exchange, StatusCodes.Status304NotModified);
            return Task.CompletedTask;
        }

        var acceptsGzip = exchange.Http.Request.GetTypedHeaders().AcceptEncoding.Any(static coding => coding.Value == "gzip" && coding.Quality is not 0);
        if (acceptsGzip)
        {
            headers.ContentEncoding = "gzip";
        }

        return Reply.ValueAsync(exchange, StatusCodes.Status200OK, file.ContentType, acceptsGzip ? file.GzipBytes : file.Bytes);
    }
}
