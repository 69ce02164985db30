using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Access;
using OrleansStore.Datacenters.Blocks;
using OrleansStore.Datacenters.Damage;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Growth;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;
using OrleansStore.Storage;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters;

/// <summary>
/// One datacenter in a process: its storage, links, buckets and router. The engine supplies the transport to the other datacenters and the gate that admits
/// buckets into memory.
/// </summary>
/// <remarks>
/// Cluster bootstrap (formation) runs in the background. <see cref="Store"/> accepts calls immediately, and reports why it is not ready until it is.
/// </remarks>
public sealed partial class StoreDatacenter : IAsyncDisposable
{
    private static readonly Pacing TopologyPacing = new(Worker.UntilWoken, TimeSpan.FromSeconds(1)) { IsBlocking = true };

    private readonly DatacenterOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IDataDirectory _home;
    private readonly IDatacenterUplink _uplink;
    private readonly BucketSilo _silo;
    private readonly StoreRouter _router;
    private readonly DatacenterAccess _access;
    private readonly FollowedTopology _topology;
    private readonly TaskScheduler _background;
    private readonly DatacenterEncryption _encryption;
    private readonly DamageResponse _damage;
    private readonly DatacenterStatus _status;
    private readonly WorkGroup _work;
    private readonly SplitUpkeep _splitUpkeep;
    private readonly SpaceDoubling _spaceDoubling;
    private readonly VoteUpkeep _voteUpkeep;

    // The workers that each new topology wakes.
    private volatile Worker[] _growth = [];
    private Task _serving = Task.CompletedTask;

    private StoreDatacenter(
        DatacenterOptions options, DatacenterEnvironment environment, IDataDirectory home, IDatacenterUplink uplink, IActivationGate gate, uint? callTag,
        InitialKeys? keys)
    {
        _options = options;
        _time = environment.Time;
        _logger = environment.Logger;
        _home = home;
        _uplink = uplink;
        _background = environment.CreateBackgroundScheduler();
        var topology = uplink.Topology;
        _silo = new BucketSilo(
            new SiloEnvironment
            {
                Local = uplink.Local.Id,
                Placement = PlacementMap.Create(topology),
                Members = new MemberDirectory(uplink),
                Links = environment.InterceptLinks(uplink.Links),
                Gate = gate,
                ListReplicasAsync = uplink.ListReplicasAsync,
                CallTag = callTag,
                FolderActivity = environment.FolderActivity,
                BlockActivity = environment.BlockActivity,
                KeepsRingLeaders = options.Primary == KeyspaceWish.Ring,
                SupportedLevel = environment.Program.Supported,
                Scheduler = environment.TurnScheduler,
                BackgroundScheduler = _background,
                Time = environment.Time,
                Random = environment.Random,
                IsMemoryShort = environment.IsMemoryShort,
                ReadMemory = environment.CreateMemoryReader(options.Buckets.MemoryLimitBytes),
                Logger = environment.Logger,
            },
            options.Buckets);
        _work = new WorkGroup(_silo.Supervisor, _time, environment.TurnScheduler, _background);
        _topology = new FollowedTopology(topology, _time);
        _access = new DatacenterAccess(options, environment, uplink, _silo, _topology);
        _encryption = new DatacenterEncryption(options.Datacenter, uplink.Local.Name, options.Encryption, keys);
        _damage = new DamageResponse(_silo, uplink, home, _work, environment);
        var status = _status = new DatacenterStatus(_silo, uplink, _access, _encryption, _damage, options, _topology, environment.Time);
        var access = _access.Complete(options.Router.Access) with { Environment = new(environment.Scheduler, _silo.Supervisor) };
        var routing = options.Router with { Access = access };
        _router = new StoreRouter(_silo, _topology, status, environment.Time, environment.Random, routing);
        _access.Attach(_router.Access);
        Files = new DatacenterFiles(options, environment, uplink, _topology, _router.DefaultKeyspace, _silo, isEncrypted: keys is not null, home.BlockPool)
        {
            StartedEmpty = home.Formation.Identity is null,
        };
        _encryption.Blocks = Files.Watch.CountPlaintext;
        status.Disks = Files.Watch;
        status.Files = Files.Keeping.Health;
        _router.DefaultKeyspace.Environment.Files = Files.Runtime;
        _router.DefaultKeyspace.Environment.KnowsBuckets = !(Files.StartedEmpty && topology.DefaultGrows);
        Backups = new DatacenterBackups(options, environment, _router.DefaultKeyspace, _silo, Files.Runtime.EntriesPerJob / 2);
        status.Indexes = _router.DefaultKeyspace.Environment.Indexes;
        status.Zones = _router.DefaultKeyspace.Environment.Zones;
        status.Backups = Backups.Service;
        status.Protection = new DatacenterProtection(options, environment, _encryption, _silo, Files);
        status.Protection.Start();
        var agreement = new TopologyAgreement(_silo, uplink, _topology, _time);
        Balancer = new Balancer(_silo, agreement, _logger);
        status.Silos = Silos = new SiloControl(_silo, agreement, status, status.Files, options);
        Silos.Serve();
        var splits = new SplitControl(_silo, agreement);
        status.Splits = Splits = splits;
        _splitUpkeep = new SplitUpkeep(_silo, agreement, splits, _logger);
        _spaceDoubling = new SpaceDoubling(_silo, agreement, _logger);
        _voteUpkeep = new VoteUpkeep(_silo, uplink, agreement);
    }

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _router;

