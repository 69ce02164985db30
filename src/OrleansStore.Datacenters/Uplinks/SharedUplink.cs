using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.DataDirectories;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>
/// The uplink in one of several silos that share a database. At any time, one silo holds the links and forms the store. The others read the result from the
/// database and send their messages through that silo.
/// </summary>
/// <remarks>
/// <para>A database row determines which silo holds the links, and any silo may take the row while it is free. The row is tied to the silo's ownership lease
/// (its claim), so it becomes free when the silo stops or the lease expires.</para>
/// <para>A silo that cannot reach the database keeps the links. It may have lost the row without knowing, so there can be two holders for a while. That is
/// harmless: peers keep the newest session, each bucket checks its own lease before it sends, and the formation record is replaced only under the lease. The
/// older holder steps down when it learns of the newer one or reaches the database again.</para>
/// </remarks>
internal sealed partial class SharedUplink : IDatacenterUplink
{
    private static readonly TimeSpan HoldInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DueInterval = TimeSpan.FromSeconds(30);

    private readonly PostgresDataDirectory _home;
    private readonly Func<DatacenterMap, Task<IPeerTransport>> _listen;
    private readonly LinkOptions _options;
    private readonly ISiloCluster _cluster;
    private readonly SiloSwitch _switch;
    private readonly DatacenterEnvironment _environment;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<PeerIdentity> _formed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile FormationRecord? _record;
    private volatile KnownIncarnations? _incarnations;
    private volatile OwnUplink? _sole;
    private volatile Topology _topology;
    private LinkHolding? _holding;
    private BucketSilo? _buckets;
    private Task _running = Task.CompletedTask;
    private bool _isAway;

    /// <summary>Creates an uplink that does nothing before <see cref="Start"/>.</summary>
    public SharedUplink(
        PostgresDataDirectory home, Topology topology, StoreSilo local, Func<DatacenterMap, Task<IPeerTransport>> listen, ISiloCluster cluster,
        LinkOptions options, DatacenterEnvironment environment)
    {
        (_home, _listen, _cluster, _options) = (home, listen, cluster, options);
        (_environment, _time, _logger) = (environment, environment.Time, environment.Logger);
        (_topology, Local, Changed) = (topology, local, new Signal(_time));
        _switch = new SiloSwitch(cluster, local.Id, PlacementMap.Create(topology), _time, _logger)
        {
            Supported = environment.Program.Supported,
            Noticed = Note
        };
    }

    public event EventHandler? MembersChanged;

    public event EventHandler? TopologyChanged;

    public Signal Changed { get; }

    public StoreSilo Local { get; }

    public Topology Topology => _topology;

    public StoreId StoreId => _record?.StoreId ?? StoreId.None;

    public ImmutableArray<MemberIncarnation> Members => _incarnations?.Members ?? [];

    public ImmutableArray<Founder> Founders => _record?.Founders ?? [];

    public ushort FeatureFloor => _record?.MinimumLevels.Store ?? FeatureLevels.Oldest;

    public Task<PeerIdentity> Formed => _formed.Task;

    public string WaitsFor =>
        _formed.Task.IsCompletedSuccessfully ? string.Empty : _sole?.WaitsFor is { Length: > 0 } reason
            ? reason : "another silo of this datacenter is forming it";

    public IPeerLinks Links => _switch;

    public PeerLinks? HeldLinks => _sole?.PeerLinks;

    public Func<BlockConnection, bool>? TryAcceptBlocks { get; set; }

    /// <summary>This silo.</summary>
    public SiloName Silo => _cluster.Self;

    public SiloSwitch Switch => _switch;

    public Task Completion => _completion.Task;

    public bool IsRemoved => _sole?.IsRemoved == true || _record?.IsRemoved == true;

    public bool CanGrow => true;

    public bool IsJoining => _sole?.IsJoining ?? _record?.Phase == FormationPhase.Joining;

    public JoinProgress Progress { get; private set; } = new(0, 0);

