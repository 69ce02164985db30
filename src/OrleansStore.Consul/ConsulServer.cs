using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansStore.Consul.Dns;
using OrleansStore.Discovery;
using OrleansStore.Http;
using OrleansStore.Http.Listening;
using OrleansStore.Service;

namespace OrleansStore.Consul;

/// <summary>Puts the HTTP API and the DNS interface of Consul into web applications of their own, because Consul's paths collide with the store's.</summary>
internal static class ConsulServer
{
    private const string LogCategory = "OrleansStore.Consul";

    /// <summary>Serves the HTTP API at all paths of an application that has not been started.</summary>
    public static void MapConsul(this WebApplication app, IStoreService store, ServiceRegistry registry, HttpFacadeOptions limits, TimeProvider time)
    {
        var log = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(LogCategory);
        var facade = new FacadeContext(store, limits, time, log) { Keyspace = ServiceRegistry.Keyspace };
        var front = new ConsulFront(facade, registry, app.Lifetime.ApplicationStopping);
        app.Lifetime.ApplicationStopped.Register(front.Dispose);
        app.Use(Http2StreamRepair.ServeAsync);
        app.Run(front.HandleAsync);
    }

    /// <summary>Adds the DNS server. It needs <see cref="ListenForConsulDns"/> too.</summary>
    public static void AddConsulDns(this IServiceCollection services, IStoreService store, ServiceRegistry registry, TimeProvider time)
    {
        services.AddSingleton(provider =>
            new DnsListener(
                new RegistryResolver(store, registry), store.Datacenter, time, provider.GetRequiredService<ILoggerFactory>().CreateLogger(LogCategory)));
        services.AddHostedService(static provider => provider.GetRequiredService<DnsListener>());
    }

    /// <summary>Serves DNS at an address, over TCP and UDP.</summary>
    public static void ListenForConsulDns(this KestrelServerOptions server, IPEndPoint address) =>
        server.Listen(address, server.ApplicationServices.GetRequiredService<DnsListener>().Attach);
}
