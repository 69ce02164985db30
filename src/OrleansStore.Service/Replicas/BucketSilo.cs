using System.Collections.Concurrent;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Watches;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <summary>Runs all buckets of one process. It loads them on demand, ticks the loaded ones, and connects them to storage, links and callers.</summary>
/// <remarks>The silo is independent of the engine: all its dependencies come through <see cref="SiloEnvironment"/>. Safe for concurrent use.</remarks>
public sealed partial class BucketSilo : IBucketClient, IPeerHandler, ILogCompletions, IAsyncDisposable
{
    private static readonly TimeSpan MaxSharedUnloadDelay = TimeSpan.FromMinutes(1);

    // Replaced when the topology changes. Only its placement differs.
    private volatile SiloEnvironment _environment;
    private readonly ConcurrentDictionary<BucketId, BucketHost> _hosts = new();

    // Hosts whose replica is in memory: they get ticks.
    private readonly ConcurrentDictionary<BucketId, BucketHost> _active = new();

    // A copy of _active for the tick loop. A dictionary that was once large stays slow to enumerate.
    private BucketHost[] _ticked = [];
    private volatile bool _isTickedStale;
    private readonly ConcurrentDictionary<Task, bool> _background = new();
    private readonly Lock _gate = new();

    // The buckets that need a turn for received payloads, and for log completions.
    private readonly TurnGroup _received;
    private readonly TurnGroup _completed;
    private IReplicaStorage? _storage;
    private ITimer? _timer;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<StoreException> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isStopping;
    private volatile ClusterView _clusterView;

