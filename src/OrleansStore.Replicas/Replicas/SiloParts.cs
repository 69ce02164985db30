using OrleansStore.Service.Memory;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Callers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Replicas.Health;
using OrleansStore.Service.Replicas.History;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Inbound;
using OrleansStore.Service.Replicas.Membership;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Moves;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Scans;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Splits;
using OrleansStore.Service.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Replicas.Upkeep;
using OrleansStore.Service.Watches;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas;

/// <summary>Creates the parts of a <see cref="BucketSilo"/> and connects them.</summary>
/// <remarks>Only the silo uses this class. A part receives its collaborators through its constructor.</remarks>
internal sealed class SiloParts
{
    public SiloParts(SiloEnvironment environment, SiloOptions options, FailureReporter failures, Func<ValueTask<IEnumerable<SeenReplica>>> listReplicas)
    {
        var (gate, links, logger) = (environment.Gate, environment.Links, environment.Logger);
        var (local, initial, seed) = (environment.Local, environment.Placement.Topology, environment.Random.NextUInt64());

        // The process and its view of the cluster.
        Scheduler = new TurnScheduler(environment.Scheduler);
        Clock = new SiloClock(environment.Time);
        Random = new RandomForks(environment.Random);
        Work = new WorkGroup(new Supervisor(environment.Time, logger), environment.Time, environment.Scheduler, environment.BackgroundScheduler);
        Memory = new MemoryMonitor(environment.ReadMemory, logger);
        Metrics = new SiloMetrics(initial.Silos.Single(each => each.Id == local).Name, () => Storage.Current?.Statistics, () => Memory.Reading);
        Topology = new SiloTopology(local, environment.Members, environment.Placement);
        Peers = new PeerReachability(local, links);
        TableBudget = new TableBudget(options.Tables, Memory, Storage);
        var replicaBudget = new ReplicaBudget(() => TableBudget.Plan, logger);
        Cluster = new ClusterMonitor(Topology, links, Storage, Memory, TableBudget, () => replicaBudget.IsExceeded || environment.IsMemoryShort(), logger)
        {
            Recent = new RecentBuckets(options.MaxAwakeBuckets),
            Health = new SiloHealth(environment.FolderActivity, environment.BlockActivity, logger),
            MaxProbation = options.MaxProbation,
        };
        Messenger = new PeerMessenger(links) { Epoch = initial.Epoch };

        // The buckets.
        Loaded = new LoadedHosts(Messenger, replicaBudget);
        Actors = new ActorMonitor(Loaded, Scheduler, Clock, logger);
        DueTimes = new DueTimes(Clock);
        HistoryTimer = new HistoryPollTimer(Topology, Clock);
        Outbox = new OutboxCourier(Work);
        Cuts = new CutTable(options.Raft.TickInterval);
        Contents = new ContentFeed(Loaded, Cuts);
        TableThreads = new TableThreads(environment, Work.Supervisor);
        SnapshotLoader = new SnapshotLoader(Storage, TableBudget, TableThreads);
        var copyRate = options.CopyBytesPerSecond is { } rate ? RateLimiter.ForPacing(rate) : null;
        SnapshotSender = new SnapshotSender(Storage, Messenger, Topology, copyRate, Clock, Work, failures, logger, lastTransferId: seed >> 1);
        var hostServices = CreateHostServices(environment, options, failures, replicaBudget);
        Hosts = new HostTable(Topology, Storage, hostServices);

        // The traffic with callers and peers.
        var ids = new CorrelationIds(environment.CallTag, new SplitMix64(seed).NextUInt64());
        Calls = new PendingCalls(ids, Clock, Work, Storage);
        SiloCalls = new SiloCalls(local, Messenger, Peers, ids, Work);
        var invalid = new InvalidPayloads(Clock, logger);
        var poster = new RequestPoster(Hosts, Calls, Messenger, Topology, Scheduler, Clock);
        var actorCalls = gate.Actors is { } actors ? new ActorCalls(actors, reason => invalid.Report(local, reason)) : null;
        Caller = new ReplicaCaller(Calls, poster, Messenger, Peers, Topology, gate, actorCalls, Clock);
        Requests = new RequestReceiver(local, poster, Caller, Calls, Messenger, Scheduler, Work, Clock, invalid);
        SnapshotReceiver = new SnapshotReceiver(Storage, SnapshotLoader, Messenger, Topology, Cluster, Memory, Work, logger);
        var localPositions = new LocalPositions(Topology, Storage, Messenger, gate, Work, Clock, listReplicas);
        PeerPositions = new PeerPositions(Messenger, Peers, ids, Topology, Storage, Work, Clock);
        PositionResponder = new PositionResponder(localPositions, Messenger, Storage, Work);
        CutAnnouncer = new CutAnnouncer(Cuts, PeerPositions, localPositions, Messenger, Peers, Topology, gate, Clock);
        Loads = new LoadExchange(Topology, Cluster, Messenger, gate, mayClaimDefault: !environment.KeepsRingLeaders);
        Dispatcher = CreateDispatcher(invalid);

        // With shared storage, any silo of the datacenter may have appended to a log, so none knows its end.
        var logEnds = new LogEndExchange(Hosts, new SharedQueries(SiloCalls, Cluster.Distances, Clock.Time), Topology, Storage, PositionResponder, Clock.Time);
        Scans = gate.IsShared ? null : new SiloScanner(Hosts, SiloCalls, logEnds, Topology, TableThreads, Cluster);

        // Upkeep and health.
        Waker = new BucketWaker(Hosts, Loaded, DueTimes, Topology, Cluster, gate, Work, Clock);
        var splitting = new SplitServices(Hosts, hostServices.Activations, Topology, Storage, hostServices.SnapshotSaver, TableThreads, Work, Clock);
        (Divisions, Splits) = (new Divisions(splitting, gate), new SplitDriver(splitting, SiloCalls, Cluster, Waker, Contents));
        SiloCalls.Handle(SiloTopic.PrepareSplit, Divisions.PrepareAsync);
        CatchUp = new CatchUpCheck(Work, PeerPositions, localPositions, Waker, Topology, Peers, Clock);
        Learners = new LearnerCheck(Work, PeerPositions, localPositions, Waker, Loaded, Topology);
        EarlyElections = new EarlyElections(Topology, Cluster, Loaded, Waker);
        Space = new SpaceReclaimer(Storage, Loaded, Waker, gate, Work, Clock, logger);
        Tables = new TableUpkeep(Storage, TableBudget, options.Tables, TableThreads, Hosts, Loaded, Clock, failures, Topology);
        Eraser = new BucketEraser(Hosts, DueTimes, Topology, Storage, gate, Work, Clock);
        MoveWaker = new MoveWaker(Topology, Cluster, Hosts, gate, Waker, options.HibernateAfter);
        var departed = new DepartedReplicas(Hosts, Loaded, Topology, Storage, Clock);
        Rebalancer = new Rebalancer(Work, PeerPositions, localPositions, MoveWaker, Hosts, Loaded, departed, Topology, Clock);
        Settled = new SettledReplicas(Hosts, Rebalancer, MoveWaker, Topology, Storage);
        Statuses = new ReplicaStatuses(Hosts, Settled, Topology, Storage, gate, failures);
        Load = new LoadMeter(Hosts, Settled, Topology, Peers, Storage, Clock, Splits, SnapshotReceiver, options.CapacityBytes);
        Quorums = new QuorumMonitor(Hosts, Topology, Cluster, Clock, logger);
        LockedKeys = new LockedKeyMonitor(Loaded, Quorums, Topology, Clock);
        Readiness = new ReadinessReporter(Quorums, LockedKeys, CatchUp, failures, Cluster, Topology, links, Storage, Work, invalid, Actors);
        StopAdvisor = new StopAdvisor(PeerPositions, localPositions, PositionResponder, Topology, Cluster, Storage, Clock);
        Watches = new WatchHub(new WatchedBuckets(
            Caller, PeerPositions, localPositions, Waker, Topology, Cluster, Peers, Storage, gate, Work, Clock, TableBudget, options.MaxWatches));
        Metrics.ObserveBuckets(Statuses.CountByState, () => Hosts.All.Sum(static host => (long)host.Mailbox.QueuedRequests), () => Watches.Count);
        Metrics.ObserveTables(() => Storage.Current?.Tables?.Statistics ?? default, () => TableBudget.UsedBytes);
        Metrics.ObserveGrowth(SplitProgress = new ProgressGauge(Clock), MoveProgress = new ProgressGauge(Clock));
        Metrics.ObservePayloads(() => invalid.Count);
        Metrics.ObserveActors(() => gate.Actors?.Count ?? 0, () => hostServices.Courier.CallCount, () => Actors.FailureCount);
        Metrics.ObserveWork(Work.Supervisor);
    }