    /// <summary>The buckets of this process.</summary>
    public BucketSilo Buckets => _silo;

    /// <summary>How many buckets the default keyspace has.</summary>
    public int BucketCount => _uplink.Topology.CountOf(KeyspaceId.Default).Value;

    /// <summary>The name of this datacenter.</summary>
    public string Name => _options.Datacenter;

    /// <summary>Completes when the datacenter has stopped. Faults if it cannot continue, in which case the process must exit.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>The disks and transfers of this process.</summary>
    internal DatacenterFiles Files { get; }

    /// <summary>The backup targets and long operations of this process.</summary>
    internal DatacenterBackups Backups { get; }

    /// <summary>The silos of the store.</summary>
    internal SiloControl Silos { get; }

    /// <inheritdoc cref="DatacenterStatus.Conflict"/>
    internal string? Conflict { get => _status.Conflict; set => _status.Conflict = value; }

    internal Balancer Balancer { get; }

    internal SplitControl Splits { get; }

    /// <summary>The links to other datacenters.</summary>
    internal IDatacenterUplink Uplink => _uplink;

    /// <summary>This silo's access to the shared links, or null if the datacenter is a single process.</summary>
    public SiloSwitch? Switch => (_uplink as SharedUplink)?.Switch;

    /// <summary>Locks the data folder, or takes the claim on the database, opens the transport and begins to form or rejoin the store.</summary>
    /// <param name="options">The options, which the caller has validated.</param>
    /// <param name="listen">Opens the transport to the other datacenters once their numbers are known. The datacenter owns the transport.</param>
    /// <param name="gate">Lets buckets into memory.</param>
    /// <param name="loggers">The logger factory.</param>
    /// <param name="time">The clocks; in production a <see cref="Time.SteadyTimeProvider"/>.</param>
    /// <exception cref="StoreException">
    /// The data folder or database is in use, belongs to another datacenter, or holds a store that was created with different settings. Or the database cannot
    /// be reached or used.
    /// </exception>
    /// <exception cref="MasterKeyException">The master key is missing or wrong. Nothing was changed.</exception>
    /// <exception cref="CorruptionException">A file is damaged. The message names the file and the offset.</exception>
    /// <exception cref="IOException">The folder cannot be used, or the transport cannot be opened.</exception>
    public static async Task<StoreDatacenter> StartAsync(
        DatacenterOptions options, Func<DatacenterMap, Task<IPeerTransport>> listen, IActivationGate gate, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(listen);
        ArgumentNullException.ThrowIfNull(gate);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        return await StartAsync(options, listen, gate, CreateEnvironment(options, loggers, time));
    }

