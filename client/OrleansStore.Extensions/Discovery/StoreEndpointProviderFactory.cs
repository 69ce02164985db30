using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.ServiceDiscovery;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Discovery;

/// <summary>Creates the providers of endpoints, and owns one watch for each service.</summary>
/// <remarks>The framework disposes of a provider after ten idle seconds. The watches outlive them, so that the last list survives an outage.</remarks>
internal sealed class StoreEndpointProviderFactory(
    IServiceProvider container, IOptions<StoreServiceDiscoveryOptions> options, ILogger<StoreEndpointProviderFactory> log)
    : IServiceEndpointProviderFactory, IDisposable
{
    // Each watch occupies a connection.
    private const int MaxServices = 1000;

    private readonly StoreServices _registry = (container.GetService<HttpStore>() ?? container.GetService<IStore>() as HttpStore)?.Services
        ?? throw new InvalidOperationException("Service discovery needs the HTTP client of the store. Call AddOrleansStore.");

    private readonly Dictionary<string, WatchedService> _services = new(StringComparer.OrdinalIgnoreCase);
    private readonly CancellationTokenSource _stopping = new();

    public bool TryCreateProvider(ServiceEndpointQuery query, [NotNullWhen(true)] out IServiceEndpointProvider? provider)
    {
        provider = options.Value.IsService(query.ServiceName) ? new Provider(Watch(query.ServiceName), query, options.Value) : null;
        return provider is not null;
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private WatchedService Watch(string name)
    {
        lock (_services)
        {
            if (!_services.TryGetValue(name, out var service))
            {
                _services[name] = service = _services.Count < MaxServices
                    ? new WatchedService(_registry, name, TimeProvider.System, log, _stopping.Token)
                    : throw new InvalidOperationException($"More than {MaxServices} hosts were looked up as services. Exclude some with the option IsService.");
            }

            return service;
        }
    }

    private sealed class Provider(WatchedService service, ServiceEndpointQuery query, StoreServiceDiscoveryOptions options) : IServiceEndpointProvider
    {
        public async ValueTask PopulateAsync(IServiceEndpointBuilder endpoints, CancellationToken cancellationToken)
        {
            // An earlier provider, such as the configuration, overrides the registry.
            if (endpoints.Endpoints.Count > 0)
            {
                return;
            }

            var (instances, changed) = await service.ReadAsync(cancellationToken).ConfigureAwait(false);
            endpoints.AddChangeToken(changed);
            foreach (var endpoint in InstanceSelection.Select(instances, query.IncludedSchemes, query.EndpointName, options))
            {
                endpoints.Endpoints.Add(endpoint);
            }
        }

        public ValueTask DisposeAsync() => default;

        public override string ToString() => "OrleansStore";
    }
}