    public SiloStorage Storage { get; } = new();

    public TurnScheduler Scheduler { get; }

    public SiloClock Clock { get; }

    public RandomForks Random { get; }

    public WorkGroup Work { get; }

    public MemoryMonitor Memory { get; }

    public SiloMetrics Metrics { get; }

    public SiloTopology Topology { get; }

    public PeerReachability Peers { get; }

    public ClusterMonitor Cluster { get; }

    public PeerMessenger Messenger { get; }

    public LoadedHosts Loaded { get; }

    public ActorMonitor Actors { get; }

    public DueTimes DueTimes { get; }

    public HistoryPollTimer HistoryTimer { get; }

    public OutboxCourier Outbox { get; }

    public CutTable Cuts { get; }

    public ContentFeed Contents { get; }

    public SnapshotSender SnapshotSender { get; }

    public SnapshotLoader SnapshotLoader { get; }

    public TableBudget TableBudget { get; }

    public TableThreads TableThreads { get; }

    public TableUpkeep Tables { get; }

    public HostTable Hosts { get; }

    public PendingCalls Calls { get; }

    public SiloCalls SiloCalls { get; }

    public LoadMeter Load { get; }

    public ReplicaCaller Caller { get; }

    public RequestReceiver Requests { get; }

    public SnapshotReceiver SnapshotReceiver { get; }

