using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Grains.Hosting;

/// <summary>The ports that a silo has opened. Orleans leaves them open after a failed start, so the next attempt would find them taken.</summary>
internal sealed class SiloListeners
{
    private readonly ConcurrentQueue<IConnectionListener> _bound = new();

    public void Track(IServiceCollection services) => ListenerFactories.Wrap(services, (factory, _) => new Factory(factory, _bound));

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