    /// <summary>Starts a datacenter in a given environment, such as that of a simulated run.</summary>
    internal static async Task<StoreDatacenter> StartAsync(
        DatacenterOptions options, Func<DatacenterMap, Task<IPeerTransport>> listen, IActivationGate gate, DatacenterEnvironment environment)
    {
        environment = environment with { Plaintext = options.Encryption.Rule };
        var keys = await EncryptionStartup.ReadKeysAsync(options, environment);
        IDataDirectory home = options.Postgres is { } connectionString
            ? await PostgresDataDirectory.OpenAsync(options, connectionString, isShared: false, environment)
            : await FolderDataDirectory.OpenAsync(options, environment);
        return await StartAsync(options, gate, callTag: null, environment, home, keys, async (topology, local) =>
            await OwnUplink.OpenAsync(home.Formation, topology, local, listen, options.Links, environment));
    }

    /// <summary>Starts one of several silos that share their datacenter's database.</summary>
    /// <param name="options">The options, which must include <see cref="DatacenterOptions.Postgres"/>.</param>
    /// <param name="listen">Opens the transport to the other datacenters, whenever this silo comes to hold the links.</param>
    /// <param name="gate">Lets buckets into memory; <see cref="IActivationGate.IsShared"/>.</param>
    /// <param name="cluster">The silos.</param>
    /// <param name="loggers">The logger factory.</param>
    /// <param name="time">The clocks.</param>
    /// <exception cref="StoreException">
    /// The database belongs to another datacenter, holds a store that was created with different settings, is claimed exclusively by another process, or cannot
    /// be reached or used.
    /// </exception>
    /// <exception cref="MasterKeyException">The master key is missing or wrong. Nothing was changed.</exception>
    /// <exception cref="CorruptionException">The data is damaged. The message says where.</exception>
    public static async Task<StoreDatacenter> StartSharedAsync(
        DatacenterOptions options, Func<DatacenterMap, Task<IPeerTransport>> listen, IActivationGate gate, ISiloCluster cluster,
        ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(listen);
        ArgumentNullException.ThrowIfNull(gate);
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        var environment = CreateEnvironment(options, loggers, time) with { Plaintext = options.Encryption.Rule };
        var connectionString = options.Postgres
            ?? throw new ArgumentException("Several silos in one datacenter need a shared database. Set a PostgreSQL connection string.", nameof(options));
        var keys = await EncryptionStartup.ReadKeysAsync(options, environment);
        var home = await PostgresDataDirectory.OpenAsync(options, connectionString, isShared: true, environment);
        return await StartAsync(options, gate, cluster.Self.Tag, environment, home, keys, async (topology, local) =>
        {
            // Report inconsistencies at startup, not only when this silo takes over the links.
            var stored = await home.Formation.ReadAsync();
            DataDirectoryChecks.RequireConsistent(home.Formation, stored, home.Formation.Identity, topology, local.Id, environment.Program);

            // Start from the stored topology, so that this silo knows the access mode before it accepts a request.
            return new SharedUplink(home, stored is { IsSetUp: true } ? stored.Topology : topology, local, listen, cluster, options.Links, environment);
        });
    }

    /// <summary>Changes the topology for another silo of this datacenter.</summary>
    /// <returns>The topology with the change applied, encoded by <see cref="Topology.Encode"/>.</returns>
    /// <exception cref="StoreException">It was refused.</exception>
    public async Task<byte[]> ChangeTopologyAsync(DatacenterChange change)
    {
        await _router.ExecuteAsync(new ChangeDatacenterRequest(change), InternalPrincipal.Context, _work.Stopping);
        return _uplink.Topology.Encode();
    }

