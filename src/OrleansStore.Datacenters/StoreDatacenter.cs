using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Datacenters.Homes;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Status;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters;

/// <summary>One datacenter in a process: what it keeps, links, buckets and router. What differs from engine to engine comes in: where connections to the other datacenters come from, and
/// what lets buckets into memory.</summary>
/// <remarks>Formation goes on in the background: <see cref="Store"/> can be asked at once, and says why it does not serve until it does.</remarks>
public sealed partial class StoreDatacenter : IAsyncDisposable
{
    private static readonly TimeSpan MinJoinCheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan JoinReportInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    // While there are writes: a copy that was taken while the process ran is told from what followed by marks, and what followed the last of them only leaders know.
    private const int WatchesPerMark = 5;

    private readonly DatacenterOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IDatacenterHome _home;
    private readonly IDatacenterUplink _uplink;
    private readonly BucketSilo _silo;
    private readonly StoreRouter _router;
    private readonly FollowedTopology _topology;
    private readonly TaskScheduler _background;
    private readonly CancellationTokenSource _stop = new();
    private Task _serving = Task.CompletedTask;

    // Of the watch over the storage; touched by its timer only.
    private ITimer? _watch;
    private Task? _retiring;
    private int _watches;
    private long _markedAppends;

    private StoreDatacenter(DatacenterOptions options, DatacenterEnvironment environment, IDatacenterHome home, IDatacenterUplink uplink, IActivationGate gate, uint? callTag)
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
                Links = uplink.Links,
                Gate = gate,
                ListReplicasAsync = uplink.ListReplicasAsync,
                CallTag = callTag,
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
        _topology = new FollowedTopology(topology);
        var status = new DatacenterStatus(_silo, uplink, options, environment.Time);
        _router = new StoreRouter(_silo, _topology, new AllowAllAuthorizer(), status, environment.Time, environment.Random, options.Router);
    }

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _router;

    /// <summary>The buckets of this process.</summary>
    public BucketSilo Buckets => _silo;

    /// <summary>How many buckets the store has.</summary>
    public int BucketCount => _uplink.Topology.BucketCount.Value;

    /// <summary>The name of this datacenter.</summary>
    public string Name => _options.Datacenter;

    /// <summary>Completes when the datacenter was stopped; fails where it cannot go on: the process must end.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>The links to other datacenters.</summary>
    internal IDatacenterUplink Uplink => _uplink;

    /// <summary>The links of this silo among several; null where the datacenter is one process.</summary>
    public SiloSwitch? Switch => (_uplink as SharedUplink)?.Switch;

    /// <summary>Locks the data folder, or takes the claim on the database, opens the transport and begins to form or rejoin the store.</summary>
    /// <param name="options">How to run; checked by the caller.</param>
    /// <param name="listen">Opens the transport to the other datacenters, once it is known how they are numbered. Owned by the datacenter from then on.</param>
    /// <param name="gate">Lets buckets into memory.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clocks; in production a <see cref="Time.SteadyTimeProvider"/>.</param>
    /// <exception cref="StoreException">The data folder or database is in use, belongs to another datacenter, or its store was created with other facts; or the database cannot be
    /// reached or used.</exception>
    /// <exception cref="CorruptionException">A file is damaged; names file and offset.</exception>
    /// <exception cref="IOException">The folder cannot be used, or the transport not opened.</exception>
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

    /// <summary>The same over what a simulated run controls.</summary>
    internal static async Task<StoreDatacenter> StartAsync(
        DatacenterOptions options, Func<DatacenterMap, Task<IPeerTransport>> listen, IActivationGate gate, DatacenterEnvironment environment)
    {
        IDatacenterHome home = options.Postgres is { } connectionString
            ? await PostgresDatacenterHome.OpenAsync(options, connectionString, isShared: false, environment)
            : await FolderHome.OpenAsync(options, environment);
        return await StartAsync(options, gate, callTag: null, environment, home, async (topology, local) =>
            await OwnUplink.OpenAsync(home.Formation, topology, local, listen, options.Links, environment));
    }

    /// <summary>The same for one silo of several that share the database of their datacenter.</summary>
    /// <param name="options">How to run; with <see cref="DatacenterOptions.Postgres"/>.</param>
    /// <param name="listen">Opens the transport to the other datacenters, whenever this silo comes to hold the links.</param>
    /// <param name="gate">Lets buckets into memory; <see cref="IActivationGate.IsShared"/>.</param>
    /// <param name="cluster">The silos.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clocks.</param>
    /// <exception cref="StoreException">The database belongs to another datacenter, its store was created with other facts, a process has it for itself, or it cannot be reached or used.</exception>
    /// <exception cref="CorruptionException">Something in it is damaged; names what.</exception>
    public static async Task<StoreDatacenter> StartSharedAsync(
        DatacenterOptions options, Func<DatacenterMap, Task<IPeerTransport>> listen, IActivationGate gate, ISiloCluster cluster, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(listen);
        ArgumentNullException.ThrowIfNull(gate);
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        var environment = CreateEnvironment(options, loggers, time);
        var connectionString = options.Postgres ?? throw new ArgumentException("Silos that share a datacenter need a database to share.", nameof(options));
        var home = await PostgresDatacenterHome.OpenAsync(options, connectionString, isShared: true, environment);
        return await StartAsync(options, gate, cluster.Self.Tag, environment, home, async (topology, local) =>
        {
            // Said at the start, not when this silo comes to hold the links.
            HomeChecks.RequireConsistent(home.Formation, await home.Formation.ReadAsync(), topology, local.Id, environment.Program);
            return new SharedUplink(home, topology, local, listen, cluster, options.Links, environment);
        });
    }

    /// <summary>Changes the topology for another silo of this datacenter.</summary>
    /// <returns>The topology that is as wished, as <see cref="Topology.Encode"/> writes it.</returns>
    /// <exception cref="StoreException">It was refused.</exception>
    public async Task<byte[]> ChangeTopologyAsync(DatacenterChange change)
    {
        await _router.ChangeDatacenterAsync(change, _stop.Token);
        return _uplink.Topology.Encode();
    }

    /// <summary>Proposes a topology for another silo of this datacenter, as <see cref="Silos.ISiloCluster.ProposeTopologyAsync"/>.</summary>
    /// <param name="topology">As <see cref="Topology.Encode"/> writes it.</param>
    /// <param name="cancellationToken">Gives the proposal up; it may be agreed all the same.</param>
    /// <exception cref="StoreException">It was refused.</exception>
    public async Task<byte[]> ProposeTopologyAsync(byte[] topology, CancellationToken cancellationToken)
    {
        var next = Topology.Decode(topology);
        return (await _uplink.ChangeTopologyAsync(present => present.Epoch.Next == next.Epoch ? next : present, change: null, cancellationToken)).Encode();
    }

    /// <summary>Ends cleanly: takes no new requests, hands leadership over, finishes what is in flight, closes the log so that it vouches for its own end.</summary>
    /// <param name="patience">How long to wait for what is in flight.</param>
    public async Task StopAsync(TimeSpan patience)
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        if (!await _silo.StopAsync(patience))
        {
            LogCutOff(Name, patience);
        }

        await DisposeAsync();
    }

    /// <summary>Ends at once; requests that are in flight see an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        await _uplink.DisposeAsync();

        // First, because a storage that recovers now would start the silo afterwards.
        await ObserveAsync(_serving);
        if (_watch is { } watch)
        {
            await watch.DisposeAsync();
        }

        await ObserveAsync(_makingRoom);
        await ObserveAsync(_retiring ?? Task.CompletedTask);
        await _silo.DisposeAsync();
        (_background as IDisposable)?.Dispose();
        _router.Dispose();
        await _home.DisposeAsync();
    }

    private static DatacenterEnvironment CreateEnvironment(DatacenterOptions options, ILoggerFactory loggers, TimeProvider time) =>
        new(time, loggers.CreateLogger($"OrleansStore.{options.Datacenter}"));

    private static async Task<StoreDatacenter> StartAsync(
        DatacenterOptions options, IActivationGate gate, uint? callTag, DatacenterEnvironment environment, IDatacenterHome home, Func<Topology, Datacenter, Task<IDatacenterUplink>> open)
    {
        try
        {
            var topology = await ProposeTopologyAsync(options, home.Formation);
            var uplink = await open(topology, topology.Datacenters.Single(datacenter => datacenter.Name == options.Datacenter));
            var datacenter = new StoreDatacenter(options, environment, home, uplink, gate, callTag);
            datacenter.Start();
            return datacenter;
        }
        catch
        {
            await home.DisposeAsync();
            throw;
        }
    }

    private static async Task<Topology> ProposeTopologyAsync(DatacenterOptions options, IFormationHome home)
    {
        // What is not asked for is what the store was created with, so that a later start need not repeat it. Before there is a store other settings may be tried.
        var stored = await home.ReadAsync() is { IsTopologyOfStore: true } record ? record : null;
        var names = options.Datacenters.Order(StringComparer.Ordinal).ToArray();
        var datacenters = names.Select((name, i) => new Datacenter(new DatacenterId((ushort)(i + 1)), name)).ToArray();
        if ((stored is { Topology.HasChanged: true } ? stored.Topology : options.Join is { } text ? TopologyText.Read(text) : null) is { } known)
        {
            // The settings say who founded the store, and how datacenters are reached; who they are, the store knows better.
            return RequireFitting(options, known);
        }

        var primary = options.Primary ?? stored?.Topology.Find(stored.Topology.Goal.PrimaryDatacenter)?.Name;
        return Topology.Create(new TopologyDraft
        {
            Datacenters = [.. datacenters],
            BucketCount = options.BucketCount ?? stored?.Topology.BucketCount.Value ?? Placement.BucketCount.Default.Value,
            PrimaryDatacenter = datacenters.SingleOrDefault(datacenter => datacenter.Name == primary)?.Id ?? DatacenterId.None,
        });
    }

    private static Topology RequireFitting(DatacenterOptions options, Topology known)
    {
        if (known.Datacenters.All(datacenter => datacenter.Name != options.Datacenter))
        {
            throw new StoreException(ErrorCode.IdentityMismatch, $"The store has the datacenters {string.Join(", ", known.Datacenters.Select(static datacenter => datacenter.Name))}, and not {options.Datacenter}.");
        }

        return options.BucketCount is { } count && count != known.BucketCount.Value
            ? throw new StoreException(ErrorCode.IdentityMismatch, $"The bucket count was fixed when the store was created: it has {known.BucketCount}, the settings say {count}.")
            : known;
    }

    /// <summary>Has buckets and router go over to the topology that the links know already.</summary>
    private void FollowTopology() => _ = Task.Factory.StartNew(
        () =>
        {
            // Where the buckets are to be is worked out for a second where there are many: not between heartbeats.
            var topology = _uplink.Topology;
            _silo.ChangeTopology(PlacementMap.Create(topology));
            _topology.Change(topology);
        },
        CancellationToken.None,
        TaskCreationOptions.DenyChildAttach,
        _background);

    private void Start()
    {
        _uplink.TopologyChanged += (_, _) => FollowTopology();
        _uplink.MembersChanged += (_, _) => _silo.OnMembersChanged();
        _silo.MemberForgot += OnMemberForgot;
        _home.OnStarted(_stop.Token);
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
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Stopped before the store was formed: that is no failure.
        }
    }

    private async Task ServeAsync()
    {
        var own = await FormedAsync().WaitAsync(_stop.Token);
        var storage = await _home.OpenStorageAsync(_silo);
        _silo.Start(storage);
        LogServing(Name, own.StoreId.ToString(), own.Incarnation);
        _watch = _time.CreateTimer(_ => Watch(storage), null, WatchInterval, WatchInterval);
        await JoinAsync();
    }

    /// <summary>Stops the buckets of a removed datacenter, which also ends its watches. The process stays, so that it can report the removal.</summary>
    private void RetireIfRemoved()
    {
        if (_uplink.IsRemoved && _retiring is null)
        {
            LogRemoved(RemovalNotice.For(Name));
            _retiring = _silo.StopAsync(TimeSpan.Zero);
        }
    }

    private async Task JoinAsync()
    {
        // A look goes through all buckets: a hundred milliseconds for 64, two seconds for 65,536.
        var interval = TimeSpan.FromMilliseconds(Math.Max(MinJoinCheckInterval.TotalMilliseconds, BucketCount / 32));
        var told = _time.GetTimestamp();
        while (_uplink.IsJoining && !_uplink.IsRemoved)
        {
            await Task.Delay(interval, _time, _stop.Token);
            if (await _uplink.TryCompleteJoinAsync(_silo))
            {
                LogJoined(Name);
            }
            else if (_time.GetElapsedTime(told) >= JoinReportInterval)
            {
                told = _time.GetTimestamp();
                LogJoins(Name, _uplink.Progress.Settled, _uplink.Progress.Total);
            }
        }
    }

    /// <summary>Has marks made while there are writes, room while there is little, and the feature level of the data rise in time.</summary>
    private void Watch(IReplicaStorage storage)
    {
        RetireIfRemoved();
        MakeRoomIfShort(storage);
        var appends = storage.Statistics.Appends;
        if (++_watches % WatchesPerMark != 0)
        {
            return;
        }

        if (appends != _markedAppends)
        {
            _markedAppends = appends;
            _uplink.Mark();
        }
        else
        {
            _uplink.CheckFloors();
        }
    }

    // Tasks of this scheduler: a wait for several tasks, or with a token, would go on on the thread pool after a source that continues asynchronously.
    private async Task<PeerIdentity> FormedAsync() => await _uplink.Formed;

    private async Task LinkedAsync() => await _uplink.Completion;

    /// <summary>Fails when storage has: no bucket works any more, and the links would keep the others waiting for this datacenter.</summary>
    private async Task FailAsync()
    {
        var reason = await _silo.Failed;
        if (reason.Code == ErrorCode.DataOutdated)
        {
            // The next start must know this: write it down, then end the links.
            _uplink.ReportForgotten(reason);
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
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Stopped while it waited: that is how it ends.
        }
        catch (Exception reason)
        {
            // The edge of a driver task; whoever watches Completion has seen it, too.
            LogFailed(Name, reason);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Datacenter} serves store {StoreId} as incarnation {Incarnation}")]
    private partial void LogServing(string datacenter, string storeId, ulong incarnation);

    [LoggerMessage(3, LogLevel.Information, "{Datacenter} has joined: all its replicas caught up and vote")]
    private partial void LogJoined(string datacenter);

    [LoggerMessage(6, LogLevel.Information, "{Datacenter} joins: {Settled} of {Total} buckets have come over")]
    private partial void LogJoins(string datacenter, int settled, int total);

    [LoggerMessage(4, LogLevel.Warning, "{Datacenter} stops although requests are in flight after {Patience}; their outcome is unknown to their callers")]
    private partial void LogCutOff(string datacenter, TimeSpan patience);

    [LoggerMessage(20, LogLevel.Warning, "{Notice}")]
    private partial void LogRemoved(string notice);

    [LoggerMessage(5, LogLevel.Error, "{Datacenter} cannot go on")]
    private partial void LogFailed(string datacenter, Exception reason);
}
