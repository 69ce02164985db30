using System.Collections.Immutable;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Datacenters.Access;

/// <summary>Follows and changes the access mode in the topology, and tracks which silos have stored it. Safe for concurrent use.</summary>
internal sealed class StoredAccessMode(BucketSilo silo, IDatacenterUplink uplink, FollowedTopology followed, TimeProvider time)
{
    private readonly TopologyAgreement _agreement = new(silo, uplink, followed, time);
    private readonly Lock _lock = new();

    // The highest epoch that each silo has reported to this process.
    private readonly Dictionary<SiloId, Epoch> _epochs = [];
    private AccessMode _mode = uplink.Topology.AccessMode;

    // The first epoch at which this process saw the current mode. None if the mode has been off since the start, so that no datacenter is pending.
    private Epoch _since = uplink.Topology.AccessMode == AccessMode.Off ? Epoch.None : uplink.Topology.Epoch;

    public AccessMode Current => uplink.Topology.AccessMode;

    /// <summary>Checks the topology for a new mode.</summary>
    /// <param name="onChanged">Receives the new mode. Calls do not overlap, and are in the order of the epochs.</param>
    public void Follow(Action<AccessMode> onChanged)
    {
        lock (_lock)
        {
            if (uplink.Topology is var topology && topology.AccessMode != _mode)
            {
                (_mode, _since) = (topology.AccessMode, topology.Epoch);
                onChanged(_mode);
            }
        }
    }

    /// <summary>Lists the silos that are not known to have stored the current mode.</summary>
    public async ValueTask<ImmutableArray<StoreSilo>> ListPendingAsync()
    {
        var answers = await silo.AskEpochsAsync();
        lock (_lock)
        {
            foreach (var (peer, epoch) in answers)
            {
                _epochs[peer] = epoch;
            }

            var others = uplink.Topology.LivingSilos().Where(each => each.Id != uplink.Local.Id);
            return [.. others.Where(each => _epochs.GetValueOrDefault(each.Id) < _since)];
        }
    }

    /// <summary>Sets the mode, and waits briefly until the reachable silos obey it.</summary>
    /// <exception cref="StoreException">Too few datacenters responded in time.</exception>
    public Task SetAsync(AccessMode mode, CancellationToken cancellationToken) => _agreement.InTimeAsync(async token =>
    {
        var next = await _agreement.ChangeAsync(topology => topology.WithAccessMode(mode), token);
        await _agreement.AwaitReachableAsync(next.Epoch, token);
        return next;
    }, cancellationToken);

    /// <summary>Makes the mode at least as strict as the given one.</summary>
    /// <exception cref="StoreException">This datacenter cannot propose yet, or too few datacenters responded in time.</exception>
    public Task RaiseAsync(AccessMode mode, CancellationToken cancellationToken) => _agreement.InTimeAsync(
        token => _agreement.ChangeAsync(topology => topology.AccessMode < mode ? topology.WithAccessMode(mode) : topology, token), cancellationToken);
}
