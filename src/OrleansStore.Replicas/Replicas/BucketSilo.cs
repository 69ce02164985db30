using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Placement;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Memory;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Snapshots;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;
using OrleansStore.Storage;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Service.Replicas;

/// <summary>Runs all buckets of one process. It loads them on demand, ticks the loaded ones, and connects them to storage, links and callers.</summary>
/// <remarks>
/// <para>The silo is independent of the engine: all its dependencies come through <see cref="SiloEnvironment"/>. Safe for concurrent use.</para>
/// <para>The work is done by <see cref="SiloParts"/>. This class defines the order in which they react to a start, a tick, a change and a stop.</para>
/// </remarks>
public sealed class BucketSilo : IBucketClient, IPeerHandler, ILogCompletions, IStoreStatusSource, IAsyncDisposable
{
    private static readonly TimeSpan StopPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly TaskCompletionSource<StoreException> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IPeerLinks _links;
    private readonly ILogger _logger;
    private readonly SiloParts _parts;
    private readonly Ticker _ticker;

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

        (Options, Gate, _links, _logger) = (options, environment.Gate, environment.Links, environment.Logger);
        var failures = new FailureReporter(_logger, member => MemberForgot?.Invoke(member), damage => DamageFound?.Invoke(damage));
        _parts = new SiloParts(environment, options, failures, () => environment.ListReplicasAsync(this));
        _ticker = new Ticker(_parts.Scheduler, Tick, Supervisor.RecordOf("bucket-ticks"));

