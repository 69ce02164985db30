using System.Collections.Immutable;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>The uplink in the process that forms the store and holds the links of its datacenter. The datacenter may have other processes.</summary>
internal sealed class OwnUplink : IDatacenterUplink
{
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(5);

    private readonly StoreFormation _formation;
    private readonly PeerLinks _links;
    private readonly TaskScheduler _scheduler;
    private ProposalForwarder? _forwarder;
    private ReplacementGuard? _guard;

    private OwnUplink(StoreFormation formation, StoreSilo local, IPeerTransport transport, LinkOptions options, DatacenterEnvironment host)
    {
        var environment = host.CreateLinkEnvironment() with { FindObjection = peer => _guard?.FindObjection(peer) };
        _formation = formation;
        _scheduler = environment.Scheduler;
        Local = local;
        var peers = formation.Topology.Silos.Where(peer => peer.Id != local.Id).Select(NameOf).ToArray();
        _links = new PeerLinks(peers, transport, formation, options, environment) { Home = Topology.HomeNameOf(local.Id) };
        Changed = new Signal(environment.Time);
        formation.OwnChanged += (_, _) => Changed.Set();
        formation.Failed += _links.Abort;
        formation.TopologyChanged += OnTopologyChanged;
    }

    public event EventHandler? TopologyChanged;

    public event EventHandler? MembersChanged
    {
        add => _formation.MembersChanged += value;
        remove => _formation.MembersChanged -= value;
    }

    public Signal Changed { get; set; }

    public StoreSilo Local { get; }

    public Topology Topology => _formation.Topology;

    public StoreId StoreId => _formation.Own.StoreId;

    public ImmutableArray<MemberIncarnation> Members => _formation.Members;

    public ImmutableArray<Founder> Founders => _formation.Founders;

    public ushort FeatureFloor => _formation.FeatureFloor;

    public Task<PeerIdentity> Formed => _formation.Formed;

    public string WaitsFor => _formation.WaitsFor;

    public bool IsJoining => _formation.Own.Phase == FormationPhase.Joining;

    public JoinProgress Progress { get; private set; } = new(0, 0);

    /// <summary>Whether the uplink can no longer persist its state. Only a new uplink can recover.</summary>
    public bool HasFailed => _formation.HasFailed;

    public Task Completion => _links.Completion;

    public bool IsRemoved => _formation.IsRemoved;

    public bool CanGrow => _links.CanLearn;

    public PeerLinks PeerLinks => _links;

    public Func<BlockConnection, bool>? TryAcceptBlocks
    {
        get => _links.TryAcceptBlocks;
        set => _links.TryAcceptBlocks = value;
    }

    IPeerLinks IDatacenterUplink.Links => _links;

    PeerLinks IDatacenterUplink.HeldLinks => _links;

    /// <summary>Reads the identity of the local storage and opens the transport.</summary>
    /// <exception cref="StoreException">
    /// The storage is unreachable, belongs to another datacenter, or holds a store that was created with other settings.
    /// </exception>
    /// <exception cref="CorruptionException">The storage is damaged.</exception>
    /// <exception cref="IOException">The storage cannot be used, or the transport cannot be opened.</exception>
    public static async Task<OwnUplink> OpenAsync(
        IFormationStorage home, Topology topology, StoreSilo local, Func<DatacenterMap, Task<IPeerTransport>> listen,
        LinkOptions options, DatacenterEnvironment environment)
    {
        var formation = await StoreFormation.OpenAsync(
            home, topology, local.Id, environment.Random, environment.Logger, environment.Time, environment.Program, environment.Plaintext);
        var transport = await listen(DatacenterMap.Of(topology, local));
        return new OwnUplink(formation, local, transport, options, environment);
    }

    public void Start(BucketSilo buckets)
    {
        _forwarder = new ProposalForwarder(
            () => Topology, () => [.. _formation.OtherAcceptors.Where(buckets.IsReachable)], TryProposeAsync, () => Changed.Set(), buckets.Time);
        Start(buckets, buckets);

        async Task<bool> TryProposeAsync(SiloId acceptor, Topology next) =>
            (await buckets.SiloCalls.CallAsync(acceptor, SiloTopic.ProposeTopology, next.Encode(), ProposalTimeout)).Failure is null;
    }

