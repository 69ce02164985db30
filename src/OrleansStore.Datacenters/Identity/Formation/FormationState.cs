using Microsoft.Extensions.Logging;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>The durable formation record, and the identity and members that are published from it.</summary>
/// <remarks>A step first saves the record and then publishes it, so peers never learn of a state that a crash could undo.</remarks>
internal sealed class FormationState(IFormationStorage storage, FormationRecord stored, ProgramRelease program, LocalHistory history, ILogger logger)
{
    private readonly TaskCompletionSource<PeerIdentity> _formed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Written on the links' scheduler, and read from any thread.
    private volatile FormationRecord _record = stored;
    private volatile PeerIdentity _own = Identify(stored, program);
    private volatile KnownIncarnations _incarnations = KnownIncarnations.Of(stored);
    private volatile string _waitsFor = "the links have not started";

    /// <summary>Raised after anything that the links report to peers has changed.</summary>
    public event Action? OwnChanged;

    public event Action? MembersChanged;

    public event Action? TopologyChanged;

    public FormationRecord Record => _record;

    public Topology Topology => _record.Topology;

    public bool IsFirstTopology => Topology.Epoch == Epoch.None.Next;

    public PeerIdentity Own => _own;

    public KnownIncarnations Incarnations => _incarnations;

    /// <summary>The other datacenters of the topology, with their names.</summary>
    public IReadOnlyDictionary<DatacenterId, string> PeerNames { get; private set; } = PeerNamesOf(stored);

    /// <summary>Whether the store was formed or joined since this object was created.</summary>
    public bool IsNew { get; set; }

    /// <inheritdoc cref="StoreFormation.Formed"/>
    public Task<PeerIdentity> Formed => _formed.Task;

    /// <inheritdoc cref="StoreFormation.WaitsFor"/>
    public string WaitsFor
    {
        get => _waitsFor;
        set => _waitsFor = value;
    }

    public async ValueTask SaveAsync(FormationRecord record)
    {
        await storage.WriteAsync(record);
        _record = record;
    }

    public void NotifyPeers() => OwnChanged?.Invoke();

    /// <summary>Publishes the phase, the store and the members of the saved record.</summary>
    public void PublishIdentity()
    {
        var own = Identify(_record, program);
        Invariant.Check(own.Incarnation == _own.Incarnation, $"the incarnation moved from {_own.Incarnation} to {own.Incarnation}");
        _own = own;
        _incarnations = KnownIncarnations.Of(_record);
        NotifyPeers();
        if (own.HoldsStore)
        {
            MembersChanged?.Invoke();
            CompleteIfFormed();
        }
    }

    public void PublishMembers(KnownIncarnations incarnations)
    {
        _incarnations = incarnations;
        MembersChanged?.Invoke();
    }

    public void PublishTopology()
    {
        PeerNames = PeerNamesOf(_record);
        _own = Identify(_record, program);
        var names = Topology.Datacenters.Select(static datacenter => datacenter.IsDraining ? $"{datacenter.Name} (draining)" : datacenter.Name);
        logger.LogTopology(_own.Name, Topology.Epoch, string.Join(", ", names));
        TopologyChanged?.Invoke();
    }

    /// <summary>Reports that a step has failed, so that only a restart can continue.</summary>
    public void PublishFailure(Exception reason)
    {
        NotifyPeers();
        _waitsFor = $"a restart: {reason.Message}";
        _formed.TrySetException(reason);
    }

    public void CompleteIfFormed()
    {
        if (_own.HoldsStore && !history.IsSilent)
        {
            _waitsFor = string.Empty;
            _formed.TrySetResult(_own);
        }
    }

    private static PeerIdentity Identify(FormationRecord record, ProgramRelease program) => record.ToIdentity() with { FeatureLevel = program.LinkLevel };

    private static Dictionary<DatacenterId, string> PeerNamesOf(FormationRecord record) =>
        record.Topology.LivingSilos().Where(datacenter => datacenter.Id != record.Datacenter)
            .ToDictionary(datacenter => datacenter.Id, datacenter => datacenter.Name);
}
