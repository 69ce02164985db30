using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Registers;
using OrleansStore.Datacenters.Identity.Formation;
using OrleansStore.Placement;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// Runs cluster bootstrap (formation) for a data folder and tracks the members of its store. It makes each step durable before announcing it to the peers.
/// </summary>
/// <remarks>
/// <para>The order of durability is as follows. The incarnation is durable before any hello carries it, and so is each step. The record of a held store is
/// durable before <c>store.json</c> and the log are set up. The completion of that setup is durable before anything is served.</para>
/// <para>Call the methods on the links' scheduler, which also writes the files. Properties are safe to read from any thread.</para>
/// </remarks>
public sealed class StoreFormation : IHelloExchange, IMemberDirectory, IRosterExchange
{
    // Each input is recorded in one of these parts. The step runner then acts on it.
    private readonly FormationState _state;
    private readonly PeerReports _peers;
    private readonly PeerAdmission _admission;
    private readonly DataDirectorySetup _setup;
    private readonly RestoreDetector _restores;
    private readonly FeatureLevelUpgrader _upgrader;
    private readonly TopologyRegister _register;
    private readonly PlaintextGuard _plaintext;
    private readonly Bootstrapper _bootstrapper;
    private readonly StepRunner _steps;

    private StoreFormation(
        IFormationStorage storage, FormationRecord record, IRandomSource random, ILogger logger, TimeProvider time, ProgramRelease program,
        PlaintextRule plaintext)
    {
        var history = new LocalHistory();
        _state = new FormationState(storage, record, program, history, logger);
        _peers = new PeerReports(history);
        _admission = new PeerAdmission(_state, history, _peers, program);
        _setup = new DataDirectorySetup(storage, _state, history, random, logger);
        AcceptorSelector = new AcceptorSelector(_state, _peers);
        _register = new TopologyRegister(_state, history, AcceptorSelector, random);
        var outdated = new OutdatedDataHandler(storage, _state, history, _peers, _register, random, logger);
        _restores = new RestoreDetector(storage, _state, history, _peers, outdated, random, logger);
        _upgrader = new FeatureLevelUpgrader(_state, history, _peers, program, time, logger) { IsEncrypted = plaintext == PlaintextRule.Encrypted };
        _plaintext = new PlaintextGuard(_state, _peers, plaintext);
        _bootstrapper = new Bootstrapper(_state, _peers, _plaintext, _register, _setup, program, random, time, logger);
        _steps = new StepRunner(_state, _peers, _plaintext, _bootstrapper, _restores, outdated, _upgrader, _register, logger);

        _state.OwnChanged += () => OwnChanged?.Invoke(this, EventArgs.Empty);
        _state.MembersChanged += () => MembersChanged?.Invoke(this, EventArgs.Empty);
        _state.TopologyChanged += () => TopologyChanged?.Invoke(this, EventArgs.Empty);
    }

    /// <inheritdoc/>
    public event EventHandler? OwnChanged;

    /// <inheritdoc/>
    public event EventHandler? MembersChanged;

    /// <summary>Raised, on the links' scheduler, after <see cref="Topology"/> has changed; the change is durable.</summary>
    public event EventHandler? TopologyChanged;

    /// <summary>Raised when <see cref="HasFailed"/> becomes true.</summary>
    internal event Action<Exception>? Failed
    {
        add => _steps.Failed += value;
        remove => _steps.Failed -= value;
    }

    /// <inheritdoc/>
    public PeerIdentity Own => _state.Own;

    /// <summary>The topology of the store; before it is formed, the one that the settings propose.</summary>
    public Topology Topology => _state.Topology;

    /// <summary>
    /// Completes when the folder holds a store and is set up for it. Faults if its files cannot be written, in which case the process must not continue.
    /// </summary>
    public Task<PeerIdentity> Formed => _state.Formed;

    /// <summary>A description of what the bootstrap is waiting for. Empty once there is a store.</summary>
    public string WaitsFor => _state.WaitsFor;

    /// <summary>Whether a step could not be made durable. No further steps run after that.</summary>
    public bool HasFailed => _steps.Failure is not null;

    /// <inheritdoc/>
    public ImmutableArray<MemberIncarnation> Members => _state.Incarnations.Members;

    /// <inheritdoc/>
    public ImmutableArray<Founder> Founders => Own.HoldsStore ? Own.Founders : [];

    /// <inheritdoc/>
    /// <remarks>An empty folder has recorded no level yet.</remarks>
    public ushort FeatureFloor => Math.Max(_state.Record.MinimumLevels.Store, FeatureLevels.Oldest);

    /// <inheritdoc/>
    public PeerRelease? Release => _upgrader.Release;

    /// <inheritdoc/>
    public RegisterState? Register => _register.StateForPeers;

