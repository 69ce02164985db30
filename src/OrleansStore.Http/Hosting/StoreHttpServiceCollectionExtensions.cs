using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Http.Hosting;

/// <summary>Adds the HTTP API to an application that hosts the store in its own silo.</summary>
public static class StoreHttpServiceCollectionExtensions
{
    /// <summary>Serves the HTTP API of the store on a port of its own, so that <c>ostore</c> can back up, inspect and grow it.</summary>
    /// <remarks>
    /// The port opens after the silo has started and closes before the silo stops. It is separate from the web server of the application, so the
    /// administrative routes never appear on a public port by accident. The start fails unless the silo calls <c>AddOrleansStore</c>, or the
    /// application registers the store of an embedded datacenter as a service.
    /// </remarks>
    /// <param name="services">The services of the application.</param>
    /// <param name="configure">Sets the options. Null means the defaults.</param>
    /// <returns><paramref name="services"/>.</returns>
    public static IServiceCollection AddOrleansStoreHttp(this IServiceCollection services, Action<StoreHttpOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<StoreHttpOptions>().Configure(configure ?? (static _ => { }));
        return services.AddHostedService<StoreHttpServer>();
    }
}