    /// <summary>Creates a silo that does not serve yet.</summary>
    /// <param name="environment">The ports.</param>
    /// <param name="options">The bucket options.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    public BucketSilo(SiloEnvironment environment, SiloOptions options)
    {
        ArgumentNullException.ThrowIfNull(environment);
        ArgumentNullException.ThrowIfNull(options);
        var errors = options.Validate();
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join(' ', errors), nameof(options));
        }

        _environment = environment;
        _logger = environment.Logger;
        Options = options;

        // Start at a random id, because a peer may still respond to transfers and calls of a previous process.
        var start = environment.Random.NextUInt64();
        _lastTransfer = start >> 1;
        var firstCall = new SplitMix64(start).NextUInt64();
        _callTag = environment.CallTag ?? CallId.TagOf(firstCall);
        _lastCall = (uint)firstCall;
        Messenger = new PeerMessenger(environment.Links) { Epoch = environment.Placement.Topology.Epoch };
        Metrics = new SiloMetrics(
            environment.Placement.Topology.Datacenters.Single(datacenter => datacenter.Id == environment.Local).Name,
            CountReplicas,
            () => _hosts.Values.Sum(static host => (long)host.QueuedRequests),
            () => _watches!.Count,
            () => _storage?.Statistics,
            () => Memory);
        _actorCalls = Gate.Actors is { } actors ? new ActorCalls(actors, reason => LogBadPayload(Local, reason)) : null;
        _missed = new MissedWrites(environment.Placement, environment.Local);
        _received = new TurnGroup(this);
        _completed = new TurnGroup(this);
        _watches = new WatchHub(this);
        Cuts = new CutTable(options.Raft.TickInterval);
        Contents = new ContentFeed(_active, Cuts);
        _moveWaker = new MoveWaker(this, WakeInTurn);
        _clusterView = ClusterView.Refresh(null, environment, MayLead, refusesWritesWith: null, DatacenterCondition.None, MemoryState.Ample);
    }

    /// <summary>
    /// Raised when a replica lacks entries that it had acknowledged, which means that the data of its datacenter (this one or another) was restored to an
    /// earlier time. Raised on any thread; handlers must not block or throw.
    /// </summary>
    public event Action<ReplicaId>? MemberForgot;

    /// <summary>Raised when a replica or a transfer finds that stored bytes are damaged. Raised on any thread; handlers must not block or throw.</summary>
    internal event Action<CorruptionException>? DamageFound;

    /// <inheritdoc/>
    public DatacenterId Local => _environment.Local;

    /// <inheritdoc/>
    public MonotonicTime Now => new(_environment.Time.GetElapsedTime(0).Ticks);

    /// <inheritdoc/>
    public WallTime Wall => new(_environment.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>The bucket options.</summary>
    public SiloOptions Options { get; }

    /// <summary>Whether this datacenter may lead: its clock agrees with the others' and it is not being stopped.</summary>
    public bool MayLead { get; private set; } = true;

    /// <summary>Cancels storage operations when the silo is disposed of.</summary>
    internal CancellationToken Stopping => _stopping.Token;

    internal ushort SupportedLevel => _environment.SupportedLevel;

    /// <summary>
    /// The target placement of the buckets; their logs define the actual members. <see cref="ChangeTopology"/> replaces it, so two reads may differ.
    /// </summary>
    internal PlacementMap Placement => _environment.Placement;

    internal IMemberDirectory Members => _environment.Members;

    internal TimeProvider Time => _environment.Time;

    internal IActivationGate Gate => _environment.Gate;

    internal PeerMessenger Messenger { get; }

    internal SiloMetrics Metrics { get; }

    internal ContentFeed Contents { get; }

    internal CutTable Cuts { get; }

    ushort IBucketClient.FeatureFloor => Members.FeatureFloor;

    internal IReplicaStorage Storage => _storage ?? throw new InvalidOperationException("The silo was not started.");

    internal StoreException? StorageFailure => _storage?.Failure;

    /// <summary>The state of the datacenters as of the last refresh.</summary>
    internal ClusterView ClusterView => _clusterView;

    /// <summary>The resources that this process lacks.</summary>
    private DatacenterCondition Condition =>
        (_storage is { Space: not DiskSpaceState.Ample } ? DatacenterCondition.DiskFull : DatacenterCondition.None)
        | (Memory.State >= MemoryState.Full ? DatacenterCondition.MemoryFull : DatacenterCondition.None);

    private WriteStatus? RefusesWritesWith => _storage is { Space: not DiskSpaceState.Ample } ? WriteStatus.DiskFull : Memory.RefusesWritesWith;

    /// <summary>Starts to serve.</summary>
    /// <param name="storage">Opened with this silo as its <see cref="ILogCompletions"/>; it must outlive the silo.</param>
    public void Start(IReplicaStorage storage)
    {
        Invariant.Check(_storage is null, "a silo is started once");
        _storage = storage;
        RefreshClusterView();
        foreach (var summary in storage.ListBuckets())
        {
            if (IsGone(summary.Bucket))
            {
                EraseLater(summary.Bucket, host: null);
                continue;
            }

            _stored[summary.Bucket] = summary;
            Schedule(summary.Bucket, StoredTimes.ToWallTime(summary.DueTime));
        }

        if (Placement.Topology.Datacenters.Any(datacenter => WasReplaced(datacenter.Id)))
        {
            // The previous process may have stopped before all groups had added the new incarnation.
            OnMembersChanged();
        }

        CountReach();
        _timer = _environment.Time.CreateTimer(_ => Tick(), null, Options.Raft.TickInterval, Options.Raft.TickInterval);
    }

    /// <inheritdoc/>
    public bool IsReachable(DatacenterId datacenter) => datacenter == Local || _environment.Links.StateOf(datacenter) == LinkState.Up;

    /// <inheritdoc/>
    public bool HasRoom(DatacenterId datacenter) => _clusterView.ConditionOf(datacenter) == DatacenterCondition.None;

    /// <summary>The status of a bucket's local replica; null if it has not been loaded since the start.</summary>
    public ReplicaStatus? StatusOf(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) ? host.LastStatus : null;

    /// <summary>Why the local replica of a bucket has stopped; null while it works.</summary>
    public Exception? FailureOf(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) ? host.Failure : null;

    /// <summary>Whether the local replica of a bucket is in memory.</summary>
    public bool IsActive(BucketId bucket) => _active.ContainsKey(bucket);

    /// <summary>Whether the local replica of a bucket is awake. A hibernating replica may still be in memory.</summary>
    public bool IsAwake(BucketId bucket) => _active.TryGetValue(bucket, out var host) && host.IsAwake;

    /// <summary>Completes with the reason when storage has failed permanently. All buckets of this process then stop until it is restarted.</summary>
    public Task<StoreException> Failed => _failed.Task;

    /// <summary>The numbers of loaded and awake local replicas.</summary>
    public BucketActivity Activity => new(_active.Count, _active.Count(static each => each.Value.IsAwake));

    /// <summary>
    /// How long a hibernating bucket stays in memory. The time is short with several silos, because a bucket can move to another silo only while it is
    /// unloaded.
    /// </summary>
    internal TimeSpan UnloadAfter => Gate.IsShared && Options.UnloadAfter > MaxSharedUnloadDelay ? MaxSharedUnloadDelay : Options.UnloadAfter;

    /// <inheritdoc/>
    public void OnCompleted(in AppendCompletion completion)
    {
        if (_hosts.TryGetValue(completion.Bucket, out var host))
        {
            host.Post(new HostInput.Completed(completion), _completed);
        }
        else if (_erasures.TryGetValue(completion.Bucket, out var erasure) && erasure.Writer == completion.Writer)
        {
            erasure.Done.TrySetResult(completion.Failure);
        }
    }

    /// <inheritdoc/>
    void ILogCompletions.OnBatchEnd() => _completed.Start();

    void ILogCompletions.OnWritten(TimeSpan waited, TimeSpan took) => Metrics.RecordLogWrite(waited, took);

    /// <inheritdoc/>
    public void OnCapacity() => PostToActive(new HostInput.Capacity());

    /// <inheritdoc/>
    public void OnFenced(BucketId bucket, WriterEpoch writer)
    {
        if (_hosts.TryGetValue(bucket, out var host))
        {
            host.Post(new HostInput.Fenced(writer));
        }
    }

    /// <inheritdoc/>
    public void OnFailed(StoreException reason)
    {
        if (reason.Code != ErrorCode.Closed)
        {
            LogStorageFailed(reason);
            _failed.TrySetResult(reason);
        }
        foreach (var host in _hosts.Values)
        {
            host.Post(new HostInput.Failed(reason));
        }
    }

    /// <summary>Measures memory, disk and links, and publishes the result to the buckets of this process.</summary>
    private void RefreshClusterView()
    {
        MeasureMemory();
        var condition = Condition;
        _environment.Links.ReportCondition(condition);
        bool isJoinerBack;
        lock (_gate)
        {
            var last = _clusterView;
            _clusterView = ClusterView.Refresh(
                last, _environment, MayLead, RefusesWritesWith, condition, Memory.State, _storage?.Space ?? DiskSpaceState.Ample);
            isJoinerBack = !ReferenceEquals(last, _clusterView) && Placement.Topology.Datacenters.Any(
                datacenter => Members.IsJoining(datacenter.Id) && _clusterView.IsReachable(datacenter.Id) && !last.IsReachable(datacenter.Id));
        }

        if (isJoinerBack)
        {
            // Groups hibernate without an unreachable member, and a joining member cannot wake them itself.
            WakeForMembers();
        }
    }

    internal ReplicaTime ReadTime() => new(Now, Wall);

    internal IRandomSource ForkRandom()
    {
        lock (_gate)
        {
            return new SplitMix64(_environment.Random.NextUInt64());
        }
    }

    internal void RunTurn(IThreadPoolWorkItem turn)
    {
        if (_environment.Scheduler == TaskScheduler.Default)
        {
            ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal: false);
        }
        else
        {
            Run(turn.Execute);
        }
    }

    internal void Run(Action turn) =>
        Task.Factory.StartNew(turn, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _environment.Scheduler);

    /// <summary>Starts work that may block for long. It is kept until it ends, and stopping waits for it.</summary>
    internal void RunInBackground(Func<Task> work) => RunOn(_environment.BackgroundScheduler, work);

    /// <summary>Starts non-blocking work on the turn scheduler, so that it does not queue behind blocking work. Stopping waits for it too.</summary>
    private void RunInTurns(Func<Task> work) => RunOn(_environment.Scheduler, work);

    private void RunOn(TaskScheduler scheduler, Func<Task> work)
    {
        var task = Task.Factory.StartNew(ObserveAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler).Unwrap();
        _background[task] = true;
        task.ContinueWith(
            ended => _background.TryRemove(ended, out _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, scheduler);

        async Task ObserveAsync()
        {
            try
            {
                await work();
            }
            catch (Exception reason)
            {
                // Background tasks handle the errors that they can report to a caller. Log all others.
                LogBackgroundFailed(reason);
            }
        }
    }

    internal void OnHostActivated(BucketHost host)
    {
        _active[host.Bucket] = host;
        _isTickedStale = true;
    }

    internal void OnHostDeactivated(BucketHost host)
    {
        _active.TryRemove(host.Bucket, out _);
        _isTickedStale = true;
    }

    internal void OnMemberForgot(BucketId bucket, ReplicaId member)
    {
        LogMemberForgot(bucket, new DatacenterId(member.Datacenter), member.Incarnation);
        MemberForgot?.Invoke(member);
    }

    internal void OnHostNotLoaded(BucketHost host, StoreException reason) => LogBucketNotLoaded(host.Bucket, reason.Message);

    internal void OnHostTaken(BucketHost host) => LogBucketTaken(host.Bucket);

    internal void OnHostFailed(BucketHost host, Exception reason)
    {
        OnHostDeactivated(host);
        Interlocked.Increment(ref _failedReplicas);
        LogBucketFailed(host.Bucket, reason);
        ReportIfDamage(reason);
    }

    // Without a file, the bytes had a valid checksum. Every replica would then fail at them, and a copy would not help.
    private void ReportIfDamage(Exception reason)
    {
        if (reason is CorruptionException { File: not null } damage)
        {
            DamageFound?.Invoke(damage);
        }
    }

    /// <summary>Returns the host of a bucket that has a replica here; null for others.</summary>
    internal BucketHost? HostOf(BucketId bucket)
    {
        if (_hosts.TryGetValue(bucket, out var host))
        {
            return host;
        }

        return MayHold(bucket) ? Add(bucket) : null;
    }

    /// <summary>Returns the host for a message from a leader, which may have added this datacenter under a topology that is not known here yet.</summary>
    internal BucketHost? HostOfMember(BucketId bucket) => HostOf(bucket) ?? (IsBucket(bucket) ? Add(bucket) : null);

    private BucketHost? Add(BucketId bucket)
    {
        var host = _hosts.GetOrAdd(bucket, static (id, silo) => new BucketHost(silo, id), this);
        if (IsBucket(bucket))
        {
            return host;
        }

        // The keyspace was deleted concurrently. Either this check sees the deletion, or CloseGone sees the host.
        _hosts.TryRemove(bucket, out _);
        return null;
    }

    private bool IsBucket(BucketId bucket) => _storage is not null && Placement.Contains(bucket);

    private void PostToActive(HostInput input)
    {
        foreach (var (_, host) in _active)
        {
            host.Post(input);
        }
    }
}
