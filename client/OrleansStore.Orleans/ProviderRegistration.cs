using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans;

/// <summary>The services that every provider needs: its options, its store client, and their validation at start.</summary>
internal static class ProviderRegistration
{
    /// <summary>Registers the store of one provider.</summary>
    /// <param name="services">The services of a silo or client.</param>
    /// <param name="provider">The name of the provider in messages. It is also the name of its options, so it must be unique.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <param name="allowsGrainStore">False for a provider that grain calls depend on.</param>
    public static IServiceCollection AddProviderStore<TOptions>(
        this IServiceCollection services, string provider, Action<TOptions>? configure, bool allowsGrainStore)
        where TOptions : OrleansStoreProviderOptions
    {
        services.AddOptions<TOptions>(provider).Configure(options => configure?.Invoke(options));
        return services
            .AddKeyedSingleton(provider, (container, _) => new StoreSource(container, provider, container.GetOptions<TOptions>(provider), allowsGrainStore))
            .AddSingleton<IConfigurationValidator>(container => container.GetRequiredKeyedService<StoreSource>(provider));
    }

    public static ProviderStore GetProviderStore(this IServiceProvider container, string provider)
    {
        var source = container.GetRequiredKeyedService<StoreSource>(provider);
        return new ProviderStore(provider, () => source.Store);
    }

    public static TOptions GetOptions<TOptions>(this IServiceProvider container, string provider) =>
        container.GetRequiredService<IOptionsMonitor<TOptions>>().Get(provider);

    public static ClusterOptions GetClusterOptions(this IServiceProvider container) => container.GetRequiredService<IOptions<ClusterOptions>>().Value;
}