    public void Start(BucketSilo buckets)
    {
        _buckets = buckets;
        _switch.Start(buckets);
        _running = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default).Unwrap();
    }

    // Only the silo that holds the links knows the epochs of the other datacenters. It is also the only silo that acts on them.
    public ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> ListEpochsAsync() => _sole is { } sole ? sole.ListEpochsAsync() : new(
        Topology.Silos
            .Where(datacenter => datacenter.Id == Local.Id || _switch.StateOf(datacenter.Id) == LinkState.Up)
            .ToDictionary(static datacenter => datacenter.Id, _ => Topology.Epoch));

    public async Task<Topology> ChangeTopologyAsync(Func<Topology, Topology> apply, DatacenterChange? change, CancellationToken cancellationToken)
    {
        if (_sole is { } sole)
        {
            return await sole.ChangeTopologyAsync(apply, change, cancellationToken);
        }

        if (_switch.Holder is not { } holder || holder == _cluster.Self)
        {
            throw new StoreException(ErrorCode.Unavailable, "No silo of this datacenter currently holds the links to the other datacenters. Try again.",
                isTransient: true);
        }

        if (change is null)
        {
            return await ProposeAsync(holder, apply, cancellationToken);
        }

        var next = Topology.Decode((await _cluster.ChangeDatacenterAsync(holder, change).AsTask().WaitAsync(cancellationToken)).Span);
        Follow(next);
        return next;
    }

    public Task<bool> TryCompleteJoinAsync(BucketSilo own, Func<Task<bool>> areBlocksRestored) => TryAsync(async () =>
    {
        Progress = (await SharedReplicas.ReadAsync(own, _cluster)).Progress;

        // The silo that holds the links writes the record.
        if (_sole is not { IsJoining: true } sole || Progress is not { IsComplete: true, Total: > 0 } || !await areBlocksRestored())
        {
            return false;
        }

        await sole.CompleteJoinAsync();
        return true;
    });

    public async ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync(BucketSilo own) => (await SharedReplicas.ReadAsync(own, _cluster)).Find;

    public async ValueTask<IEnumerable<SeenReplica>> ListReplicasAsync(BucketSilo own) => (await SharedReplicas.ReadAsync(own, _cluster)).All;

    public ImmutableArray<ReplicaId> Acceptors => _record?.Acceptors ?? [];

    public string? PendingUpgrade => _record is { } record ? VersionReport.DescribePending(record, _environment.Program, _time.GetUtcNow()) : null;

    public async ValueTask<StoreVersion> GetVersionAsync()
    {
        if (_sole is { } sole)
        {
            return await sole.GetVersionAsync();
        }

        // Unlike the holder of the links, this silo does not know the releases of the peers. It knows only their feature levels.
        var record = _record ?? throw new StoreException(ErrorCode.Unavailable, "The store is not formed.");
        return VersionReport.Create(
            record,
            _environment.Program,
            _switch.Supported,
            peer => _switch.Status().FirstOrDefault(link => link.Peer == peer) is { State: LinkState.Up } up
                ? PeerRelease.Of(up.FeatureLevel, record.MinimumLevels)
                : null,
            _time.GetUtcNow());
    }

    public void FinalizeUpgrade()
    {
        if (_sole is { } sole)
        {
            sole.FinalizeUpgrade();
        }
        else
        {
            _switch.AskForRise();
        }
    }

    public void CheckUpgrade() => _sole?.CheckUpgrade();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _sendingNotice;
        await ReleaseAsync();
        await _switch.DisposeAsync();
        _formed.TrySetCanceled();
        _completion.TrySetResult();
        _stop.Dispose();
    }

    /// <summary>
    /// Whether buckets have moved or were founded with an earlier incarnation of the storage. In that case, only a silo that has loaded a bucket knows that
    /// this datacenter votes in it.
    /// </summary>
    private bool HasInheritedBuckets =>
        _topology.HasChanged || _topology.Keyspaces.Any(keyspace => keyspace.FounderOf(Local.Id).Incarnation != _record?.Incarnation);

    private async Task RunAsync()
    {
        var (nextRead, nextDue) = (_time.GetTimestamp(), _time.GetTimestamp());
        var members = _cluster.Members;
        var sweep = new KeyspaceSweep(_buckets!, _time);
        try
        {
            while (!_stop.IsCancellationRequested)
            {
                var isNew = await TryAsync(KeepHoldingAsync);
                SendNotice();
                if (isNew || _time.GetTimestamp() >= nextRead)
                {
                    nextRead = In(ReadInterval);
                    await TryAsync(ReadAsync);
                }

                // The holder of the links wakes the buckets that slept in a departed silo. Other buckets are woken by their own silo.
                var isMissing = members.Except(_cluster.Members).Any();
                if (_sole is not null && (isNew || isMissing || _time.GetTimestamp() >= nextDue))
                {
                    nextDue = In(DueInterval);
                    await TryAsync(RefreshAsync);
                    if (IsJoining || ((isNew || isMissing) && HasInheritedBuckets))
                    {
                        // Waking the buckets rebuilds the knowledge about them that was lost with the departed silo.
                        _buckets!.OnMembersChanged();
                    }
                }

                if (_sole is not null && _formed.Task.IsCompletedSuccessfully)
                {
                    await TryAsync(sweep.RunIfDueAsync);
                }

                // The minimum version of the data is raised only when every silo supports it.
                _sole?.ReportSupport(_switch.FindCommonSupport());
                if (_switch.TakeAskedForRise())
                {
                    _sole?.FinalizeUpgrade();
                }

                members = _cluster.Members;
                await Task.Delay(HoldInterval, _time, _stop.Token);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed of.
        }
        catch (Exception reason)
        {
            // The top of a driver task. The record is damaged or belongs to another datacenter.
            _formed.TrySetException(reason);
            _completion.TrySetException(reason);
        }
    }

    private long In(TimeSpan interval) => _time.GetTimestamp() + (long)(interval.TotalSeconds * _time.TimestampFrequency);

    /// <summary>Runs one step. If the database is unreachable or the ownership lease was lost, it returns false and the next round retries.</summary>
    private async Task<bool> TryAsync(Func<Task<bool>> step)
    {
        try
        {
            return await step();
        }
        catch (Exception reason) when (reason is IOException or StoreException { IsTransient: true }
            or StoreException { Code: ErrorCode.WriterFenced or ErrorCode.Closed })
        {
            if (!_isAway && !_stop.IsCancellationRequested)
            {
                LogAway(Local.Name, reason.Message);
            }

            _isAway = true;
            return false;
        }
    }

    /// <returns>Whether this silo has just acquired the links.</returns>
    private async Task<bool> KeepHoldingAsync()
    {
        if (_sole is { } sole)
        {
            if (sole.Completion.Exception?.GetBaseException() is StoreException { Code: ErrorCode.DataOutdated or ErrorCode.IdentityMismatch } over)
            {
                // The data that this silo has open are outdated as well, or do not belong to this datacenter.
                throw over;
            }

            if (!_holding!.IsOver && !_switch.IsSuperseded && !sole.Completion.IsFaulted && !sole.HasFailed)
            {
                return false;
            }

            LogReleased(_cluster.Self);
            await ReleaseAsync();
        }

        if (await _home.TryHoldLinksAsync(_stop.Token) is not { } holding)
        {
            return false;
        }

        // The previous holder may have changed the topology since this silo last read it.
        FollowStored(await _home.Formation.ReadAsync());
        var opened = await OwnUplink.OpenAsync(_home.Formation, Topology, Local, _listen, _options, _environment);
        opened.TopologyChanged += (_, _) => Follow(opened.Topology);
        (opened.TryAcceptBlocks, opened.Changed) = (TryAcceptBlocks, Changed);
        opened.ReportSupport(_switch.FindCommonSupport());
        (_sole, _holding) = (opened, holding);
        _switch.Hold(opened.PeerLinks, holding.Number);
        opened.Start(_switch, _buckets!);
        return true;
    }

    private async Task ReleaseAsync()
    {
        if (_sole is { } sole)
        {
            _sole = null;
            _switch.Release();
            await sole.DisposeAsync();
        }
    }

    /// <summary>Loads the state that the holder of the links has written.</summary>
    private async Task<bool> ReadAsync()
    {
        var hasHolder = _switch.Holder is not null;

        // If this silo holds the links, it may finish the bootstrap during the read. An unfinished record must not be compared with that newer identity.
        var identity = _home.Formation.Identity;
        var record = await _home.Formation.ReadAsync();
        identity ??= record is { IsSetUp: true } ? _home.Formation.Identity : null;
        _isAway = false;
        if (_record is { } last && last.Incarnation != record?.Incarnation)
        {
            throw new StoreException(
                ErrorCode.DataOutdated,
                $"The database of {Local.Name} was emptied because it had been restored from an older copy. This silo must restart.");
        }

        FollowStored(record);
        DataDirectoryChecks.RequireConsistent(_home.Formation, record, identity, Topology, Local.Id, _environment.Program);
        if (record is not { IsSetUp: true })
        {
            return false;
        }

        if (record.MinimumLevels.Store < FeatureLevels.Oldest)
        {
            // Silos that share a database exchange no hello. A holder of this release raises the level before its first report, which ends older silos.
            return hasHolder
                ? throw new StoreException(
                    ErrorCode.IdentityMismatch,
                    $"Another silo of {Local.Name} runs an older release at feature level {record.MinimumLevels.Store}, but this silo needs level " +
                    $"{FeatureLevels.Oldest}. If all silos run release {ProgramRelease.Oldest.Name}, run `ostore upgrade finalize`. " +
                    $"Otherwise {_environment.Program.UpgradeProcedure}.")
                : false;
        }

        if (await _home.Formation.ReadHistoryAsync() is { IsOutdated: true })
        {
            // No silo may open these data until they are deleted, and silos that have them open end.
            return _formed.Task.IsCompleted
                ? throw new StoreException(
                    ErrorCode.DataOutdated, $"The database of {Local.Name} was restored from an older copy. This silo must restart.")
                : false;
        }

        if (!_formed.Task.IsCompleted && await IsSuspectAsync())
        {
            return false;
        }

        // The member book includes the phase of this datacenter, because its buckets compare their state once it has joined.
        var isChanged = _record is not { } before || before.Phase != record.Phase || !before.Known.AsSpan().SequenceEqual(record.Known.AsSpan());
        _record = record;
        if (isChanged)
        {
            _incarnations = KnownIncarnations.Of(record);
            MembersChanged?.Invoke(this, EventArgs.Empty);
        }

        _formed.TrySetResult(record.ToIdentity());
        Changed.Set();
        return isChanged;
    }

    /// <summary>Whether the silo that holds the links has yet to decide if the database may be used. No silo opens it until then.</summary>
    private async Task<bool> IsSuspectAsync() =>
        _sole is { } sole ? !sole.Formed.IsCompletedSuccessfully : await _home.Formation.FindSuspicionAsync() is not null;

    /// <summary>Follows a record, unless it only has the proposal of earlier settings.</summary>
    private void FollowStored(FormationRecord? record)
    {
        if (record is not null && (record.IsTopologyOfStore || record.Topology.Epoch > _topology.Epoch))
        {
            Follow(record.Topology);
        }
    }

    /// <summary>Adopts a topology that the holder of the links has written, unless it is already known here.</summary>
    private void Follow(Topology next)
    {
        lock (_stop)
        {
            if (!next.Supersedes(_topology))
            {
                return;
            }

            _topology = next;
            _switch.ChangeTopology(PlacementMap.Create(next));
        }

        TopologyChanged?.Invoke(this, EventArgs.Empty);
        Changed.Set();
    }

    private async Task<bool> RefreshAsync()
    {
        await _buckets!.RefreshDueTimesAsync();
        return true;
    }

    [LoggerMessage(6301, LogLevel.Warning, "{Datacenter} cannot read its database and continues with what it read last: {Reason}")]
    private partial void LogAway(string datacenter, string reason);

    [LoggerMessage(6302, LogLevel.Information, "Silo {Silo} no longer holds the links of its datacenter")]
    private partial void LogReleased(SiloName silo);
}
