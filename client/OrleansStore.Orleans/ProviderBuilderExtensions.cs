using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.Messaging;
using Orleans.Providers;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Orleans.Clustering;
using OrleansStore.Orleans.Directories;
using OrleansStore.Orleans.Reminders;
using OrleansStore.Orleans.State;

namespace OrleansStore.Orleans;

/// <summary>Registers the Orleans providers that keep their data in OrleansStore.</summary>
/// <remarks>Each provider uses the store client of the container, unless its options have <see cref="OrleansStoreProviderOptions.Client"/>.</remarks>
public static class ProviderBuilderExtensions
{
    private const string ClusteringProvider = "OrleansStore clustering";
    private const string ReminderProvider = "OrleansStore reminders";

    /// <summary>Adds a grain storage provider. The store can run elsewhere or in this cluster.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="name">The name by which grains select the provider. It is part of each key, so a provider with another name has other state.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder AddOrleansStoreGrainStorage(this ISiloBuilder silo, string name, Action<OrleansStoreGrainStorageOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        var provider = $"OrleansStore grain storage '{name}'";
        silo.Services.AddProviderStore(provider, configure, allowsGrainStore: true).AddGrainStorage(name, (container, _) => new GrainStorage(
            container.GetProviderStore(provider),
            container.GetClusterOptions().ServiceId,
            name,
            container.GetOptions<OrleansStoreGrainStorageOptions>(provider).GrainStorageSerializer
                ?? container.GetKeyedService<IGrainStorageSerializer>(name)
                ?? container.GetRequiredService<IGrainStorageSerializer>(),
            container.GetRequiredService<IActivatorProvider>()));
        return silo;
    }

    /// <summary>Adds the grain storage provider for state that names no provider.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder AddOrleansStoreGrainStorageAsDefault(this ISiloBuilder silo, Action<OrleansStoreGrainStorageOptions>? configure = null) =>
        silo.AddOrleansStoreGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, configure);

    /// <summary>Keeps the membership table in a store. That store must run outside this cluster.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder UseOrleansStoreClustering(this ISiloBuilder silo, Action<OrleansStoreProviderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Services.AddProviderStore(ClusteringProvider, configure, allowsGrainStore: false).AddSingleton<IMembershipTable>(CreateMembershipTable);
        return silo;
    }

    /// <summary>Finds the gateways of the cluster in the membership table that its silos keep in a store.</summary>
    /// <param name="client">The client.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static IClientBuilder UseOrleansStoreClustering(this IClientBuilder client, Action<OrleansStoreProviderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        client.Services.AddProviderStore(ClusteringProvider, configure, allowsGrainStore: false).AddSingleton<IGatewayListProvider>(container =>
            new GatewayList(CreateMembershipTable(container), container.GetRequiredService<IOptions<GatewayOptions>>().Value.GatewayListRefreshPeriod));
        return client;
    }

    /// <summary>Enables reminders and keeps them in a store. The store can run elsewhere or in this cluster.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder UseOrleansStoreReminders(this ISiloBuilder silo, Action<OrleansStoreProviderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.AddReminders().Services.AddProviderStore(ReminderProvider, configure, allowsGrainStore: true).AddSingleton<IReminderTable>(container =>
            new ReminderTable(container.GetProviderStore(ReminderProvider), container.GetClusterOptions().ServiceId));
        return silo;
    }

    /// <summary>Adds a grain directory for the grain classes that select it with <see cref="GrainDirectoryAttribute"/>.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="name">The name of the directory.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder AddOrleansStoreGrainDirectory(this ISiloBuilder silo, string name, Action<OrleansStoreProviderOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        var provider = $"OrleansStore grain directory '{name}'";

        // The grains of a store are registered in the default directory of their cluster.
        silo.Services.AddProviderStore(provider, configure, allowsGrainStore: name != GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY);
        return silo.AddGrainDirectory(name, (container, _) => new ActivationDirectory(
            container.GetProviderStore(provider), container.GetClusterOptions().ClusterId, name,
            new SiloRoster(
                address => container.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members.ContainsKey(address),
                token => container.GetRequiredService<IMembershipTable>().ReadAll().WaitAsync(token)),
            container.GetRequiredService<ILogger<ActivationDirectory>>()));
    }

    /// <summary>Registers the activations of all grains in a store. That store must run outside this cluster.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    public static ISiloBuilder UseOrleansStoreGrainDirectoryAsDefault(this ISiloBuilder silo, Action<OrleansStoreProviderOptions>? configure = null) =>
        silo.AddOrleansStoreGrainDirectory(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, configure);

    private static MembershipTable CreateMembershipTable(IServiceProvider container) =>
        new(container.GetProviderStore(ClusteringProvider), container.GetClusterOptions().ClusterId);
}
