using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansStore.Backup.Hosting;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Time;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Backups;
using OrleansStore.Grains.Balancing;
using OrleansStore.Grains.Buckets;
using OrleansStore.Grains.Clustering;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Links;
using OrleansStore.Grains.Placement;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Grains;

/// <summary>
/// The store in one silo: a datacenter that uses gateway grains as its transport and bucket grains as its activation gate. It starts and stops with the silo.
/// </summary>
internal sealed partial class StoreEngine(
    IOptions<OrleansStoreOptions> options,
    BucketGrains bucketGrains,
    GatewayStreams streams,
    StoreTopologyHint topology,
    CallMemory callMemory,
    IServiceProvider services,
    ILoggerFactory loggers) : ILifecycleParticipant<ISiloLifecycle>
{
    // Start after the silo is active and stop before it deactivates, so that grains can be called throughout.
    private const int Stage = ServiceLifecycleStage.Active + 1;

    private readonly OrleansStoreOptions _options = options.Value;
    private StoreDatacenter? _datacenter;
    private RemoteGateways? _gateways;
    private WorkGroup? _work;
    private SiloFinder? _finder;

    /// <summary>The store.</summary>
    /// <exception cref="StoreException">The silo has not started it yet: <see cref="ErrorCode.Unavailable"/>, transient.</exception>
    public IStoreService Store => Datacenter.Store;

    /// <summary>The datacenter of this silo.</summary>
    /// <exception cref="StoreException">The silo has not started it yet.</exception>
    public StoreDatacenter Datacenter =>
        _datacenter ?? throw new StoreException(ErrorCode.Unavailable, "The store of this silo has not started yet.", isTransient: true);

    /// <summary>The memory for the responses to grain calls.</summary>
    public CallMemory CallMemory => callMemory;

    /// <summary>This silo's access to the shared links. Null before the store has started, or if the datacenter has a single silo.</summary>
    public SiloSwitch? Switch => _datacenter?.Switch;

    /// <summary>The topology and links of this silo; null before the store has started.</summary>
    public IDatacenterUplink? Uplink => _datacenter?.Uplink;

    /// <summary>The buckets of this silo; null before the store has started.</summary>
    public BucketSilo? Buckets => _datacenter?.Buckets;

    /// <summary>The disks and transfers of this silo; null before the store has started.</summary>
    public DatacenterFiles? Files => _datacenter?.Files;

    /// <summary>The backups of this silo; null before the store has started.</summary>
    public BackupService? Backups => _datacenter?.Backups.Service;

    /// <summary>The access control of this silo; null before the store has started.</summary>
    public AccessControl? Access => _datacenter?.Store.Access;

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(OrleansStoreOptions), ServiceLifecycleStage.First, _ => CheckAsync());
        lifecycle.Subscribe(nameof(StoreEngine), Stage, StartAsync, StopAsync);
    }

    /// <summary>Checks the options before the silo opens a port or joins its cluster.</summary>
    private Task CheckAsync()
    {
        if (_options.Validate() is { Count: > 0 } mistakes)
        {
            throw new ArgumentException(string.Join(' ', mistakes));
        }

        // UseTls leaves no other trace than its middleware, which cannot be inspected.
        var hasMiddleware = services.GetServices<IConfigureOptions<SiloConnectionOptions>>().Any();
        var ports = ListPorts(services.GetRequiredService<IOptions<EndpointOptions>>().Value).ToList();
        _options.Access = _options.Access.ListeningOn(ports) with { HasOpenSiloPorts = !hasMiddleware && ports.Exists(static port => !port.IsLoopback) };
        ExposureCheck.RequireOfFolder(_options.ToDatacenter(_options.Silo, _options.Join));
        return Task.CompletedTask;
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        // Resolve the cluster here instead of in the constructor, because it depends on this engine.
        var cluster = services.GetRequiredService<ISiloCluster>();
        var start = services.GetRequiredService<SiloStart>();
        if (!_options.IsShared && !start.ExpectsSiblings)
        {
            await RequireAloneAsync(cluster);
        }

        var settings = await RegisterAsync(start, cancellationToken);
        var gateways = new RemoteGateways(_options.Remotes, services.GetRequiredService<ClusterClients>().Connect);
        try
        {
            var time = _options.Time ?? new SteadyTimeProvider(new BootTimeProvider());
            var datacenter = _options.IsShared
                ? await StoreDatacenter.StartSharedAsync(settings, ListenAsync, bucketGrains, cluster, loggers, time)
                : await StoreDatacenter.StartAsync(settings, ListenAsync, bucketGrains, loggers, time);
            datacenter.Files.Network.Silos = _options.IsShared ? services.GetRequiredService<ISiloDialer>() : null;
            datacenter.Files.Keeping.Keepers.Actors = services.GetRequiredService<IKeeperActors>();
            bucketGrains.Replicas = datacenter.Buckets;
            topology.Follow(datacenter.Uplink);
            datacenter.Balancer.Actor = () => BalancerGrain.TryStepAsync(services.GetRequiredService<IGrainFactory>());
            _work = new WorkGroup(datacenter.Buckets.Supervisor, time, TaskScheduler.Default, TaskScheduler.Default);
            services.GetService<MembershipGossip>()?.Start(_work, datacenter.Uplink, gateways);
            ConnectToPeers(datacenter.Uplink, gateways);
            _finder = start.Gateway is { } own ? CreateFinder(datacenter, gateways, own) : null;
            _finder?.Start(_work);
            (_datacenter, _gateways) = (datacenter, gateways);
            datacenter.Backups.RunSchedules(new BackupGrains(services.GetRequiredService<IGrainFactory>()), BackupGrains.ReminderTimeout);
            var permit = services.GetRequiredService<NewStorePermit>();
            _ = Task.Factory.StartNew(() => WatchAsync(datacenter, permit), CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        }
        catch
        {
            await gateways.DisposeAsync();
            throw;
        }

        Task<IPeerTransport> ListenAsync(DatacenterMap map) =>
            Task.FromResult<IPeerTransport>(new GatewayTransport(map, gateways, streams, new CryptographicRandomSource()));
    }

    /// <summary>Lists the addresses on which Orleans listens. Every program that reaches one of them can call the store.</summary>
    private static IEnumerable<PeerEndpoint> ListPorts(EndpointOptions ports)
    {
        (IPEndPoint? Listening, int Port)[] all = [(ports.GatewayListeningEndpoint, ports.GatewayPort), (ports.SiloListeningEndpoint, ports.SiloPort)];
        return all.Where(static each => each.Listening is not null || each.Port != 0)
            .Select(each => new PeerEndpoint($"{each.Listening?.Address ?? ports.AdvertisedIPAddress}", each.Listening?.Port ?? each.Port));
    }

    /// <summary>Registers the silo with a seed if it must, and returns the settings with which its store starts.</summary>
    private async Task<DatacenterOptions> RegisterAsync(SiloStart start, CancellationToken cancellationToken)
    {
        var (name, join) = (start.Name ?? _options.Datacenter, _options.Join);
        var request = await start.CreateRequestAsync(
            services.GetRequiredService<Introductions>(), services.GetRequiredService<ClusterClients>(), cancellationToken);
        if (request is not null)
        {
            (name, join) = await services.GetRequiredService<SeedClient>().RegisterAsync(start.Seeds, request, cancellationToken);
        }

        services.GetRequiredService<SiloLocator>().LocalName = name;
        var addresses = new Dictionary<string, IReadOnlyList<PeerEndpoint>>(_options.Remotes);
        if (start.Gateway is { } own)
        {
            addresses[name] = [own];
        }

        var settings = _options.ToDatacenter(request is not null ? name : _options.Silo, join);
        settings.Addresses = addresses;
        return settings;
    }

    private SiloFinder CreateFinder(StoreDatacenter datacenter, RemoteGateways gateways, PeerEndpoint own)
    {
        var seeds = _options.Seeds.Where(seed => seed != own).Select(seed => (_options.Datacenter, $"{seed}")).ToList();
        var (introductions, clients) = (services.GetRequiredService<Introductions>(), services.GetRequiredService<ClusterClients>());
        return new SiloFinder(datacenter, gateways, introductions, clients.TryDial, loggers.CreateLogger<SiloFinder>())
        {
            Gateway = $"{own}",
            IsGatewayPublic = _options.PublicGateway is not null || seeds.Count > 0,
            Configured = [.. seeds, .. _options.Remotes.Select(static remote => (remote.Key, string.Join(',', remote.Value)))],
        };
    }

    /// <summary>Starts the clients even if another silo holds the links, so that this one can take them over quickly.</summary>
    private static void ConnectToPeers(IDatacenterUplink uplink, RemoteGateways gateways)
    {
        if (uplink is SharedUplink { Topology: var known })
        {
            foreach (var peer in known.Silos.Where(peer => peer.Id != uplink.Local.Id))
            {
                gateways.Learn(peer.Name, known.HomeNameOf(peer.Id), peer.Address);
            }
        }
    }

    /// <summary>Refuses to found a store beside another silo that runs one. Requests would alternate between the two stores.</summary>
    private async Task RequireAloneAsync(ISiloCluster cluster)
    {
        foreach (var other in cluster.Members.Where(member => member != cluster.Self))
        {
            if (await RunsStoreAsync(other))
            {
                throw new StoreException(
                    ErrorCode.DataFolderInUse,
                    $"Silo {other} of this cluster runs the store of {_options.Datacenter} already. "
                    + "To join that store, name its gateway as a seed (--seed, or OrleansStoreOptions.Seeds).");
            }
        }

        async Task<bool> RunsStoreAsync(SiloName silo)
        {
            try
            {
                await cluster.AskAsync(silo);
                return true;
            }
            catch (IOException)
            {
                // A silo without a store, or one that is gone.
                return false;
            }
        }
    }

    /// <summary>
    /// Uses up the permit once there is a store. Stops the application if the store cannot continue, or the silo would appear alive and be assigned buckets.
    /// </summary>
    private async Task WatchAsync(StoreDatacenter datacenter, NewStorePermit permit)
    {
        try
        {
            await Task.WhenAny(datacenter.Uplink.Formed, datacenter.Completion);
            if (datacenter.Uplink.Formed.IsCompletedSuccessfully)
            {
                permit.Use();
            }

            await datacenter.Completion;
        }
        catch (Exception reason)
        {
            // This is the top level of a driver task.
            LogEnded(loggers.CreateLogger<StoreEngine>(), datacenter.Name, reason);
            services.GetService<IHostApplicationLifetime>()?.StopApplication();
        }
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_datacenter is not { } datacenter)
        {
            return;
        }

        try
        {
            await services.GetRequiredService<ApplicationGrains>().DeactivateAsync(cancellationToken);
            await _work!.StopAsync();

            // A cancelled stop ends at once, without cleaning up.
            if (cancellationToken.IsCancellationRequested)
            {
                await datacenter.DisposeAsync();
            }
            else
            {
                await datacenter.StopAsync(_options.StopPatience);
            }
        }
        finally
        {
            await (_finder?.DisposeAsync() ?? default);
            await _gateways!.DisposeAsync();
        }
    }

    [LoggerMessage(8001, LogLevel.Critical, "The store of {Datacenter} has failed, so its silo shuts down")]
    private static partial void LogEnded(ILogger logger, string datacenter, Exception reason);
}