    /// <summary>Begins to connect.</summary>
    public void Start(IPeerHandler handler, BucketSilo buckets)
    {
        _guard = new ReplacementGuard(_formation, buckets);
        _formation.AcceptorSelector.IsSpare = silo => AcceptorCheck.IsSpare(buckets, silo);
        _links.Start(handler);
    }

    public async Task<bool> TryCompleteJoinAsync(BucketSilo own, Func<Task<bool>> areBlocksRestored)
    {
        Progress = own.CountSettled();
        if (!Progress.IsComplete || !await areBlocksRestored())
        {
            return false;
        }

        await CompleteJoinAsync();
        return true;
    }

    /// <summary>Records that all replicas of the datacenter have become voters.</summary>
    public Task CompleteJoinAsync() =>
        // Await on this scheduler. The formation completes its tasks asynchronously, so a continuation without an await would run on the thread pool.
        Task.Factory.StartNew(async () => await _formation.CompleteJoinAsync(), CancellationToken.None, TaskCreationOptions.None, _scheduler).Unwrap();

    public void RequestRestoreMarker() => Run(_formation.RequestRestoreMarker);

    public void CheckUpgrade() => Run(_formation.CheckUpgrade);

    public ImmutableArray<ReplicaId> Acceptors => _formation.Acceptors;

    public string? PendingUpgrade => _formation.PendingUpgrade;

    // Await on this scheduler, as in CompleteJoinAsync.
    public async ValueTask<StoreVersion> GetVersionAsync() =>
        await Task.Factory.StartNew(_formation.DescribeVersion, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler);

    public void FinalizeUpgrade() => Run(_formation.FinalizeUpgrade);

    /// <summary>As <see cref="StoreFormation.ReportSupport"/>; safe from any thread.</summary>
    public void ReportSupport(ushort level) => Run(() => _formation.ReportSupport(level));

    public void ReportForgotten(StoreException reason) => Run(() => _formation.ReportForgotten(reason.Message));

    public void ReportForgetful(ReplicaId member) => Run(() => _formation.ReportForgetful(new DatacenterId(member.Datacenter), member.Incarnation));

    public ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync(BucketSilo own) => own.FindReplicasAsync();

    public ValueTask<IEnumerable<SeenReplica>> ListReplicasAsync(BucketSilo own) => new(own.ListReplicas());

    public ValueTask DisposeAsync() => _links.DisposeAsync();

    public async ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> ListEpochsAsync() =>
        await Task.Factory.StartNew(_formation.ListEpochs, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler);

    public async Task<Topology> ChangeTopologyAsync(Func<Topology, Topology> apply, DatacenterChange? change, CancellationToken cancellationToken)
    {
        if (_forwarder is not null && await _forwarder.TryChangeAsync(apply, cancellationToken) is { } chosen)
        {
            return chosen;
        }

        var spec = new TopologyChange(apply);
        Run(() => _formation.Change(spec));

        // Not Task.WaitAsync: it would continue on the thread pool, and so out of the order that a simulation must keep.
        await using var registration = cancellationToken.UnsafeRegister(static (spec, token) => ((TopologyChange)spec!).Cancel(token), spec);
        try
        {
            return await spec.Done;
        }
        finally
        {
            Run(() =>
            {
                _formation.GiveUp(spec);

                // A change that had to wait would wake itself.
                if (spec.Done.Exception?.InnerException is not StoreException { Code: ErrorCode.Throttled })
                {
                    Changed.Set();
                }
            });
        }
    }

    private void OnTopologyChanged(object? sender, EventArgs arguments)
    {
        // Update the links first, because the buckets look up a link for every datacenter of the topology.
        _links.ChangePeers([.. Topology.Silos.Where(peer => peer.Id != Local.Id).Select(peer => (NameOf(peer), peer.Address))]);
        TopologyChanged?.Invoke(this, arguments);
        Changed.Set();
    }

    private PeerName NameOf(StoreSilo silo) => new(silo.Id, silo.Name) { Home = Topology.HomeNameOf(silo.Id) };

    private void Run(Action step) => _ = Task.Factory.StartNew(step, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler);
}
