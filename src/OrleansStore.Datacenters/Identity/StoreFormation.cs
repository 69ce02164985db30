using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Placement;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// Runs cluster bootstrap (formation) for a data folder and tracks the members of its store. It makes each step durable before announcing it to the peers.
/// </summary>
/// <remarks>
/// <para>The order of durability is as follows. The incarnation is durable before any hello carries it, and so is each step. The record of a held store is
/// durable before <c>store.json</c> and the log are set up. The completion of that set-up is durable before anything is served.</para>
/// <para><see cref="IHelloExchange"/> is called on the links' scheduler, which also writes the files. Properties are safe to read from any thread.</para>
/// </remarks>
public sealed partial class StoreFormation : IHelloExchange, IMemberDirectory
{
    private readonly IFormationStorage _home;
    private readonly IRandomSource _random;
    private readonly ILogger _logger;
    private Dictionary<DatacenterId, string> _peers;
    private readonly Dictionary<DatacenterId, PeerIdentity> _peerIdentities = [];
    private readonly TaskCompletionSource<PeerIdentity> _formed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile FormationRecord _record;
    private volatile PeerIdentity _own;
    private volatile KnownIncarnations _incarnations;
    private volatile string _waitsFor = "the links have not started";
    private volatile Exception? _failure;
    private TaskCompletionSource? _joinCompleted;
    private bool _isStepping;
    private bool _mustStepAgain;

    private StoreFormation(IFormationStorage home, FormationRecord record, IRandomSource random, ILogger logger, TimeProvider time, ProgramRelease program)
    {
        (_time, _program, _supported) = (time, program, program.Supported);
        _home = home;
        _record = record;
        _random = random;
        _logger = logger;
        _own = Identify(record);
        _incarnations = KnownIncarnations.Of(record);
        _peers = PeersOf(record);
    }

    /// <inheritdoc/>
    public event EventHandler? OwnChanged;

    /// <inheritdoc/>
    public event EventHandler? MembersChanged;

    /// <summary>Raised when <see cref="HasFailed"/> becomes true.</summary>
    internal event Action<Exception>? Failed;

    /// <inheritdoc/>
    public PeerIdentity Own => _own;

    /// <summary>The topology of the store; before it is formed, the one that the settings propose.</summary>
    public Topology Topology => _record.Topology;

    /// <summary>
    /// Completes when the folder holds a store and is set up for it. Faults if its files cannot be written, in which case the process must not continue.
    /// </summary>
    public Task<PeerIdentity> Formed => _formed.Task;

    /// <summary>A description of what the bootstrap is waiting for. Empty once there is a store.</summary>
    public string WaitsFor => _waitsFor;

    /// <summary>Whether a step could not be made durable. No further steps run after that.</summary>
    public bool HasFailed => _failure is not null;

    /// <inheritdoc/>
    public ImmutableArray<MemberIncarnation> Members => _incarnations.Members;

    /// <inheritdoc/>
    public ImmutableArray<Founder> Founders => _own.HoldsStore ? _own.Founders : [];

    /// <summary>Reads the folder's state, assigns an incarnation to an empty folder, and completes a set-up that a crash interrupted.</summary>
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

    /// <summary>Opens any home, which is a locked folder or a claimed database.</summary>
    internal static async ValueTask<StoreFormation> OpenAsync(
        IFormationStorage home, Topology configured, DatacenterId datacenter, IRandomSource random, ILogger logger, TimeProvider time, ProgramRelease program)
    {
        ArgumentNullException.ThrowIfNull(configured);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(logger);
        if (configured.Find(datacenter) is null)
        {
            throw new ArgumentException($"The topology has no datacenter {datacenter}.", nameof(datacenter));
        }

        var stored = await home.ReadAsync();
        DataDirectoryChecks.RequireConsistent(home, stored, home.Identity, configured, datacenter, program);
        var isFixed = stored is not null && stored.Phase != FormationPhase.Empty;
        var record = isFixed ? stored! : new FormationRecord
        {
            Datacenter = datacenter,
            Incarnation = stored?.Incarnation ?? DrawIncarnation(random),
            Phase = FormationPhase.Empty,
            Topology = configured,

            // A home that is about to rejoin its store keeps that store's topology, unless the settings specify a different one.
            Known = stored?.Topology.Hash == configured.Hash ? stored.Known : [],
        };
        if (!isFixed)
        {
            await home.WriteAsync(record);
        }

        var formation = new StoreFormation(home, record, random, logger, time, program);
        await formation.SetUpAsync();
        formation.CompleteIfFormed();
        return formation;
    }

