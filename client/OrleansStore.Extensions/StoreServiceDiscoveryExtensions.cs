using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.ServiceDiscovery;
using OrleansStore.Client;
using OrleansStore.Extensions.Discovery;

namespace OrleansStore.Extensions;

/// <summary>Adds the service registry of the store to <c>Microsoft.Extensions.ServiceDiscovery</c>.</summary>
public static class StoreServiceDiscoveryExtensions
{
    /// <summary>Resolves a URL such as <c>http://orders</c> to the healthy instances of that service, for <c>HttpClient</c>.</summary>
    /// <remarks>
    /// It needs the <see cref="HttpStore"/> that <c>AddOrleansStore</c> registers. Each service is watched from its first use on. While the store cannot be
    /// reached, the last known instances are used.
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static IServiceCollection AddOrleansStoreServiceDiscovery(this IServiceCollection services, Action<StoreServiceDiscoveryOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<StoreServiceDiscoveryOptions>().Configure(options => configure?.Invoke(options));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IServiceEndpointProviderFactory, StoreEndpointProviderFactory>());
        return services.AddServiceDiscoveryCore();
    }
}
