using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansStore.Client.Orleans.Calls;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans;

/// <summary>Adds the store to the services of an Orleans application.</summary>
public static class GrainStoreServiceCollectionExtensions
{
    /// <summary>
    /// Registers <see cref="IStore"/> as a singleton. In a silo that runs the store, it uses that silo's own router, without a network hop. Elsewhere it uses
    /// the router grains of the cluster.
    /// </summary>
    /// <param name="services">The services of a silo, or of a cluster client.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>
    /// The options builder, for further configuration. The options are validated when the store is first resolved, and all errors are reported in one
    /// <see cref="ArgumentException"/>.
    /// </returns>
    public static OptionsBuilder<GrainStoreOptions> AddOrleansStoreClient(this IServiceCollection services, Action<GrainStoreOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddSingleton<IStore>(static provider => new GrainStore(
            provider.GetService<IStoreRouter>() ?? new ClusterRouter(provider.GetRequiredService<IGrainFactory>(), TimeProvider.System),
            provider.GetRequiredService<IOptions<GrainStoreOptions>>().Value,
            TimeProvider.System,
            provider.GetService<ILogger<GrainStore>>()));
        return services.AddOptions<GrainStoreOptions>().Configure(configure ?? (static _ => { }));
    }
}
