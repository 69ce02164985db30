using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Creates, changes and deletes keyspaces while the store runs. Both engines use it.</summary>
/// <remarks>
/// <para>A change is complete when the buckets of a majority of the datacenters have adopted it. A datacenter queries a majority before it reports that a
/// keyspace does not exist, and the two majorities intersect.</para>
/// <para>A deletion takes two epochs. The first closes the keyspace: a datacenter that adopts this epoch refuses requests for its buckets. Once the remaining
/// datacenters hold no majority of voters, no bucket can commit or renew its leader lease. After the lease expires, no bucket serves reads. So no caller sees a
/// write that is then lost, and a later keyspace of the same name cannot be confused with this one. The second epoch removes the keyspace.</para>
/// </remarks>
internal sealed class KeyspaceChanges(BucketSilo silo, IDatacenterUplink uplink, FollowedTopology followed, TimeProvider time)
{
    private static readonly TimeSpan TopologyTimeout = TimeSpan.FromSeconds(2);

    private readonly TopologyAgreement _agreement = new(silo, uplink, followed, time);

    /// <summary>As <see cref="Service.Requests.PutKeyspaceRequest"/>.</summary>
    public Task<KeyspaceStatus> PutAsync(KeyspaceWish spec, CancellationToken cancellationToken) => _agreement.InTimeAsync(async token =>
    {
        var isNew = false;
        Topology? proposed = null;
        spec = spec.Primary == KeyspaceWish.Here && !uplink.Topology.Datacenters.Any(static each => each.Name == KeyspaceWish.Here)
            ? spec with { Primary = uplink.Local.Name }
            : spec;
        var next = await _agreement.ChangeAsync(Grant, token);
        if (proposed is null)
        {
            // Only a proposal reveals that this silo has missed a topology, in which the spec may change something.
            await _agreement.CatchUpAsync(token);
            next = await _agreement.ChangeAsync(Grant, token);
        }

        await AwaitAdoptionAsync(next, token);
        return KeyspaceStatus.Of(next, next.FindKeyspace(spec.Name)) with { IsNew = isNew };

        Topology Grant(Topology topology)
        {
            // This runs again on the topology that was chosen. If that has the proposed change, the condition of the spec must not refuse it.
            if (proposed is not null && IsSameChange(proposed, topology, spec.Name))
            {
                return topology;
            }

            var granted = ReplicaMemory.Require(topology, KeyspacePlan.Put(topology, spec, FounderChoice.For(topology, silo)), silo);

            isNew |= granted.LastKeyspace != topology.LastKeyspace;
            proposed = ReferenceEquals(granted, topology) ? null : granted;
            return granted;
        }
    }, cancellationToken);

    /// <summary>As <see cref="Service.Requests.DeleteKeyspaceRequest"/>.</summary>
    public Task DeleteAsync(string name, bool destroysLockedFiles, CancellationToken cancellationToken) => _agreement.InTimeAsync(async token =>
    {
        var closed = await SilenceAsync(
            topology => KeyspacePlan.Close(topology.RequireDeletable(name, destroysLockedFiles), name), topology => KeyspacePlan.Find(topology, name), token);
        var removed = await _agreement.ChangeAsync(topology => KeyspacePlan.Remove(topology, KeyspacePlan.Find(closed, name)), token);
        await AwaitAdoptionAsync(removed, token);
        return removed;
    }, cancellationToken);

    /// <summary>Changes the topology, and waits until the datacenters that have not adopted it can no longer serve a keyspace by themselves.</summary>
    public async Task<Topology> SilenceAsync(Func<Topology, Topology> change, Func<Topology, Keyspace> findKeyspace, CancellationToken cancellationToken)
    {
        // A silo that has been emptied cannot help a bucket to a majority, so there is no need to wait for it.
        var emptied = uplink.Topology.Silos.All(static each => each.IsServing) ? [] : (await silo.SurveyCopiesAsync()).ListEmptied();
        var closed = await _agreement.ChangeAsync(change, cancellationToken);
        var keyspace = findKeyspace(closed);
        var others = await _agreement.UntilAsync(
            closed.Epoch, holders => closed.DatacentersBeyond(holders.Concat(emptied)).Count() <= FewestReplicas(closed, keyspace) / 2, cancellationToken);
        if (others > 0)
        {
            // One of the other datacenters may be a leader, and can serve reads without a quorum round until its lease expires.
            await Task.Delay(silo.Options.Raft.LeaseDuration, time, cancellationToken);
        }

        return closed;
    }

    /// <summary>As <see cref="IStoreStatusSource.FindLatestEpochAsync"/>.</summary>
    public async ValueTask<Epoch> FindLatestEpochAsync()
    {
        var epochs = await silo.AskEpochsAsync();
        var latest = epochs.Values.DefaultIfEmpty().Max();

        // The votes are counted by a topology that is as recent as any answer.
        return await uplink.Changed.TryWaitUntilAsync(() => uplink.Topology.Epoch >= latest, TopologyTimeout, CancellationToken.None)
            && uplink.Topology.IsKeyspaceMajority([.. epochs.Keys])
            ? latest
            : throw new StoreException(ErrorCode.Unavailable, "Too few datacenters answered, so the list of keyspaces may be incomplete. Try again.",
                isTransient: true);
    }

    /// <summary>Waits until the caller's next request will see a chosen topology. The buckets and the routers adopt it in the background.</summary>
    private async Task AwaitAdoptionAsync(Topology chosen, CancellationToken cancellationToken)
    {
        await _agreement.UntilAsync(chosen.Epoch, chosen.IsKeyspaceMajority, cancellationToken);
        await _agreement.AwaitReachableAsync(chosen.Epoch, cancellationToken);
    }

    private static bool IsSameChange(Topology proposed, Topology chosen, string name) => name == Keyspace.DefaultName
        ? (chosen.KeyspaceSet.Default, chosen.SplitPlanOf(KeyspaceId.Default)) == (proposed.KeyspaceSet.Default, proposed.SplitPlanOf(KeyspaceId.Default))
        : proposed.FindKeyspace(name) is { } wanted && chosen.FindKeyspace(name) is { State: KeyspaceState.Active } actual
        && (actual.Id, actual.Changed, actual.BucketCount, actual.Primary, actual.Layout, actual.Rules, chosen.SplitPlanOf(actual.Id))
        == (wanted.Id, wanted.Changed, wanted.BucketCount, wanted.Primary, wanted.Layout, wanted.Rules, proposed.SplitPlanOf(wanted.Id));

    /// <summary>The smallest number of voters that a group can have, including groups that still follow an earlier topology.</summary>
    private static int FewestReplicas(Topology topology, Keyspace keyspace) =>
        Math.Min(
            topology.PastGoals.Add(topology.Goal).Min(static goal => goal.ReplicasPerBucket),
            keyspace.FewestVoters > 0 ? keyspace.FewestVoters : int.MaxValue);
}