    /// <inheritdoc/>
    public string? Judge(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (_incarnations.FindRetired(peer) is { } current)
        {
            return $"incarnation differs: {peer.Name} connected as incarnation {peer.Incarnation}, which was replaced by {current}; " +
                $"empty its folder or database, and it will rejoin";
        }

        if (peer.FeatureLevel < PeerIdentity.HistoryLevel && _history?.MarkerOf(peer.Datacenter, peer.Incarnation) == HistoryMark.Unreachable)
        {
            // Later releases receive this in the history report and handle it themselves.
            return $"incarnation {peer.Incarnation} of {peer.Name} lacks entries that it had acknowledged; empty its folder or database, and it will rejoin";
        }

        if (JudgeRelease(peer) is { } tooOld)
        {
            return tooOld;
        }

        // A second process that was started by mistake with another folder must not retire a live member. A dead member's link soon times out.
        return _peerIdentities.TryGetValue(peer.Datacenter, out var present) && present.HoldsStore && present.Incarnation != peer.Incarnation
            ? $"incarnation differs: {peer.Name} connected as incarnation {peer.Incarnation}, but {present.Incarnation} is already connected"
            : IdentityComparison.FirstDifference(_own, peer) is { } difference ? difference + FindSettings(peer) : null;
    }

    /// <summary>
    /// Describes the settings with which an empty folder could join a peer's store. Returns an empty string if that is unnecessary or no settings would work.
    /// </summary>
    private string FindSettings(PeerIdentity peer)
    {
        if (_own.Phase != FormationPhase.Empty || !peer.HoldsStore || !BucketCount.TryCreate(peer.BucketCount, out _))
        {
            return string.Empty;
        }

        foreach (var primary in Topology.Datacenters.Select(datacenter => datacenter.Id).Prepend(DatacenterId.None))
        {
            var created = Topology.Create(
                new TopologyDraft { Datacenters = Topology.Datacenters, BucketCount = peer.BucketCount, PrimaryDatacenter = primary });
            if (created.Hash == peer.TopologyHash)
            {
                var name = Topology.Find(primary)?.Name;
                return $"; the store was created with --buckets {peer.BucketCount}{(name is null ? ", and without --primary" : $" --primary {name}")}: " +
                    $"start {_own.Name} with the same settings";
            }
        }

        return string.Empty;
    }

    /// <inheritdoc/>
    public void OnStarted() => Step();

    /// <inheritdoc/>
    public void OnHello(PeerIdentity peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        _peerIdentities[peer.Datacenter] = peer;
        Step();
    }

    /// <inheritdoc/>
    public void OnLost(DatacenterId peer)
    {
        _peerIdentities.Remove(peer);
        _peerHistories.Remove(peer);
        _releases.Remove(peer);
        _confirmed.Remove(peer);
        _silentPeers.Remove(peer);
        Step();
    }

    private static ulong DrawIncarnation(IRandomSource random)
    {
        ulong incarnation;
        do
        {
            incarnation = random.NextUInt64() & ReplicaId.MaxIncarnation;
        }
        while (incarnation == 0);

        return incarnation;
    }

    private StoreId DrawStoreId()
    {
        StoreId id;
        do
        {
            id = new StoreId(new UInt128(_random.NextUInt64(), _random.NextUInt64()));
        }
        while (id == StoreId.None);

        return id;
    }
}
