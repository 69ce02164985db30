using System.Net;
using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.KeyValues;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Listening;
using OrleansStore.Service;

namespace OrleansStore.Etcd;

/// <summary>Puts the etcd front into a web application of its own.</summary>
internal static class EtcdServer
{
    // A client has one connection for all its watch streams, waiting locks and requests.
    private const int MaxStreams = 10_000;
    private const int ConnectionWindowBytes = 4 * 1024 * 1024;

    /// <summary>Adds the endpoint to a server that was configured with <c>ConfigureOrleansStore</c>.</summary>
    public static void ListenForEtcd(this KestrelServerOptions server, IPEndPoint address, ServerTls? tls, long maxOpenRequests = MaxStreams)
    {
        // One connection stays within the share of all streams. Its client then queues further calls instead of being disconnected.
        var streams = (int)Math.Min(MaxStreams, 1.5 * maxOpenRequests);
        var http2 = server.Limits.Http2;
        (http2.MaxStreamsPerConnection, http2.InitialConnectionWindowSize) = (streams, ConnectionWindowBytes);

        // Pings find the clients that have vanished, whose idle watches would otherwise stay for ever.
        (http2.KeepAlivePingDelay, http2.KeepAlivePingTimeout) = (TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(30));

        // Clients keep their connection for as long as they run. The connection limit closes idle ones when it needs to.
        server.Limits.KeepAliveTimeout = TimeSpan.FromHours(2);
        server.AllowAlternateSchemes = true;
        server.RequestHeaderEncodingSelector = AuthorityEncoding.Select;
        server.Listen(address, endpoint =>
        {
            endpoint.Use(next => connection =>
            {
                connection.Features.Set(new OwnWrites());
                return OrderlyClose.ServeAsync(connection, next);
            });
            if (tls is null)
            {
                endpoint.Use(next => connection => PlainHttp2.ServeAsync(connection, next));
            }

            tls?.Protect(endpoint);
        });
    }

    /// <summary>Adds the services of the front.</summary>
    /// <param name="services">The services of the application.</param>
    /// <param name="store">The store; not owned.</param>
    /// <param name="options">The settings.</param>
    /// <param name="time">The clock.</param>
    public static void AddEtcd(this IServiceCollection services, IStoreService store, EtcdOptions options, TimeProvider time)
    {
        services.AddGrpc(grpc => grpc.MaxReceiveMessageSize = EtcdLimits.MaxStreamedBytes);
        services.AddSingleton<IServiceMethodProvider<CallRunner>, EtcdMethods>();
        services.AddSingleton(all => new FrontState(
            store, options, time, all.GetRequiredService<ILoggerFactory>().CreateLogger("OrleansStore.Etcd"),
            all.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        services.AddSingleton<CallRunner>();
        services.AddSingleton<JsonGateway>();
    }

    /// <summary>Serves the front at all paths of an application that has not been started.</summary>
    public static void MapEtcd(this WebApplication app)
    {
        app.Use(Http2StreamRepair.ServeAsync);
        app.MapWhen(
            static http => http.Request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) != true,
            json => json.Run(app.Services.GetRequiredService<JsonGateway>().HandleAsync));
        app.UseRouting();
        app.MapGrpcService<CallRunner>();
    }
}
