using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Disks;
using OrleansStore.Grains.Keepers;
using OrleansStore.Grains.Links;
using OrleansStore.Grains.Placement;
using OrleansStore.Grains.Routing;
using OrleansStore.Grains.Silos;

namespace OrleansStore.Grains.Hosting;

/// <summary>Adds the store to silos.</summary>
public static class SiloBuilderExtensions
{
    /// <summary>Runs the store in this silo. The silo's cluster is one datacenter, and its grains reach the store without a network hop.</summary>
    /// <remarks>
    /// <para>The store starts once the silo is active. At a shutdown, it serves until the application's grains have deactivated.
    /// If the store cannot start, the silo does not start. All mistakes in the options are then reported in one <see cref="ArgumentException"/>.</para>
    /// <para>Other silos of the cluster need not call this method. The grains of the store are placed only on silos that do.</para>
    /// <para>To limit the memory that clients take, it serves the gateway port with Kestrel's sockets, unless the silo has its own transport.</para>
    /// </remarks>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    public static ISiloBuilder AddOrleansStore(this ISiloBuilder silo, Action<OrleansStoreOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(configure);
        var services = silo.Services;
        services.AddOptions<OrleansStoreOptions>().Configure(configure);
        services.AddSerializer(AddAssemblies);
        services.Configure<GrainTypeOptions>(static types => types.Classes.UnionWith(StoreGrainClasses.All));
        services.TryAddSingleton<StoreEngine>();
        services.TryAddSingleton(static provider => provider.GetRequiredService<StoreEngine>().Store);
        services.TryAddSingleton<ClusterClientGate>();
        services.TryAddSingleton<StoreSilos>();
        services.TryAddSingleton<GatewayStreams>();
        services.TryAddSingleton<StoreTopologyHint>();
        services.TryAddSingleton<BucketGrains>();
        services.TryAddSingleton<ApplicationGrains>();
        services.AddSingleton<IActivationWorkingSetObserver>(static provider => provider.GetRequiredService<ApplicationGrains>());
        services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter, RequestCallFilter>());
        services.TryAddSingleton<SiloServiceClient>();
        services.TryAddSingleton<DiskServiceClient>();
        services.TryAddSingleton<ISiloDialer>(static provider => provider.GetRequiredService<DiskServiceClient>());
        services.TryAddSingleton<IKeeperActors, KeeperGrains>();
        services.TryAddSingleton<ISiloCluster, SiloCluster>();
        services.TryAddSingleton<IStoreRouter, LocalRouter>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static provider => provider.GetRequiredService<StoreEngine>());
        silo.AddGrainService<SiloService>();
        silo.AddGrainService<DiskService>();
        AddClientLimits(services);
        AddJoining(services);
        AddPlacement(services);
        if (!services.Any(static service => service.ServiceType == typeof(IGrainStorage) && OrleansStoreOptions.BackupStorageName.Equals(service.ServiceKey)))
        {
            silo.AddMemoryGrainStorage(OrleansStoreOptions.BackupStorageName);
        }

        return silo;
    }

    /// <summary>Names this silo in Orleans' silo metadata, so that siblings with their own disks can call its bucket grains.</summary>
    /// <remarks>
    /// Without it, requests between those silos travel over the store's links. It calls <c>UseSiloMetadata</c>, which the silos of the cluster that do not run
    /// the store must then call too.
    /// </remarks>
    /// <param name="silo">A silo on which <see cref="AddOrleansStore"/> is called.</param>
    /// <returns>The same builder.</returns>
    public static ISiloBuilder AddOrleansStoreMetadata(this ISiloBuilder silo)
    {
        ArgumentNullException.ThrowIfNull(silo);

        // The name is known only when the services exist. Orleans copies the entries in a later step of the same configuration.
        var entries = new Dictionary<string, string>();
        silo.Services.AddOptions<SiloMetadata>().Configure<SiloStart>((_, start) => entries[SiloLocator.MetadataKey] = start.Name ?? $"{start.Gateway}");
        return silo.UseSiloMetadata(entries);
    }

    /// <summary>Clusters silos that run only the store with a <see cref="GossipMembershipTable"/>.</summary>
    internal static void UseGossipClustering(ISiloBuilder silo)
    {
        silo.Services.AddSingleton(static provider => new GossipMembershipTable(provider.GetRequiredService<ILocalSiloDetails>().SiloAddress));
        silo.Services.AddSingleton<IMembershipTable>(static provider => provider.GetRequiredService<GossipMembershipTable>());
        silo.Services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<MembershipGossip>(
            provider, (SiloName to, MembershipCopy copy) => provider.GetRequiredService<SiloServiceClient>().Of(to).MergeMembershipAsync(copy)));

        // Both features take a silo that a table lacks for dead. Here, it may just not have been merged yet.
        silo.Configure<ClusterMembershipOptions>(static membership => (membership.UseLivenessGossip, membership.SiloGenerationRetirementAge) = (false, null));
    }

    // Orleans may not discover these itself if the application was built without its code generator.
    private static void AddAssemblies(ISerializerBuilder serializer)
    {
        var own = typeof(SiloBuilderExtensions).Assembly;
        foreach (var part in own.GetCustomAttributes<ApplicationPartAttribute>())
        {
            serializer.AddAssembly(Assembly.Load(part.AssemblyName));
        }
    }

    private static void AddClientLimits(IServiceCollection services)
    {
        services.TryAddSingleton(static provider => new CallMemory(() => OptionsOf(provider).Buckets));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, RequestLimit>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, AnswerLimit>());
        GatewaySockets.Add(services);
    }

    private static void AddJoining(IServiceCollection services)
    {
        services.TryAddSingleton(static provider => new Introductions(OptionsOf(provider).Datacenter, OptionsOf(provider).Security));
        services.TryAddSingleton(static provider =>
            new NewStorePermit(OptionsOf(provider).NewStoreFile, provider.GetRequiredService<ILogger<NewStorePermit>>()));
        services.TryAddSingleton(static provider => ActivatorUtilities.CreateInstance<SiloStart>(provider, OptionsOf(provider)));
        services.TryAddSingleton(static provider => new ClusterClients(
            OptionsOf(provider), provider.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest, provider.GetRequiredService<ILoggerFactory>()));
        services.TryAddSingleton(static provider =>
            new SeedClient(provider.GetRequiredService<ClusterClients>().DialSibling, provider.GetRequiredService<ILogger<SeedClient>>()));
        services.TryAddSingleton(static provider => new Seed(
            provider.GetRequiredService<StoreEngine>(),
            OptionsOf(provider).Security,
            OptionsOf(provider).Postgres is not null,
            provider.GetRequiredService<ClusterClients>().DialSibling));
    }

    private static void AddPlacement(IServiceCollection services)
    {
        services.AddPlacementDirector<BucketPlacement, BucketPlacementDirector>();
        services.TryAddSingleton(static provider => new SiloLocator(
            OptionsOf(provider).Datacenter,
            OptionsOf(provider).IsShared,
            provider.GetRequiredService<StoreTopologyHint>(),
            provider.GetRequiredService<IClusterMembershipService>(),
            provider.GetService<ISiloMetadataCache>())
        {
            LocalName = provider.GetRequiredService<SiloStart>().Name,
        });
        services.AddSingleton<IGrainDirectoryResolver>(static provider =>
        {
            Type[] keyed = OptionsOf(provider).IsShared ? [] : [typeof(BucketGrain), typeof(KeeperGrain)];
            return new KeyedGrainDirectory(Array.ConvertAll(keyed, provider.GetRequiredService<GrainTypeResolver>().GetGrainType));
        });
    }

    private static OrleansStoreOptions OptionsOf(IServiceProvider provider) => provider.GetRequiredService<IOptions<OrleansStoreOptions>>().Value;
}