        // Groups hibernate without an unreachable member, and a joining member cannot wake them itself.
        _parts.Cluster.JoinerReturned += WakeForMembers;
    }

    /// <summary>
    /// Raised when a replica lacks entries that it had acknowledged, which means that the data of its datacenter (this one or another) was restored to an
    /// earlier time. Raised on any thread; handlers must not block or throw.
    /// </summary>
    public event Action<ReplicaId>? MemberForgot;

    /// <summary>Raised when a replica or a transfer finds that stored bytes are damaged. Raised on any thread; handlers must not block or throw.</summary>
    internal event Action<CorruptionException>? DamageFound;

    /// <inheritdoc/>
    public DatacenterId Local => Topology.Local;

    /// <inheritdoc/>
    public MonotonicTime Now => _parts.Clock.Now;

    /// <inheritdoc/>
    public WallTime Wall => _parts.Clock.Wall;

    /// <inheritdoc/>
    public StoreId StoreId => _parts.Storage.StoreId;

    /// <summary>The bucket options.</summary>
    public SiloOptions Options { get; }

    /// <summary>The topology epoch that the buckets of this process use.</summary>
    public Epoch Epoch => Messenger.Epoch;

    /// <summary>Whether this datacenter may lead: its clock agrees with the others' and it is not being stopped.</summary>
    public bool MayLead => _parts.Cluster.MayLead;

    /// <summary>Completes with the reason when storage has failed permanently. All buckets of this process then stop until it is restarted.</summary>
    public Task<StoreException> Failed => _failed.Task;

    /// <summary>The numbers of loaded and awake local replicas.</summary>
    public BucketActivity Activity => new(_parts.Loaded.All.Count, _parts.Loaded.All.Count(static each => each.Value.IsAwake));

    /// <summary>The progress of bucket moves; null if the topology has never changed or the first check has not finished.</summary>
    public MoveProgress? Moves => _parts.Rebalancer.Progress;

    /// <summary>
    /// Describes the resource that this process lacks for writes; null if there is none. It still serves requests, and other datacenters take the writes if
    /// they can.
    /// </summary>
    public string? Shortage => _parts.Storage.Current?.Shortage;

    /// <inheritdoc/>
    public string? NotReadyReason => Readiness.NotReadyReason;

    /// <inheritdoc/>
    public Readiness Readiness => ReadinessDecider.Decide(GatherFacts());

    ushort IBucketClient.FeatureFloor => Topology.Members.FeatureFloor;

    // The first tick after the grace ends a call. The second tick allows for a late timer.
    TimeSpan? IBucketClient.MaxCallOverrun => PendingCalls.ReplyGrace + (2 * Options.Raft.TickInterval);

    bool IBucketClient.IsClockOff => _parts.Cluster.ClockSkew is not null;

    TimeSpan IBucketClient.RoundTrip => _parts.Cluster.RoundTrip;

    TimeSpan IBucketClient.Distance => _parts.Cluster.Distances.Longest;

    IChangeSource IBucketClient.Changes => _parts.Watches;

    WaitLedger IBucketClient.Waits => _parts.Watches.Waits;

    MemoryPlan IBucketClient.Memory => _parts.TableBudget.Plan;

    ISiloScans? IBucketClient.Scans => _parts.Scans;

    DatacenterId IBucketClient.Home => Topology.Home;

    internal SiloCalls SiloCalls => _parts.SiloCalls;

    internal SiloTopology Topology => _parts.Topology;

    internal PlacementMap Placement => Topology.Placement;

    internal ClusterView ClusterView => _parts.Cluster.View;

    internal TimeProvider Time => _parts.Clock.Time;

    internal CancellationToken Stopping => _parts.Work.Stopping;

    internal IActivationGate Gate { get; }

    internal PeerMessenger Messenger => _parts.Messenger;

    internal Supervisor Supervisor => _parts.Work.Supervisor;

    internal SnapshotSender SnapshotSender => _parts.SnapshotSender;

    internal SiloMetrics Metrics => _parts.Metrics;

    internal ContentFeed Contents => _parts.Contents;

    internal CutTable Cuts => _parts.Cuts;

    internal MemoryReading Memory => _parts.Memory.Reading;

    internal TableStatistics? TableStatistics => _parts.Storage.Current?.Tables?.Statistics;

    internal long TurnCount => _parts.Scheduler.TurnCount;

    internal long UnflushedBytes => _parts.TableBudget.UsedBytes;

    internal IReplicaStorage Storage => _parts.Storage.Opened;

    internal StoreException? StorageFailure => _parts.Storage.Failure;

    /// <inheritdoc cref="PositionResponder.IsWithdrawing"/>
    internal bool IsWithdrawing { get => _parts.PositionResponder.IsWithdrawing; set => _parts.PositionResponder.IsWithdrawing = value; }

    /// <summary>Whether every stored replica is in the memory of this process, so that none has to be read from storage before it votes.</summary>
    internal bool HasAllInMemory => _parts.Storage.IsOpen && _parts.Storage.ListBuckets().All(IsActive);

    /// <summary>Starts to serve.</summary>
    /// <param name="storage">Opened with this silo as its <see cref="ILogCompletions"/>; it must outlive the silo.</param>
    public void Start(IReplicaStorage storage)
    {
        _parts.Storage.Attach(storage);
        _parts.Cluster.Refresh();
        foreach (var summary in storage.ListBuckets())
        {
            if (Topology.IsDeleted(summary.Bucket))
            {
                _parts.Eraser.Remove(summary.Bucket, host: null);
                continue;
            }

            _parts.Storage.AddFoundAtStart(summary);
            _parts.DueTimes.Set(summary.Bucket, StoredTimes.ToWallTime(summary.DueTime));
        }

        if (Topology.WasAnyReplaced())
        {
            // The previous process may have stopped before all groups had added the new incarnation.
            OnMembersChanged();
        }

        _parts.Quorums.Tick();
        _parts.Tables.Tick();
        _parts.Scans?.Start();
        _ticker.Start(_parts.Clock.Time, Options.Raft.TickInterval);
    }

    /// <inheritdoc/>
    public ValueTask<CallResult> CallAsync(
        DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _parts.Caller.CallAsync(datacenter, bucket, request, context, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<CallResult> RelayAsync(
        DatacenterId relay, DatacenterId datacenter, BucketId bucket, BucketRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentOutOfRangeException.ThrowIfEqual(relay, Local);
        return _parts.Caller.RelayAsync(relay, datacenter, bucket, request, context, cancellationToken);
    }

    /// <inheritdoc/>
    public void UseCarrier(IErrandCarrier carrier) => _parts.Outbox.UseCarrier(carrier);

    /// <inheritdoc/>
    public bool IsReachable(DatacenterId datacenter) => _parts.Peers.IsReachable(datacenter);

    /// <inheritdoc/>
    public bool HasRoom(DatacenterId datacenter) => _parts.Cluster.HasRoom(datacenter);

    bool IBucketClient.IsFitToLead(SiloId silo) => ClusterView.IsFitToLead(silo);

    bool IBucketClient.Lags(SiloId silo) => ClusterView.ConditionOf(silo).Lags();

    /// <summary>The status of a bucket's local replica; null if it has not been loaded since the start.</summary>
    public ReplicaStatus? StatusOf(BucketId bucket) => _parts.Hosts.StatusOf(bucket);

    /// <summary>Why the local replica of a bucket has stopped; null while it works.</summary>
    public Exception? FailureOf(BucketId bucket) => _parts.Hosts.Find(bucket)?.Failure;

    /// <summary>Whether the local replica of a bucket is in memory.</summary>
    public bool IsActive(BucketId bucket) => _parts.Loaded.Contains(bucket);

    /// <summary>Whether the local replica of a bucket is awake. A hibernating replica may still be in memory.</summary>
    public bool IsAwake(BucketId bucket) => _parts.Loaded.IsAwake(bucket);

    /// <inheritdoc/>
    public ImmutableArray<LinkStatus> Links() => [.. _links.Status()];

    /// <inheritdoc/>
    public ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync() => new(_parts.Statuses.Find);

    /// <summary>
    /// Lists this process's view of the datacenter's replicas in bucket order, for the other silos that share its storage. A replica in another process is
    /// listed as it was last seen here.
    /// </summary>
    public IEnumerable<SeenReplica> ListReplicas() => _parts.Statuses.List();

    /// <summary>
    /// Whether every local replica votes in its group, and its predecessor no longer does. A joining datacenter has then joined, and the store can lose another
    /// one. Buckets that are moving away count as long as their groups depend on this datacenter. Poll until it returns true.
    /// </summary>
    public bool VotesEverywhere() => CountSettled().IsComplete;

    /// <summary>Counts the buckets with a local replica, and those that meet the condition of <see cref="VotesEverywhere"/>.</summary>
    public JoinProgress CountSettled() => _parts.Settled.Count();

    /// <summary>Collects the readiness facts of this process's buckets without waking any.</summary>
    public ReadinessFacts GatherFacts() => _parts.Readiness.GatherFacts();

    /// <summary>Queries the topology epoch of every reachable datacenter.</summary>
    /// <returns>The epochs, including the local one. Datacenters that did not respond are omitted.</returns>
    public async ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> AskEpochsAsync() => (await _parts.PeerPositions.QueryAsync())
        .Where(static answer => answer.Value.Report is not null).Select(static answer => (answer.Key, answer.Value.Report!.Epoch))
        .Append((Local, Epoch)).ToDictionary();

    /// <summary>Wakes a bucket of this process that has due work. It campaigns if it has no leader.</summary>
    public void Wake(BucketId bucket) => _parts.Hosts.GetOrAdd(bucket)?.Post(new HostInput.Due());

    /// <summary>Unloads a bucket in any state, for an engine that moves the bucket's actor elsewhere. Requests in flight end with an unknown outcome.</summary>
    /// <param name="bucket">The bucket; one that is not in memory stays as it is.</param>
    /// <returns>Completes when its log is closed, or immediately if the silo was not started.</returns>
    public Task CloseAsync(BucketId bucket) => _parts.Hosts.CloseAsync(bucket);

    /// <summary>
    /// Reloads the due times of the buckets from storage, because another process that shares it may have written them and stopped. Loaded buckets keep their
    /// due times.
    /// </summary>
    /// <exception cref="StoreException">The storage cannot be reached.</exception>
    public async Task RefreshDueTimesAsync()
    {
        if (_parts.Storage.Current is { } storage)
        {
            await storage.RefreshAsync(_parts.Work.Stopping);
            foreach (var summary in storage.ListBuckets().Where(summary => !_parts.Loaded.Contains(summary.Bucket)))
            {
                _parts.DueTimes.Set(summary.Bucket, StoredTimes.ToWallTime(summary.DueTime));
            }
        }
    }

    /// <summary>Starts to delete what shared storage still holds of deleted keyspaces. Only one of the silos that share it should call this.</summary>
    /// <param name="epoch">The topology that all those silos follow. Nothing is deleted if this silo follows another one.</param>
    /// <exception cref="StoreException">The storage cannot be reached.</exception>
    public Task EraseDeletedKeyspacesAsync(Epoch epoch) => _parts.Eraser.SweepSharedAsync(epoch);

    /// <summary>Adopts a new topology. The links must already know its datacenters.</summary>
    /// <param name="next">The topology; one of an epoch that is not higher is ignored (invariant "epochs only rise").</param>
    public void ChangeTopology(PlacementMap next)
    {
        ArgumentNullException.ThrowIfNull(next);
        var before = Topology.Adopt(next, () =>
        {
            // Close the deleted buckets before other datacenters can see the new epoch.
            _parts.Eraser.OnTopologyChanged(next);
            Messenger.Epoch = next.Topology.Epoch;
            _parts.CatchUp.Reset(next);
        });
        if (before is null)
        {
            return;
        }

        // The next tick refreshes the cluster view, so that every awake group checks its membership.
        _parts.CatchUp.RequestComparison();
        _parts.Learners.RequestCheck();
        if (next.Topology.Keyspaces.Any(keyspace => keyspace.Id.Value > before.Topology.LastKeyspace.Value && Topology.HasUnsettledFounder(keyspace)))
        {
            // The buckets were woken for that datacenter's new incarnation before these existed.
            WakeForMembers();
        }

        var names = string.Join(", ", next.Topology.Datacenters.Select(static datacenter => datacenter.Name));
        _logger.LogTopologyChanged(next.Topology.Epoch, names);
    }

    /// <summary>Reports that a datacenter has a new incarnation. Hibernating buckets are woken, a few at a time, so that their groups add it.</summary>
    public void OnMembersChanged()
    {
        _parts.Cluster.Refresh();
        WakeForMembers();
    }

    /// <inheritdoc/>
    public void OnPayload(DatacenterId from, LinkClass linkClass, ReadOnlySpan<byte> payload) => _parts.Dispatcher.OnPayload(from, payload);

    /// <inheritdoc/>
    public void OnLinkChanged(DatacenterId peer, LinkState state)
    {
        _parts.Learners.RequestCheck();
        if (state != LinkState.Up)
        {
            _parts.Cluster.Refresh();
            _parts.Dispatcher.OnLinkLost(peer);
            _parts.Loaded.PostToAll(new HostInput.PeerLost(peer));
            return;
        }

        // Either side may have gone on without the other.
        _parts.CatchUp.RequestComparison();

        // Check the clock before this peer can elect a local replica, because a wrong timestamp in the log cannot be undone.
        var couldLead = MayLead;
        _parts.Cluster.CheckClock();
        if (MayLead != couldLead)
        {
            _parts.Cluster.Refresh();
        }
    }

    /// <inheritdoc/>
    public void OnCompleted(in AppendCompletion completion)
    {
        if (_parts.Hosts.Find(completion.Bucket) is { } host)
        {
            host.Mailbox.PostInBatch(HostInput.Completed.Of(completion));
        }
        else
        {
            _parts.Eraser.OnCompleted(completion);
        }
    }

    /// <inheritdoc/>
    public void OnCapacity() => _parts.Loaded.PostToAll(new HostInput.Capacity());

    /// <inheritdoc/>
    public void OnFenced(BucketId bucket, WriterEpoch writer) => _parts.Hosts.Find(bucket)?.Post(new HostInput.Fenced(writer));

    /// <inheritdoc/>
    public void OnFailed(StoreException reason)
    {
        if (reason.Code != ErrorCode.Closed)
        {
            _logger.LogStorageFailed(reason);
            _failed.TrySetResult(reason);
        }

        foreach (var host in _parts.Hosts.All)
        {
            host.Post(new HostInput.Failed(reason));
        }
    }

    /// <inheritdoc/>
    public ValueTask<StopAdvice> AdviseStopAsync() => _parts.StopAdvisor.AdviseAsync();

    /// <inheritdoc/>
    /// <remarks>Has no effect in a datacenter of several silos, which keeps running without this one.</remarks>
    public void PrepareToStop() => _parts.PositionResponder.IsLeaving = !Gate.IsShared;

    /// <summary>Stops taking requests, hands leadership over to datacenters that can be reached, and waits for what is in flight.</summary>
    /// <param name="patience">How long to wait. Requests that are still in flight then end with an unknown outcome.</param>
    /// <returns>Whether everything finished.</returns>
    public async Task<bool> StopAsync(TimeSpan patience)
    {
        PrepareToStop();
        _parts.Work.BeginStop();
        _parts.Cluster.Resign();
        _parts.Watches.Stop();
        _parts.Cluster.Refresh();
        _parts.Loaded.PostToAll(new HostInput.Resign());

        // Raft thesis, section 3.10: a transfer that has not happened within an election timeout will not happen.
        var (deadline, transferDeadline) = (Now + patience, Now + (Options.Raft.TickInterval * Options.Raft.ElectionTimeoutTicks));
        while (Now < deadline && (!_parts.Calls.IsEmpty || (Now < transferDeadline && _parts.Loaded.All.Values.Any(CanHandOver))))
        {
            await Task.Delay(StopPollInterval, _parts.Clock.Time);
        }

        return _parts.Calls.IsEmpty;

        bool CanHandOver(BucketHost host) =>
            host is { IsAwake: true, LastStatus: { Role: RaftRole.Leader } status } && _parts.Cluster.FindSuccessor(host.Bucket, status.Config) is not null;
    }

    /// <summary>Ends the silo. Its storage may be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        _parts.Work.BeginStop();
        await _ticker.DisposeAsync();
        _parts.Watches.Stop();
        _parts.Work.Cancel();

        // Ticks no longer expire transfers and queries, and background work waits for them.
        _parts.SnapshotSender.CancelAll();
        _parts.SnapshotReceiver.CancelAll();
        _parts.PeerPositions.CancelAll();
        await _parts.TableThreads.StopAsync();
        await _parts.Work.StopAsync();
        Metrics.Dispose();
        _parts.Watches.Dispose();
        _parts.Calls.AbandonAll();
    }

    bool IBucketClient.IsDistant(SiloId silo) => _parts.Cluster.Distances.IsDistant(silo);

    IReadOnlyList<SiloId> IBucketClient.NearSilos => _parts.Cluster.Distances.Near;

    void IBucketClient.CountLoad(KeyspaceId keyspace) => _parts.Loads.Count(keyspace);

    void IPeerHandler.OnBatchEnd() => _parts.Dispatcher.OnBatchEnd();

    void ILogCompletions.OnBatchEnd() => _parts.Scheduler.Wake();

    void ILogCompletions.OnWritten(TimeSpan waited, TimeSpan took) => Metrics.RecordLogWrite(waited, took);

    IBucketAdministration IBucketClient.AdministrationOf(BucketId bucket)
    {
        var map = Placement;
        if (Gate.Actors is { } actors && map.Contains(bucket) && !map.IsHeldBy(bucket, Local)
            && map.Topology.FindSilo(map.SiloOf(bucket, Topology.Home)) is { } sibling && map.IsHeldBy(bucket, sibling.Id))
        {
            // Other requests use the link while the actors of a sibling are in doubt. These have no other way.
            return actors.AdministrationOf(sibling, bucket);
        }

        // The constructor checks that the bucket has a replica here. Other buckets must not get an actor.
        var local = new ReplicaAdministration(this, bucket);
        return Gate.Actors?.AdministrationOf(sibling: null, bucket) ?? local;
    }

    internal ValueTask<byte[]?> ExecuteAsync(BucketId bucket, byte[] envelope, CancellationToken unloaded) =>
        _parts.Requests.ExecuteForActorAsync(bucket, envelope, unloaded);

    internal Task<IReadOnlyDictionary<DatacenterId, PositionAnswer>> QueryPositionsAsync(MonotonicTime notBefore) => _parts.PeerPositions.QueryAsync(notBefore);

    internal Task<CopyView> SurveyCopiesAsync() => _parts.StopAdvisor.SurveyAsync();

    internal Task<StopAdvice> AdviseLossAsync(SiloId silo) => _parts.StopAdvisor.AdviseAsync(silo);

    internal SiloLoad MeasureLoad() => _parts.Load.Measure() with { ReceivedBytes = _parts.SnapshotReceiver.ReceivedBytes };

    /// <summary>Returns the last known size of a replica that has passed a number of splits; otherwise 0.</summary>
    internal long RecordBytesOf(BucketId bucket, int splits) => StatusOf(bucket) is { } status && status.Splits == splits ? status.RecordBytes : 0;

    /// <inheritdoc cref="ReplicaLoad.IsBusy"/>
    internal bool IsBusy(BucketId bucket) => _parts.Load.IsBusy(bucket);

    internal (ProgressGauge Splits, ProgressGauge Moves) Growth => (_parts.SplitProgress, _parts.MoveProgress);

    internal bool HasSettled(PlacementMap keyspace) => _parts.Rebalancer.HasSettled(keyspace);

    internal void Announce(CutMessage message) => _parts.CutAnnouncer.Announce(message);

    internal List<(DatacenterId From, Task<PositionReport?> Report)> AnnounceAndQuery(CutMessage message) => _parts.CutAnnouncer.AnnounceAndQuery(message);

    internal IEnumerable<BucketId> ListStoredBuckets() => _parts.Storage.ListBuckets();

    internal IRandomSource ForkRandom() => _parts.Random.Next();

    internal void ReportFailedActorCall(Exception reason) => _parts.Actors.ReportFailure(reason.Message);

    internal BucketHost? HostOf(BucketId bucket) => _parts.Hosts.GetOrAdd(bucket);

    internal void WakeLater(BucketId bucket) => _parts.DueTimes.RetrySoon(bucket);

    internal BucketView? ViewOf(BucketId bucket) => _parts.Hosts.Find(bucket)?.TakeView();

    internal MonotonicTime? ParkedSince(BucketId bucket) => _parts.Hosts.Find(bucket)?.ParkedSince;

    internal MonotonicTime? LeaseEndOf(BucketId bucket) => _parts.Hosts.Find(bucket)?.LeaseEnd();

    private void Tick()
    {
        Cuts.Tick(Now);
        if (_parts.Memory.State >= MemoryState.Critical)
        {
            // A backup goes on while the memory is full, but must not end the process.
            Cuts.DiscardOutdated();
        }

        _parts.Loads.Tick(Now);
        _parts.Cluster.Tick(Now);
        _parts.Quorums.Tick();
        _parts.LockedKeys.Tick();
        if (!_parts.Work.IsStopping && _parts.Storage.Failure is null)
        {
            _parts.CatchUp.Tick(ReadinessDecider.IsCutOff(_parts.Quorums.Reach));
            _parts.Rebalancer.Tick();
            _parts.Splits.Tick();
            _parts.Learners.Tick();
            _parts.Cluster.Distances.Tick(Now);
            _parts.EarlyElections.Tick();
            _parts.Tables.Tick();
        }

        if (Gate.Actors is not null)
        {
            _parts.Actors.Tick();
        }

        _parts.Loaded.Tick(ClusterView);
        _parts.Waker.Tick();
        _parts.Calls.Tick();
        _parts.HistoryTimer.Tick();
        _parts.PeerPositions.Tick();
        _parts.SnapshotSender.Tick(_parts.Peers);
        _parts.SnapshotReceiver.Tick(Now);
        _parts.Space.Tick();
        _parts.Load.Tick();
    }

    private void WakeForMembers()
    {
        // Otherwise Start wakes them.
        if (_parts.Storage.IsOpen)
        {
            _parts.MoveWaker.OnMembersChanged([.. _parts.Storage.ListBuckets()]);
        }
    }
}
