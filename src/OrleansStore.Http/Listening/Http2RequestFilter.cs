using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace OrleansStore.Http.Listening;

/// <summary>Tells the accounts of an HTTP/2 connection about each of its requests, before any other middleware runs.</summary>
internal sealed class Http2RequestFilter : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(ServeAsync));

    private static Task ServeAsync(HttpContext http, RequestDelegate next)
    {
        if (HttpProtocol.IsHttp2(http.Request.Protocol) && http.Features.Get<StreamAccount>() is { } streams)
        {
            // A response needs the client's window updates, so its buffers must not pause the input.
            ReadAheadAccount.Current = null;
            Track(http, streams, http.Features.GetRequiredFeature<IHttp2StreamIdFeature>().StreamId);
        }

        return next(http);
    }

    private static void Track(HttpContext http, StreamAccount streams, int id)
    {
        streams.OnStarted(id);
        http.Response.OnCompleted(() =>
        {
            streams.OnAnswered(id);
            return Task.CompletedTask;
        });
    }
}
