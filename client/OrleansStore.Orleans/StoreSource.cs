using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;

namespace OrleansStore.Orleans;

/// <summary>Finds or creates the store client of one provider, and owns a client that it created.</summary>
internal sealed class StoreSource : IConfigurationValidator, IDisposable
{
    // Resolved on first use. Orleans constructs some providers while it builds the services that a GrainStore depends on.
    private readonly Lazy<IStore> _store;
    private HttpStore? _ownClient;

    /// <param name="services">The container.</param>
    /// <param name="provider">The name of the provider in messages.</param>
    /// <param name="options">The provider's options.</param>
    /// <param name="allowsGrainStore">False for a provider that grain calls depend on, which therefore cannot make grain calls itself.</param>
    public StoreSource(IServiceProvider services, string provider, OrleansStoreProviderOptions options, bool allowsGrainStore) =>
        _store = new Lazy<IStore>(() =>
        {
            try
            {
                var store = options.Client is { } client
                    ? _ownClient = new HttpStore(client, logger: services.GetService<ILogger<HttpStore>>())
                    : CheckRegistered(services.GetKeyedService<IStore>(options.ServiceKey), provider, allowsGrainStore);
                return options.Keyspace is { } keyspace ? store.InKeyspace(keyspace) : store;
            }
            catch (ArgumentException error)
            {
                throw new OrleansConfigurationException($"The options of {provider} are invalid. {error.Message}", error);
            }
        });

    /// <exception cref="OrleansConfigurationException">The options select no store that the provider can use.</exception>
    public IStore Store => _store.Value;

    public void ValidateConfiguration() => _ = Store;

    public void Dispose() => _ownClient?.Dispose();

    private static IStore CheckRegistered(IStore? registered, string provider, bool allowsGrainStore) => registered switch
    {
        null => throw new OrleansConfigurationException(
            $"No store is configured for {provider}. Set Client in its options to StoreClientOptions.For(address), "
            + "or register an IStore with services.AddOrleansStore or services.AddOrleansStoreClient."),
        GrainStore when !allowsGrainStore => throw new OrleansConfigurationException(
            $"The registered IStore uses grain calls, and those cannot work before {provider} does. "
            + "Set Client in its options to the HTTP addresses of a store outside this cluster."),
        var store => store,
    };
}
