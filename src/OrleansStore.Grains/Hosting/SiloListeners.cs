using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Grains.Hosting;

/// <summary>The ports that a silo has opened. Orleans leaves them open after a failed start, so the next attempt would find them taken.</summary>
internal sealed class SiloListeners
{
    private readonly ConcurrentQueue<IConnectionListener> _bound = new();

    /// <summary>Wraps the factories that Orleans has registered for the silo port and the gateway port.</summary>
    public void Track(IServiceCollection services)
    {
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i] is { IsKeyedService: true, KeyedImplementationFactory: { } create } each && each.ServiceType == typeof(IConnectionListenerFactory))
            {
                services[i] = ServiceDescriptor.KeyedSingleton<IConnectionListenerFactory>(
                    each.ServiceKey, (provider, key) => new Factory((IConnectionListenerFactory)create(provider, key), _bound));
            }
        }
    }

    public async Task CloseAsync()
    {
        while (_bound.TryDequeue(out var listener))
        {
            await listener.UnbindAsync();
        }
    }

    private sealed class Factory(IConnectionListenerFactory inner, ConcurrentQueue<IConnectionListener> bound) : IConnectionListenerFactory
    {
        public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            var listener = await inner.BindAsync(endpoint, cancellationToken);
            bound.Enqueue(listener);
            return listener;
        }
    }
}
