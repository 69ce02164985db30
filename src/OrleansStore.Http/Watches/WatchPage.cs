using System.Reflection;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Watches;

/// <summary>The HTML page for a watch that is opened in a browser. The page watches its own address.</summary>
internal static class WatchPage
{
    private static readonly byte[] Page = Load();

    public static Task SendAsync(Exchange exchange)
    {
        // The page displays untrusted data as text. The policy blocks external scripts and connections to other origins.
        exchange.Response.Headers.ContentSecurityPolicy =
            "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'";
        return Reply.BytesAsync(exchange, StatusCodes.Status200OK, "text/html; charset=utf-8", Page);
    }

    private static byte[] Load()
    {
        using var resource = Assembly.GetExecutingAssembly().GetManifestResourceStream("watch.html")!;
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return bytes;
    }
}
