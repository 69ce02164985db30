using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Buckets;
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
    /// <para>The store starts once the silo is active. It stops before the grains do, after it has transferred leadership and finished its requests.
    /// If the store cannot start, the silo does not start. All mistakes in the options are then reported in one <see cref="ArgumentException"/>.</para>
    /// <para>Other silos of the cluster need not call this method. The grains of the store are placed only on silos that do.</para>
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
        services.Configure<GrainTypeOptions>(static types => types.Classes.UnionWith(StoreGrainClasses.All));
        services.TryAddSingleton<StoreEngine>();
        services.TryAddSingleton(static provider => provider.GetRequiredService<StoreEngine>().Store);
        services.TryAddSingleton<ClusterClientGate>();
        services.TryAddSingleton<StoreSilos>();
        services.TryAddSingleton<GatewayStreams>();
        services.TryAddSingleton<StoreTopologyHint>();
        services.TryAddSingleton(static provider =>
            ActivatorUtilities.CreateInstance<BucketGrains>(provider, provider.GetRequiredService<IOptions<OrleansStoreOptions>>().Value.IsShared));
        services.TryAddSingleton<SiloServiceClient>();
        services.TryAddSingleton<DiskServiceClient>();
        services.TryAddSingleton<ISiloDialer>(static provider => provider.GetRequiredService<DiskServiceClient>());
        services.TryAddSingleton<IKeeperActors, KeeperGrains>();
        services.TryAddSingleton<ISiloCluster, SiloCluster>();
        services.TryAddSingleton<IStoreRouter, LocalRouter>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static provider => provider.GetRequiredService<StoreEngine>());
        silo.AddGrainService<SiloService>();
        silo.AddGrainService<DiskService>();
        services.AddPlacementDirector<BucketPlacement, BucketPlacementDirector>();
        if (!services.Any(static service => service.ServiceType == typeof(IGrainStorage) && OrleansStoreOptions.BackupStorageName.Equals(service.ServiceKey)))
        {
            silo.AddMemoryGrainStorage(OrleansStoreOptions.BackupStorageName);
        }

        return silo;
    }
}