    public PeerPositions PeerPositions { get; }

    public PositionResponder PositionResponder { get; }

    public CutAnnouncer CutAnnouncer { get; }

    public LoadExchange Loads { get; }

    public PeerDispatcher Dispatcher { get; }

    public BucketWaker Waker { get; }

    public ProgressGauge SplitProgress { get; }

    public ProgressGauge MoveProgress { get; }

    public Divisions Divisions { get; }

    public SplitDriver Splits { get; }

    public CatchUpCheck CatchUp { get; }

    public LearnerCheck Learners { get; }

    public SpaceReclaimer Space { get; }

    public BucketEraser Eraser { get; }

    public EarlyElections EarlyElections { get; }

    public MoveWaker MoveWaker { get; }

    public Rebalancer Rebalancer { get; }

    public SettledReplicas Settled { get; }

    public ReplicaStatuses Statuses { get; }

    public QuorumMonitor Quorums { get; }

    public LockedKeyMonitor LockedKeys { get; }

    public ReadinessReporter Readiness { get; }

    public StopAdvisor StopAdvisor { get; }

    public WatchHub Watches { get; }

    public SiloScanner? Scans { get; }

    private HostServices CreateHostServices(SiloEnvironment environment, SiloOptions options, FailureReporter failures, ReplicaBudget replicaBudget) => new()
    {
        Options = options,
        SupportedLevel = environment.SupportedLevel,
        Gate = environment.Gate,
        Logger = environment.Logger,
        Clock = Clock,
        Work = Work,
        Storage = Storage,
        Memory = Memory,
        Metrics = Metrics,
        Failures = failures,
        Topology = Topology,
        Cluster = Cluster,
        Scheduler = Scheduler,
        Courier = new ActorCourier(Scheduler, reason => Actors.ReportFailure(reason.Message)),
        Loaded = Loaded,
        ReplicaBudget = replicaBudget,
        Activations = new LoadHolds(new ActivationQueue(Storage, Memory, Work, options.MaxConcurrentActivations)),
        OnSplitOrder = (bucket, order) => Divisions.Run(bucket, order),
        OnSplitStage = (bucket, stage) => Divisions.OnStageChanged(bucket, stage),
        Replicas = new ReplicaFactory(options, Topology, Random, Clock),
        DueTimes = DueTimes,
        LogReader = new StoredLogReader(Work, failures, options.Raft.MaxAppendBytes),
        Retention = new RetentionBudget(() => Storage.Opened.Statistics.Space),
        ReplyBudget = new ReplyBudget(() => TableBudget.Plan.ReplyBytes, Clock.Time),
        RaftSender = new RaftSender(Messenger, SnapshotSender, Cluster, Topology, Clock),
        SnapshotSaver = new SnapshotSaver(Storage, Topology, Work, options.MaxConcurrentSnapshots, environment.Logger),
        SnapshotLoader = SnapshotLoader,
        Replayer = new LogReplayer(Storage, SnapshotLoader, TableBudget, TableThreads),
        TableBudget = TableBudget,
        TableThreads = TableThreads,
        Outbox = Outbox,
        Contents = Contents,
        Cuts = Cuts,
        CopySlots = new CopySlots(options.MaxMovingBuckets),
        HistoryTimer = HistoryTimer,
    };

    private PeerDispatcher CreateDispatcher(InvalidPayloads invalid) => new()
    {
        Raft = new RaftReceiver(Hosts, Topology.Members, Messenger, Scheduler),
        Requests = Requests,
        Calls = Calls,
        SiloCalls = SiloCalls,
        SnapshotSender = SnapshotSender,
        SnapshotReceiver = SnapshotReceiver,
        PeerPositions = PeerPositions,
        PositionResponder = PositionResponder,
        Cuts = Cuts,
        Loads = Loads,
        Hosts = Hosts,
        Storage = Storage,
        Clock = Clock,
        Invalid = invalid,
    };
}