    /// <summary>Proposes a topology for another silo of this datacenter, as <see cref="Silos.ISiloCluster.ProposeTopologyAsync"/>.</summary>
    /// <param name="topology">The topology, encoded by <see cref="Topology.Encode"/>.</param>
    /// <param name="cancellationToken">Abandons the proposal. It may still be accepted.</param>
    /// <exception cref="StoreException">It was refused.</exception>
    public async Task<byte[]> ProposeTopologyAsync(byte[] topology, CancellationToken cancellationToken)
    {
        var next = Topology.Decode(topology);
        return (await _uplink.ChangeTopologyAsync(present => present.Epoch.Next == next.Epoch ? next : present, change: null, cancellationToken)).Encode();
    }

    /// <summary>
    /// Stops gracefully: refuses new requests, transfers leadership, finishes requests in flight, and seals the log so that its end can be verified.
    /// </summary>
    /// <param name="patience">How long to wait for requests in flight.</param>
    public async Task StopAsync(TimeSpan patience)
    {
        if (_work.IsStopping)
        {
            return;
        }

        // A backup releases its lock while the store still serves, so that the next runner need not wait for it to expire.
        await Backups.Service.DisposeAsync();
        if (!await _silo.StopAsync(patience))
        {
            LogCutOff(Name, patience);
        }

        await DisposeAsync();
    }

    /// <summary>Stops immediately. Requests in flight get an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_work.IsStopping)
        {
            return;
        }

        _work.Cancel();
        await _uplink.DisposeAsync();

