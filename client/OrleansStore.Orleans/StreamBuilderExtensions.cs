using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Providers;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Streams.Receiving;

namespace OrleansStore.Orleans;

/// <summary>Registers persistent, rewindable streams whose events are kept in OrleansStore.</summary>
public static class StreamBuilderExtensions
{
    // A receiver waits for events itself. This period is only the pause between two of its waits.
    private static readonly TimeSpan PullPeriod = TimeSpan.FromMilliseconds(10);

    /// <summary>Adds a stream provider. Add it to every silo of the cluster.</summary>
    /// <remarks>Subscriptions are kept in the same store, unless the silo has a grain storage with the same name or a durable <c>PubSubStore</c>.</remarks>
    /// <param name="silo">The silo.</param>
    /// <param name="name">The name by which grains select the provider. It is part of each key, so a provider with another name has other streams.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="ArgumentException">The name is empty or contains a slash.</exception>
    public static ISiloBuilder AddOrleansStoreStreams(this ISiloBuilder silo, string name, Action<OrleansStoreStreamOptions>? configure = null) =>
        silo.AddOrleansStoreStreams(name, configure, static _ => { });

    /// <summary>Adds a stream provider, and passes Orleans' own configurator to a callback, for example for <c>ConfigureStreamPubSub</c>.</summary>
    /// <inheritdoc cref="AddOrleansStoreStreams(ISiloBuilder, string, Action{OrleansStoreStreamOptions}?)"/>
    public static ISiloBuilder AddOrleansStoreStreams(
        this ISiloBuilder silo, string name, Action<OrleansStoreStreamOptions>? configure, Action<ISiloPersistentStreamConfigurator> configureOrleans)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(configureOrleans);
        var provider = Describe(name);
        silo.Services.AddProviderStore(provider, configure, allowsGrainStore: true).AddKeyedSingleton(name, (container, _) =>
        {
            var settings = GetSettings(container, name);
            return new QueueSet(container.GetProviderStore(provider), settings.SharedName, name, settings.QueueCount);
        });
        silo.Services
            .AddKeyedSingleton(name, (container, _) => new StreamDeadLetters(
                container.GetRequiredKeyedService<QueueSet>(name), GetSettings(container, name), container.GetRequiredService<Serializer>()))
            .AddKeyedSingleton(name, (container, _) => new StreamLifecycle(
                name, container.GetRequiredKeyedService<QueueSet>(name), container.GetRequiredService<ILogger<StreamLifecycle>>()))
            .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(container => container.GetRequiredKeyedService<StreamLifecycle>(name))
            .TryAddKeyedSingleton(name, (container, _) => CreateSubscriptionStorage(container, name));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, SubscriberCallFilter>());
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, SubscriptionFilter>());
        silo.Services.Configure<StreamPullingAgentOptions>(name, static agent => agent.GetQueueMsgsTimerPeriod = PullPeriod);
        return silo.AddPersistentStreams(name, CreateAdapter, configureOrleans);
    }

    /// <summary>Lets a cluster client use a stream provider of the silos. The client needs no access to the store.</summary>
    /// <param name="client">The client.</param>
    /// <param name="name">The name of the provider in the silos.</param>
    /// <param name="configure">Sets the options; null for the defaults. The queue count must be that of the silos.</param>
    /// <exception cref="ArgumentException">The name is empty or contains a slash.</exception>
    public static IClientBuilder AddOrleansStoreStreams(this IClientBuilder client, string name, Action<OrleansStoreStreamOptions>? configure = null) =>
        client.AddOrleansStoreStreams(name, configure, static _ => { });

    /// <summary>Lets a cluster client use a stream provider of the silos, and passes Orleans' own configurator to a callback.</summary>
    /// <inheritdoc cref="AddOrleansStoreStreams(IClientBuilder, string, Action{OrleansStoreStreamOptions}?)"/>
    public static IClientBuilder AddOrleansStoreStreams(
        this IClientBuilder client, string name, Action<OrleansStoreStreamOptions>? configure,
        Action<IClusterClientPersistentStreamConfigurator> configureOrleans)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(configureOrleans);
        client.Services.AddOptions<OrleansStoreStreamOptions>(Describe(name)).Configure(options => configure?.Invoke(options));
        return client.AddPersistentStreams(name, CreateAdapter, configureOrleans);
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

    private static IGrainStorage CreateSubscriptionStorage(IServiceProvider container, string name)
    {
        const string PubSubStore = ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME;
        var own = new GrainStorage(
            container.GetProviderStore(Describe(name)), container.GetClusterOptions().ServiceId, name,
            container.GetRequiredService<IGrainStorageSerializer>(), container.GetRequiredService<IActivatorProvider>());
        return SubscriptionStorage.Select(own, name == PubSubStore ? null : container.GetKeyedService<IGrainStorage>(PubSubStore));
    }

    private static StreamAdapter CreateAdapter(IServiceProvider container, string name) => new(GetSettings(container, name), container);
}