    Roster IRosterExchange.Roster => Roster.Of(Own.HoldsStore ? Own.StoreId : StoreId.None, Topology, Own.Datacenter);

    bool IRosterExchange.IsRemoved => IsRemoved;

    /// <summary>Whether this datacenter knows that it was removed from the store.</summary>
    internal bool IsRemoved => _register.IsRemoved;

    /// <summary>The silos that choose the next topology; empty if this one is among them, or no change has been attempted.</summary>
    /// <remarks>A silo whose accepting folder was replaced is left out. It forwards too, which could form a loop.</remarks>
    internal IEnumerable<SiloId> OtherAcceptors =>
        Acceptors is var acceptors && !acceptors.Contains(ReplicaId.Create(Own.Datacenter.Value, Own.Incarnation))
            ? Members.Where(member => acceptors.Contains(member.Replica)).Select(static member => member.Datacenter)
            : [];

    /// <summary>As <see cref="Uplinks.IDatacenterUplink.Acceptors"/>.</summary>
    internal ImmutableArray<ReplicaId> Acceptors => _state.Record.Acceptors;

    internal AcceptorSelector AcceptorSelector { get; }

    /// <summary>As <see cref="Uplinks.IDatacenterUplink.PendingUpgrade"/>.</summary>
    internal string? PendingUpgrade => _upgrader.DescribePending();

    /// <summary>Reads the folder's state, assigns an incarnation to an empty folder, and completes a setup that a crash interrupted.</summary>
    /// <param name="files">The file system that <paramref name="folder"/> was opened with.</param>
    /// <param name="folder">The locked data folder; owned by the caller.</param>
    /// <param name="configured">The topology from the settings. It takes effect only when the store is created.</param>
    /// <param name="datacenter">This datacenter's number in <paramref name="configured"/>.</param>
    /// <param name="random">Generates incarnations and store ids. They must never repeat, so production uses a cryptographic source.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="time">The wall clock.</param>
    /// <exception cref="ArgumentException">The topology has no such datacenter.</exception>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.IdentityMismatch"/> if the folder belongs to another datacenter or the store was created with different settings. The message lists
    /// both values of each difference. <see cref="ErrorCode.UnsupportedFormat"/> if the data need a newer release.
    /// </exception>
    /// <exception cref="CorruptionException">A file is damaged, or a file that belongs with the others is missing.</exception>
    /// <exception cref="IOException">The operating system failed.</exception>
    public static async ValueTask<StoreFormation> OpenAsync(
        IFileSystem files, DataFolder folder, Topology configured, DatacenterId datacenter, IRandomSource random, ILogger logger, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(folder);
        return await OpenAsync(new FolderFormationStorage(files, folder), configured, datacenter, random, logger, time, ProgramRelease.Current);
    }

    /// <summary>Opens a folder with the system's wall clock.</summary>
    public static ValueTask<StoreFormation> OpenAsync(
        IFileSystem files, DataFolder folder, Topology configured, DatacenterId datacenter, IRandomSource random, ILogger logger) =>
        OpenAsync(files, folder, configured, datacenter, random, logger, TimeProvider.System);

    /// <summary>Opens any data directory, which is a locked folder or a claimed database.</summary>
    internal static async ValueTask<StoreFormation> OpenAsync(
        IFormationStorage storage,
        Topology configured,
        DatacenterId datacenter,
        IRandomSource random,
        ILogger logger,
        TimeProvider time,
        ProgramRelease program,
        PlaintextRule plaintext = default)
    {
        ArgumentNullException.ThrowIfNull(configured);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(logger);
        if (configured.FindSilo(datacenter) is null)
        {
            throw new ArgumentException($"The topology has no datacenter {datacenter}.", nameof(datacenter));
        }

        var stored = await storage.ReadAsync();
        DataDirectoryChecks.RequireConsistent(storage, stored, storage.Identity, configured, datacenter, program);
        var isFixed = stored is not null && stored.Phase != FormationPhase.Empty;
        var record = isFixed ? stored! : new FormationRecord
        {
            Datacenter = datacenter,
            Incarnation = stored?.Incarnation ?? RandomIds.DrawIncarnation(random),
            Phase = FormationPhase.Empty,
            Topology = configured,

            // A data directory that is about to rejoin its store keeps its known incarnations, unless the settings specify a different topology.
            Known = stored?.Topology.Hash == configured.Hash ? stored.Known : [],
        };
        if (!isFixed)
        {
            await storage.WriteAsync(record);
        }

        var formation = new StoreFormation(storage, record, random, logger, time, program, plaintext);
        await formation._upgrader.RaiseOlderDataAsync();
        await formation._setup.RunAsync();
        formation._state.CompleteIfFormed();
        return formation;
    }

