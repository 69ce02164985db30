using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.S3.Lifecycle;
using OrleansStore.Service;

namespace OrleansStore.S3;

/// <summary>Puts the S3 front into a web application of its own. Every path names a bucket, so it cannot share a port with the HTTP API.</summary>
internal static class S3Server
{
    // The limit of user metadata is in bytes, and each name is a header.
    private const int MaxHeaderCount = 256;

    /// <summary>Adds the endpoint to a server that was configured with <c>ConfigureOrleansStore</c>.</summary>
    public static void ListenForS3(this KestrelServerOptions server, IPEndPoint address, ServerTls? tls)
    {
        server.Limits.MaxRequestHeaderCount = MaxHeaderCount;
        server.ResponseHeaderEncodingSelector = static _ => Encoding.UTF8;
        server.Listen(address, endpoint =>
        {
            // Clients are tested against S3, which has only HTTP/1.1. Parallel parts also go faster over separate connections.
            endpoint.Protocols = HttpProtocols.Http1;
            tls?.Protect(endpoint);
        });
    }

    /// <summary>Serves the files of a store at all paths of an application that has not been started.</summary>
    public static void MapS3(this WebApplication app, IStoreService store, S3Options options, TimeProvider time)
    {
        var logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger("OrleansStore.S3");
        var front = new S3Front(store, options, time, logger);
        app.Lifetime.ApplicationStopped.Register(front.Dispose);
        var work = AddressAnnouncement.CreateGroup(store, time);
        app.Lifetime.ApplicationStarted.Register(() => new LifecycleSweeper(store, options.Timeout, new SweepLog(logger, front.Meter), work.Time).Start(work));
        app.Lifetime.ApplicationStopping.Register(work.Cancel);
        app.Run(front.HandleAsync);
    }
}