        // Wait for this first, because a recovery that is still running would start the silo afterwards.
        await ObserveAsync(_serving);
        await _work.StopAsync();
        await Backups.DisposeAsync();
        await Files.DisposeAsync();
        await _silo.DisposeAsync();
        (_background as IDisposable)?.Dispose();
        _router.Dispose();
        _access.Dispose();
        _damage.Dispose();
        _encryption.Dispose();
        await _home.DisposeAsync();
    }

    private static DatacenterEnvironment CreateEnvironment(DatacenterOptions options, ILoggerFactory loggers, TimeProvider time) =>
        new(time, loggers.CreateLogger($"OrleansStore.{options.Datacenter}"));

    private static async Task<StoreDatacenter> StartAsync(
        DatacenterOptions options, IActivationGate gate, uint? callTag, DatacenterEnvironment environment, IDataDirectory home, InitialKeys? keys,
        Func<Topology, StoreSilo, Task<IDatacenterUplink>> open)
    {
        try
        {
            await AccessStartup.CheckAsync(options, home.Formation, environment);
            var topology = await ProposeTopologyAsync(options, home.Formation);
            var local = FindLocal(options, topology, await home.Formation.ReadAsync());
            await EncryptionStartup.UnlockAsync(home, keys?.Keys, options.Datacenter, environment);
            var uplink = await open(topology, local);
            var datacenter = new StoreDatacenter(options, environment, home, uplink, gate, callTag, keys);
            datacenter.Start();
            return datacenter;
        }
        catch
        {
            await home.DisposeAsync();
            throw;
        }
    }

    private static async Task<Topology> ProposeTopologyAsync(DatacenterOptions options, IFormationStorage home)
    {
        // Unspecified settings default to those of the existing store, so a restart need not repeat them. Until a store exists, the settings can still be
        // changed.
        var stored = await home.ReadAsync() is { IsTopologyOfStore: true } record ? record : null;
        var names = options.Datacenters.Order(StringComparer.Ordinal).ToArray();
        var datacenters = names.Select((name, i) => new Datacenter(new DatacenterId((ushort)(i + 1)), name)).ToArray();
        if ((stored is { Topology.HasChanged: true } ? stored.Topology : options.Join is { } text ? TopologyText.Read(text) : null) is { } known)
        {
            // The settings list the founders and their addresses, but the store's topology is authoritative for the current datacenters.
            return RequireFitting(options, known);
        }

        var primary = options.Primary ?? stored?.Topology.Find(stored.Topology.Goal.PrimaryDatacenter)?.Name;
        return Topology.Create(new TopologyDraft
        {
            Datacenters = [.. datacenters],
            ReplicationFactor = options.ReplicationFactor,
            BucketCount = options.BucketCount ?? stored?.Topology.BucketCount.Value ?? Placement.BucketCount.Default.Value,
            DefaultGrows = options.BucketCount is null && stored?.Topology.DefaultGrows != false,
            PrimaryDatacenter = datacenters.SingleOrDefault(datacenter => datacenter.Name == primary)?.Id ?? DatacenterId.None,
        });
    }

    private static StoreSilo FindLocal(DatacenterOptions options, Topology topology, FormationRecord? record)
    {
        var stored = record is { IsTopologyOfStore: true } && (topology.HasSilos || options.Silo is not null) ? record.ToIdentity().Name : null;
        var name = options.Silo ?? stored ?? options.Datacenter;
        var silo = topology.FindSilo(name);
        var error = (stored ?? name) != name ? $"The data folder belongs to silo {stored}, not to {name}. A new silo needs an empty folder, not a copy."
            : silo is null ? $"The store has no silo {name}. Start a new silo with --seed."
            : topology.HomeNameOf(silo.Id) is var home && home != options.Datacenter ? $"Silo {name} belongs to {home}, not to {options.Datacenter}."
            : null;
        return error is null ? silo! : throw new StoreException(ErrorCode.IdentityMismatch, error);
    }

    private static Topology RequireFitting(DatacenterOptions options, Topology known)
    {
        if (known.Datacenters.All(datacenter => datacenter.Name != options.Datacenter))
        {
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The store has the datacenters {string.Join(", ", known.Datacenters.Select(static datacenter => datacenter.Name))}, which do not include " +
                $"{options.Datacenter}.");
        }

        var created = PeerIdentity.BucketCountOf(known);
        return options.BucketCount is { } count && count != created
            ? throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The bucket count was fixed when the store was created: it has {PeerIdentity.DescribeBuckets(created)}, but the settings specify {count}.")
            : known;
    }

    /// <summary>Switches the buckets and the router to the topology that the links already have.</summary>
    /// <remarks>Computing the placement can take a second with many buckets, so it must not delay heartbeats on the links' scheduler.</remarks>
    private Task<TimeSpan> AdoptTopologyAsync(CancellationToken stopping)
    {
        var (before, topology) = (_topology.Current, _uplink.Topology);
        _silo.ChangeTopology(PlacementMap.Create(topology));
        _topology.Change(topology);
        if (before.DefaultGrows && !topology.DefaultGrows)
        {
            // The store's own calls do not wait for the bucket count, and were routed by the proposed one.
            _router.AbandonWaitingRequests();
        }

        Array.ForEach(_growth, static worker => worker.Wake());
        return Task.FromResult(Worker.UntilWoken);
    }

    private void Start()
    {
        var adoption = _work.Start("topology", TopologyPacing, AdoptTopologyAsync);
        _uplink.TopologyChanged += (_, _) => adoption.Wake();
        _uplink.MembersChanged += (_, _) => _silo.OnMembersChanged();
        _silo.MemberForgot += OnMemberForgot;
        _home.OnStarted(_work.Stopping);
        _uplink.Start(_silo);
        _serving = ServeAsync();
        Completion = CompleteAsync();
    }

    private void OnMemberForgot(ReplicaId member)
    {
        if (member.Datacenter == _uplink.Local.Id.Value)
        {
            _uplink.ReportForgotten(new StoreException(ErrorCode.DataOutdated, "a replica lacks entries that it had acknowledged to its leader"));
        }
        else
        {
            _uplink.ReportForgetful(member);
        }
    }

    // Links run until they are stopped, so waiting for both tasks would hide the failure of one.
    private async Task CompleteAsync()
    {
        var (links, failing) = (LinkedAsync(), FailAsync());
        try
        {
            await await Task.WhenAny(links, _serving, failing);
            await await Task.WhenAny(Task.WhenAll(links, _serving), failing);
        }
        catch (OperationCanceledException) when (_work.IsStopping)
        {
            // Being stopped before the store was formed is not a failure.
        }
    }

    private async Task ServeAsync()
    {
        var own = await FormedAsync().WaitAsync(_work.Stopping);
        if (_router.DefaultKeyspace.Environment is { KnowsBuckets: false } routers)
        {
            await _topology.WhenAdoptedAsync(_uplink.Topology, _work.Stopping);
            routers.KnowsBuckets = true;
        }

        await _access.Raiser.StartAsync(_work);
        IReplicaStorage storage;
        try
        {
            storage = await _home.OpenStorageAsync(_silo);
        }
        catch (Exception damage) when (_damage.TryRefill(damage))
        {
            // No replica is loaded, so this datacenter casts no vote until it has rejoined.
            await _damage.Responded;
            return;
        }

        if (_home.Encryption is { } encrypted)
        {
            _encryption.Start(new EncryptionContext(Name, encrypted, _work, _time, _logger));
        }

        await Files.StartAsync(own.StoreId);
        if (_access.WasTurnedOn)
        {
            // Requests that have been waiting for the store were admitted before an empty folder could know the mode.
            _router.AbandonWaitingRequests();
        }

        _silo.Start(storage);
        _access.OnServing();
        Backups.OnServing(own.StoreId);
        LogServing(Name, own.StoreId.ToString(), own.Incarnation);
        _damage.StartScrub();
        _growth = [Balancer.Start(_work), _splitUpkeep.Start(_work), _spaceDoubling.Start(_work), _voteUpkeep.Start(_work)];
        _ = _router.DefaultKeyspace.Options.CountsQueues ? new QueueCensus(_router.DefaultKeyspace.Directory).Start(_work) : null;
        new StorageUpkeep(storage, _home, _uplink, Files.Watch, () => _silo.Placement.Topology).Start(_work);
        new DatacenterMembership(_silo, _uplink, Files.Keeping, _work, _logger).Start();
    }

    // These wrappers create tasks on the current scheduler. Without them, a combined or cancelable wait on a source with asynchronous continuations would
    // resume on the thread pool.
    private async Task<PeerIdentity> FormedAsync() => await _uplink.Formed;

    private async Task LinkedAsync() => await _uplink.Completion;

    /// <summary>
    /// Faults when the storage fails. No bucket can work any more, and the links would otherwise keep the other datacenters waiting for this one.
    /// </summary>
    private async Task FailAsync()
    {
        var reason = await _silo.Failed;
        if (reason.Code == ErrorCode.DataOutdated)
        {
            // Persist this for the next start before the links are closed.
            _uplink.ReportForgotten(reason);
            await LinkedAsync();
        }
        else if (_damage.TryRefill(reason))
        {
            await _damage.Responded;
            await LinkedAsync();
        }

        throw reason;
    }

    private async Task ObserveAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException) when (_work.IsStopping)
        {
            // Cancellation is the normal way for the task to end during a stop.
        }
        catch (Exception reason)
        {
            // This is the top level of a driver task. Observers of Completion have also seen the exception.
            LogFailed(Name, reason);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Datacenter} serves store {StoreId} as incarnation {Incarnation}")]
    private partial void LogServing(string datacenter, string storeId, ulong incarnation);

    [LoggerMessage(4, LogLevel.Warning, "{Datacenter} is stopping with requests still in flight after {Patience}; their callers will not learn the outcome")]
    private partial void LogCutOff(string datacenter, TimeSpan patience);

    [LoggerMessage(5, LogLevel.Error, "{Datacenter} cannot continue")]
    private partial void LogFailed(string datacenter, Exception reason);
}
