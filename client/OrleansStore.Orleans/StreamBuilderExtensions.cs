using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans;

/// <summary>Registers persistent, rewindable streams whose events are kept in OrleansStore.</summary>
public static class StreamBuilderExtensions
{
    // A receiver waits for events itself. This period is only the pause between two of its waits.
    private static readonly TimeSpan PullPeriod = TimeSpan.FromMilliseconds(10);

    /// <summary>Adds a stream provider. Add it to every silo of the cluster.</summary>
    /// <remarks>Subscriptions are kept in the same store, unless the silo has a grain storage provider with the same name.</remarks>
    /// <param name="silo">The silo.</param>
    /// <param name="name">The name by which grains select the provider. It is part of each key, so a provider with another name has other streams.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException">The name is empty or contains a slash.</exception>
    public static ISiloBuilder AddOrleansStoreStreams(this ISiloBuilder silo, string name, Action<OrleansStoreStreamOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        var provider = Describe(name);
        silo.Services.AddProviderStore(provider, configure, allowsGrainStore: true).AddKeyedSingleton(name, (container, _) =>
        {
            var settings = GetSettings(container, name);
            return new QueueSet(container.GetProviderStore(provider), settings.SharedName, name, settings.QueueCount);
        });
        silo.Services.TryAddKeyedSingleton<IGrainStorage>(name, (container, _) => new GrainStorage(
            container.GetProviderStore(provider), container.GetClusterOptions().ServiceId, name,
            container.GetRequiredService<IGrainStorageSerializer>(), container.GetRequiredService<IActivatorProvider>()));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, SubscriptionFilter>());
        silo.Services.Configure<StreamPullingAgentOptions>(name, static agent => agent.GetQueueMsgsTimerPeriod = PullPeriod);
        return silo.AddPersistentStreams(name, CreateAdapter, static _ => { });
    }

    /// <summary>Lets a cluster client use a stream provider of the silos. The client needs no access to the store.</summary>
    /// <param name="client">The client.</param>
    /// <param name="name">The name of the provider in the silos.</param>
    /// <param name="configure">Sets the options; null for the defaults. The queue count must be that of the silos.</param>
    /// <exception cref="ArgumentException">The name is empty or contains a slash.</exception>
    public static IClientBuilder AddOrleansStoreStreams(this IClientBuilder client, string name, Action<OrleansStoreStreamOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        client.Services.AddOptions<OrleansStoreStreamOptions>(Describe(name)).Configure(options => configure?.Invoke(options));
        return client.AddPersistentStreams(name, CreateAdapter, static _ => { });
    }

    private static string Describe(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return name.Contains('/', StringComparison.Ordinal)
            ? throw new ArgumentException($"The name '{name}' contains a slash, so Orleans would not find the provider's subscriptions.", nameof(name))
            : $"OrleansStore streams '{name}'";
    }

    private static StreamSettings GetSettings(IServiceProvider container, string name) =>
        container.GetOptions<OrleansStoreStreamOptions>(Describe(name)).ToSettings(name, Describe(name), container.GetClusterOptions().ServiceId);

    private static StreamAdapter CreateAdapter(IServiceProvider container, string name) => new(GetSettings(container, name), container);
}
