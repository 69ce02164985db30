using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Grains.Hosting;

/// <summary>The factories that Orleans has registered for the silo port and the gateway port.</summary>
internal static class ListenerFactories
{
    public static void Wrap(IServiceCollection services, Func<IConnectionListenerFactory, IServiceProvider, IConnectionListenerFactory> wrap)
    {
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i] is { IsKeyedService: true, KeyedImplementationFactory: { } create } each && each.ServiceType == typeof(IConnectionListenerFactory))
            {
                services[i] = ServiceDescriptor.KeyedSingleton(
                    each.ServiceKey, (provider, key) => wrap((IConnectionListenerFactory)create(provider, key), provider));
            }
        }
    }
}
