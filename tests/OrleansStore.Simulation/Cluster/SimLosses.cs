using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Decides when data may be lost. Three voters survive one loss, so a second one needs either a repair or the store's approval.</summary>
internal sealed class SimLosses(SimCluster cluster)
{
    private readonly List<SimDatacenter> _unrepaired = [];
    private bool _isApprovalPending;

    /// <summary>The machines that have lost data since the store last had all its copies.</summary>
    public IReadOnlyList<SimDatacenter> Unrepaired => _unrepaired;

    /// <summary>Whether a machine may lose its data without warning, also while buckets move or split.</summary>
    public bool AllowsAccident => cluster.Faults.SurvivesLosses && _unrepaired.Count == 0 && IsIdle
        && cluster.Datacenters.All(each => !each.WasEmptied || (each.IsUp && VotesInLateKeyspaces(each)));

    /// <summary>Whether the operator is not in the middle of giving up a silo.</summary>
    public bool IsIdle => !_isApprovalPending && !HasLostSilo;

    private bool HasLostSilo => cluster.Placement.Topology.Silos.Any(static silo => silo.State == SiloState.Lost);

    public void Note(SimDatacenter datacenter) => _unrepaired.Add(datacenter);

    /// <summary>Reserves the right to ask the store for a loss, which <see cref="EndApproval"/> returns. No accident happens meanwhile.</summary>
    /// <remarks>The store cannot know of damage that it has not read yet. That includes the blocks of files, of which the workload damages one copy.</remarks>
    public bool TryBeginApproval()
    {
        var isAllowed = !_isApprovalPending && !cluster.Datacenters.Any(static each => each.HasHiddenDamage)
            && (!cluster.Faults.Uses(SimFeatures.Files) || AllowsAccident);
        _isApprovalPending |= isAllowed;
        return isAllowed;
    }

    public void EndApproval() => _isApprovalPending = false;

    /// <summary>Forgets the losses once they are repaired. Called periodically.</summary>
    public void Review()
    {
        // A silo that rejoins is ready only with its blocks, but nothing says when those of a destroyed silo are back.
        var lacksBlocks = cluster.Faults.Uses(SimFeatures.Files) && _unrepaired.Exists(static each => each.IsDestroyed);
        if (_unrepaired.Count > 0 && !lacksBlocks && !HasLostSilo && cluster.HasSettled && cluster.Datacenters.All(IsWhole))
        {
            _unrepaired.Clear();
        }
    }

    private static bool IsWhole(SimDatacenter datacenter) =>
        datacenter is { IsReady: true, IsJoining: false, MayBeDamaged: false, TableDamage: null }
        && !datacenter.Machine.Datacenter!.Store.Readiness.Reasons
            .Any(static each => each.Code is ReadinessCodes.RecordsDamaged or ReadinessCodes.ReplicasFailed);

    // Readiness does not cover a keyspace that appears later and has the lost folder among its first members. An ok-to-stop check reports that case, but
    // an accident makes no such check.
    private bool VotesInLateKeyspaces(SimDatacenter datacenter) =>
        cluster.Placement.Topology.Keyspaces.All(keyspace => keyspace.FounderOf(datacenter.Id) == datacenter.Replica) || datacenter.Silo!.VotesEverywhere();
}
