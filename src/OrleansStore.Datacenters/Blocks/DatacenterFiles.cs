using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Files.Sweeping;
using OrleansStore.Files.Transfer;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>The file system of one process: its disks, its transfers, and the runtime for its requests.</summary>
internal sealed class DatacenterFiles : IAsyncDisposable
{
    private readonly LocalDisks _disks;
    private readonly IDatacenterUplink _uplink;

    /// <param name="options">The options of the datacenter.</param>
    /// <param name="environment">The clocks, scheduler, randomness and files.</param>
    /// <param name="uplink">The links, which have not started yet.</param>
    /// <param name="topology">The topology that the router follows.</param>
    /// <param name="router">The router of the default keyspace.</param>
    /// <param name="silo">The buckets of this process.</param>
    /// <param name="isEncrypted">Whether the datacenter encrypts its data.</param>
    /// <param name="database">The connections for blocks in the datacenter's database; null if it has none.</param>
    public DatacenterFiles(
        DatacenterOptions options, DatacenterEnvironment environment, IDatacenterUplink uplink, ITopologySource topology, KeyspaceRouter router,
        BucketSilo silo, bool isEncrypted, PostgresPool? database)
    {
        var memoryBytes = environment.PlanMemory(options.Buckets.MemoryLimitBytes).LimitBytes;
        var poolBytes = options.Blocks.PoolBytes ?? BlockPool.CapacityFor(memoryBytes);
        Network = new BlockNetwork(uplink);
        Node = new TransferNode(new TransferEnvironment
        {
            Local = uplink.Local,
            Silo = (uplink as SharedUplink)?.Silo.Text ?? uplink.Local.Name,
            CapacityBytes = options.Buckets.CapacityBytes,
            Topology = topology,
            Network = Network,
            IsDistant = router.Environment.Client.IsDistant,
            Pool = new BlockPool(poolBytes, environment.Time),
            Work = new WorkGroup(silo.Supervisor, environment.Time, environment.TurnScheduler),
            Time = environment.Time,
            Random = environment.Random,
            Logger = environment.Logger,
            Encrypts = isEncrypted,
            SimulatedKeys = environment.Scheduler is null ? null : environment.Random,
            CopyBytesPerSecond = options.Buckets.CopyBytesPerSecond,
        });
        Router = router;
        Keeping = new KeepingService(
            new KeepingEnvironment(uplink.Local, router, silo.Contents, Node.Control, environment.Random, environment.Logger)
            {
                BlockBytes = options.Blocks.Requests.BlockBytes,
            },
            options.Blocks.Keeping,
            silo.Supervisor);
        Runtime = new FileRuntime(Node.Blocks, Node.Control, options.Blocks.Requests, environment.Random, environment.Logger)
        {
            Stopping = Node.Context.Tasks.Stopping,
            Keeping = Keeping,
            MemoryBytes = memoryBytes,
        };
        _uplink = uplink;
        var known = new SiloDisks(Node, Keeping.Registry);
        var catalog = new RoutedBlockCatalog(router, options.Blocks.Upkeep.RequestTimeout);
        var rewriting = new BlockRewriting(
            async (keyspace, key, token) => await Keeping.Context.Encryptor.EncryptAsync(await catalog.OpenAsync(keyspace, token), key, token),
            options.Encryption.RewriteBytesPerSecond);
        _disks = new LocalDisks(options, environment, Node, catalog, known) { Rewriting = isEncrypted ? rewriting : null, Database = database };
        Watch = new DiskWatch(options, _disks, known);
        uplink.TryAcceptBlocks = connection => Node.TryAccept(connection, isSilo: false);
    }

    public BlockNetwork Network { get; }

    public TransferNode Node { get; }

    public FileRuntime Runtime { get; }

    /// <summary>The router of the default keyspace.</summary>
    public KeyspaceRouter Router { get; }

    public KeepingService Keeping { get; }

    public DiskWatch Watch { get; }

    /// <summary>Whether the data folder or database held no store when this process started.</summary>
    public bool StartedEmpty { get; init; }

    /// <summary>As <see cref="LocalDisks.OpenAsync"/>, once the store is formed. It also starts the keepers.</summary>
    public async Task StartAsync(StoreId store)
    {
        await _disks.OpenAsync(store, StartedEmpty || _uplink.IsJoining, hasOtherSilos: _uplink is SharedUplink);
        Keeping.Start(Node.Context.Tasks);
    }

    /// <summary>Takes over an open connection from another silo of this datacenter, or returns false if this process is stopping.</summary>
    public bool TryAcceptFromSilo(IPeerConnection connection) => Node.TryAccept(new BlockConnection(connection, session: null), isSilo: true);

    /// <summary>Ends all transfers and closes the disks. <see cref="StartAsync"/> must not be running.</summary>
    public async ValueTask DisposeAsync()
    {
        await Node.Context.Tasks.StopAsync();
        await Keeping.Keepers.StopAsync();
        await Node.DisposeAsync();
        Keeping.Dispose();
        Watch.Dispose();
        await _disks.DisposeAsync();
    }
}
