using System.Collections.Immutable;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Adds, drains and removes datacenters while the store runs, and reports the progress. Both engines use it.</summary>
internal sealed class DatacenterChanges(BucketSilo silo, IDatacenterUplink uplink, DatacenterAddresses addresses, TimeProvider time)
{
    // Allows for a few round trips between datacenters, each with a disk write, and for more if a proposer is cut off.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    // Cached, because computing the placement takes about 100 ms for a store with many buckets.
    private volatile PlacementMap? _last;

    /// <summary>Returns the topology and the progress of the bucket moves.</summary>
    public async ValueTask<TopologyStatus> ReadAsync() => ToStatus(MapOf(uplink.Topology), await uplink.ListEpochsAsync());

    /// <summary>Changes the topology, unless the change is already in effect.</summary>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.BadRequest"/> or <see cref="ErrorCode.Unsafe"/>: the change was refused, and nothing changed.
    /// <see cref="ErrorCode.OutcomeUnknown"/>: too few datacenters answered in time.
    /// </exception>
    public async ValueTask<TopologyStatus> ChangeAsync(DatacenterChange change, CancellationToken cancellationToken)
    {
        var (before, epochs) = (MapOf(uplink.Topology), await uplink.ListEpochsAsync());
        if (change.Kind == DatacenterChangeKind.Add && !uplink.CanGrow)
        {
            throw new StoreException(ErrorCode.BadRequest, "This engine does not support adding a datacenter in this release.");
        }

        addresses.Check(before.Topology, change);
        if (change is { Kind: DatacenterChangeKind.Add, Weight: 0 } && before.Topology.Datacenters.All(datacenter => datacenter.Name != change.Name))
        {
            // The silo that holds the links may run a release that has no default for the weight.
            change = change with { Weight = 1 };
        }

        if (change.IsDryRun)
        {
            return Describe(MapOf(Grant(before.Topology)), epochs);
        }

        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var next = await uplink.ChangeTopologyAsync(Grant, change, either.Token);
            return Describe(MapOf(next), await uplink.ListEpochsAsync());
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new StoreException(
                ErrorCode.OutcomeUnknown,
                "Too few datacenters agreed in time. The change may still take effect. Check the topology, and try again if it has not.",
                isTransient: true);
        }

        Topology Grant(Topology topology)
        {
            addresses.Check(topology, change);
            var next = new TopologyPlan(topology, MapOf).Apply(change);
            if (change.Kind == DatacenterChangeKind.Remove && !ReferenceEquals(next, topology))
            {
                RequireEmpty(MapOf(topology), change.Name, epochs);
            }

            return next;
        }

        TopologyStatus Describe(PlacementMap next, IReadOnlyDictionary<DatacenterId, Epoch> held) => ToStatus(next, held) with
        {
            Copies = PlacementMovement.Between(before, next).Replicas,
            Join = change is { Kind: DatacenterChangeKind.Add, IsDryRun: false } ? TopologyText.Write(next.Topology) : null,
        };
    }

    private PlacementMap MapOf(Topology topology)
    {
        var map = _last;
        return ReferenceEquals(map?.Topology, topology) ? map : _last = PlacementMap.Create(topology);
    }

    /// <summary>Refuses to remove a datacenter that a bucket may still need.</summary>
    private void RequireEmpty(PlacementMap map, string name, IReadOnlyDictionary<DatacenterId, Epoch> epochs)
    {
        if (name == map.Topology.HomeNameOf(uplink.Local.Id))
        {
            // Clients recognize this refusal by the words "cannot remove itself", and repeat the request at another address.
            throw new StoreException(ErrorCode.Unsafe, $"{name} cannot remove itself. Send the request to another datacenter.");
        }

        var topology = map.Topology;

        // A leader that does not know about the drain could add the datacenter to its group again after this check. Other draining datacenters are exempt,
        // because they lead nothing once all buckets have moved. This allows several lost datacenters to be removed.
        var behind = topology.LivingSilos()
            .Where(each => !topology.Find(each.Datacenter)!.IsDraining && epochs.GetValueOrDefault(each.Id) != topology.Epoch)
            .Select(static datacenter => datacenter.Name)
            .ToArray();
        if (behind.Length > 0)
        {
            throw new StoreException(
                ErrorCode.Unsafe, $"Before {name} can be removed, {string.Join(", ", behind)} must be reachable and know that it is being drained.");
        }

        if (silo.Moves is not { IsComplete: true } moves || moves.Epoch != topology.Epoch)
        {
            throw new StoreException(
                ErrorCode.Unsafe,
                $"{(silo.Moves is { } under ? under.Total - under.Settled : map.AllBuckets.Length)} of {map.AllBuckets.Length} buckets have not moved yet. " +
                $"{name} can be removed when all have moved.");
        }
    }

    private TopologyStatus ToStatus(PlacementMap map, IReadOnlyDictionary<DatacenterId, Epoch> epochs)
    {
        var (topology, held) = (map.Topology, new Dictionary<DatacenterId, int>());
        foreach (var bucket in map.AllBuckets)
        {
            foreach (var datacenter in (ReadOnlySpan<DatacenterId>)[.. map.DatacentersOf(bucket), .. map.LayoutOf(bucket).Asynchronous])
            {
                held[datacenter] = held.GetValueOrDefault(datacenter) + 1;
            }
        }

        var settled = !map.HasChanged ? map.AllBuckets.Length : silo.Moves is { } moves && moves.Epoch == topology.Epoch ? moves.Settled : 0;
        ImmutableArray<TopologyDatacenter> datacenters =
        [
            .. topology.Datacenters.Select(each => new TopologyDatacenter(
                each.Id, each.Name, each.Weight, each.IsDraining, held.GetValueOrDefault(each.Id),
                topology.SilosIn(each.Id).Min(member => epochs.TryGetValue(member.Id, out var epoch) ? epoch : (Epoch?)null))
            {
                Region = each.Region,
                Address = addresses.Describe(each),
            }),
        ];
        return new TopologyStatus(topology.Epoch, datacenters, settled, map.AllBuckets.Length)
        {
            Remaining = silo.Moves is { } pace && pace.Epoch == topology.Epoch ? pace.Remaining : null
        };
    }
}