    /// <inheritdoc/>
    public string? Judge(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (_bootstrapper.NoteBuckets(peer))
        {
            _steps.Run();
            return $"{Own.Name} takes the bucket count of the store, {peer.BucketCount}, and will connect again";
        }

        return _admission.FindRefusal(peer);
    }

    /// <inheritdoc/>
    public string? FindObstacle(PeerIdentity peer, bool hasSpoken)
    {
        ArgumentNullException.ThrowIfNull(peer);
        return _steps.Failure?.Message ?? _plaintext.FindRefusal() ?? _admission.FindObstacle(peer, hasSpoken);
    }

    /// <inheritdoc/>
    public PeerHistory? HistoryFor(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        return _restores.ReportFor(peer);
    }

    /// <inheritdoc/>
    public void OnStarted() => _steps.Run();

    /// <inheritdoc/>
    public void OnTick(MonotonicTime now) => _steps.Tick(now);

    /// <inheritdoc/>
    public void OnHello(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _peers.Set(peer);
        _steps.Run();
    }

    /// <inheritdoc/>
    public void OnHistory(PeerIdentity peer, PeerHistory history)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _peers.Set(peer.Datacenter, history);
        _steps.Run();
    }

    /// <inheritdoc/>
    public void OnRelease(PeerIdentity peer, PeerRelease release)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _peers.Set(peer.Datacenter, release);
        _steps.Run();
    }

    /// <inheritdoc/>
    public void OnRegister(PeerIdentity peer, RegisterState register)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (peer.HoldsStore)
        {
            _register.Receive(peer, register);
            _steps.Run();
        }
    }

    /// <inheritdoc/>
    public void OnLost(DatacenterId peer)
    {
        _peers.Remove(peer);
        _steps.Run();
    }

    /// <summary>Makes a joining folder a member. Called once its replicas have caught up and have been added to all their Raft groups.</summary>
    /// <remarks>Called on the links' scheduler. Durable on completion.</remarks>
    /// <exception cref="InvalidOperationException">The folder is not joining.</exception>
    /// <exception cref="IOException">The operating system failed, now or at an earlier step.</exception>
    public Task CompleteJoinAsync() => _steps.CompleteJoinAsync();

    void IRosterExchange.OnRemoved()
    {
        _register.MarkRemoved();
        _steps.Run();
    }

    /// <summary>Changes the topology.</summary>
    /// <param name="change">The requested change, whose completion the caller observes.</param>
    internal void Change(TopologyChange change)
    {
        if (_register.TryBegin(change))
        {
            _steps.Run();
        }
    }

    /// <inheritdoc cref="TopologyRegister.Abandon"/>
    internal void GiveUp(TopologyChange change) => _register.Abandon(change);

    /// <summary>Returns the datacenters that can be reached, this one included, and the epoch of the topology that each has stored.</summary>
    internal IReadOnlyDictionary<DatacenterId, Epoch> ListEpochs() =>
        _peers.Identities.Where(static peer => peer.Value.HoldsStore).Select(static peer => (peer.Key, peer.Value.Epoch))
            .Append((Own.Datacenter, Own.Epoch)).ToDictionary();

    /// <summary>Schedules a new restore marker, because there were writes since the last one.</summary>
    internal void RequestRestoreMarker()
    {
        _restores.RequestMarker();
        _steps.Run();
    }

    /// <summary>Reports that the folder or database has lost durable writes.</summary>
    /// <param name="reason">A description of the loss.</param>
    internal void ReportForgotten(string reason)
    {
        _restores.ReportLocalLoss(reason);
        _steps.Run();
    }

    /// <summary>Reports that a replica in another datacenter has lost entries that it acknowledged to a leader here.</summary>
    internal void ReportForgetful(DatacenterId peer, ulong incarnation)
    {
        _restores.ReportPeerLoss(peer, incarnation);
        _steps.Run();
    }

    /// <summary>Describes the releases that run the store and the feature levels of its data.</summary>
    internal StoreVersion DescribeVersion() => _upgrader.DescribeVersion();

    /// <summary>Sets the feature level that all programs of this datacenter support.</summary>
    /// <param name="level">The highest common level, or 0 if a silo has not reported.</param>
    internal void ReportSupport(ushort level)
    {
        if (_upgrader.SupportedLevel != level)
        {
            _upgrader.SupportedLevel = level;
            _state.NotifyPeers();
            _steps.Run();
        }
    }

    /// <summary>Checks whether the minimum feature level is due to be raised. Called periodically.</summary>
    internal void CheckUpgrade() => _steps.Run();

    /// <summary>Raises the minimum feature level now if all datacenters are connected and support the new level. Otherwise does nothing.</summary>
    internal void FinalizeUpgrade()
    {
        _upgrader.RequestUpgrade();
        _steps.Run();
    }
}
