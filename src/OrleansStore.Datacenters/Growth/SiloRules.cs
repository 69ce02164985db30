using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Computes the topology after a silo registers or an operator changes one. A change that is in effect returns the same topology. Pure.</summary>
/// <param name="map">The placement in force.</param>
/// <param name="isReachable">Whether a silo can be reached.</param>
/// <param name="replicaOf">Returns the last known incarnation of a silo.</param>
/// <param name="loss">Whether the existing copies can do without the silo in question.</param>
internal sealed class SiloRules(PlacementMap map, Func<SiloId, bool> isReachable, Func<SiloId, ReplicaId> replicaOf, StopAdvice loss)
{
    /// <summary>The words by which a new silo recognizes that it is refused for the state of other silos, and not for its settings.</summary>
    public const string LastCopy = "may hold the last copy of writes";

    private readonly Topology _topology = map.Topology;

    /// <exception cref="StoreException">There is no such silo.</exception>
    public static StoreSilo Find(Topology topology, string name) => topology.FindSilo(name) ?? throw new StoreException(
        ErrorCode.NotFound, $"The store has no silo {name}. Its silos are {string.Join(", ", topology.Silos.Select(static silo => silo.Name))}.");

    /// <param name="request">The registration.</param>
    /// <param name="home">The datacenter of the seed.</param>
    /// <param name="addressOf">Returns the address at which the seed knows a silo. The new silo has no other source for it.</param>
    public Topology Register(SiloRegistration request, DatacenterId home, Func<StoreSilo, string?> addressOf)
    {
        var silos = _topology.Silos.Select(silo => silo with { Address = addressOf(silo) }).ToList();
        var owner = silos.Find(silo => silo.Address == request.Address && silo.State != SiloState.Lost);
        var known = request.Name is null ? owner : silos.Find(silo => silo.Name == request.Name);
        if (owner is not null && owner != known)
        {
            throw Refuse($"The address {request.Address} belongs to silo {owner.Name}. Start with --silo {owner.Name} to replace it, or remove it first.");
        }

        if (known is not null && FindObstacle(request, known, home) is { } obstacle)
        {
            throw Refuse(obstacle);
        }

        if (known is not null && request.Store == StoreId.None && replicaOf(known.Id) != ReplicaId.None && !loss.IsSafe)
        {
            // Voters that are unreachable, starting or catching up may soon count.
            var isLasting = loss.Obstacles.Any(static each => each.Code == StopObstacle.TooFewReplicas);
            throw new StoreException(ErrorCode.Unsafe, DescribeLoss(known), isTransient: !isLasting);
        }

        // A registration that changes nothing must not make a store depend on the table of silos.
        return known?.Address == request.Address
            ? _topology
            : _topology.PutSilos([(known ?? Create(request, home)) with { Address = request.Address }, .. silos]);
    }

    public Topology Apply(SiloChange change)
    {
        var silo = Find(_topology, change.Name);
        if (change.Kind != SiloChangeKind.Resume && !_topology.SilosIn(silo.Datacenter).Any(each => each != silo && each.State == SiloState.Active))
        {
            throw Unsafe($"{silo.Name} is the last active silo of {_topology.HomeNameOf(silo.Id)}, and holds the only copy there. "
                + "Add another silo first, or use `ostore datacenter drain`.");
        }

        return (change.Kind, silo.State) switch
        {
            (SiloChangeKind.Drain or SiloChangeKind.Lost, SiloState.Lost) => _topology,
            (SiloChangeKind.Resume, SiloState.Lost) when loss.IsSafe => throw Refuse($"{RemovalNotice.ForLost(silo.Name)}."),
            (SiloChangeKind.Resume, _) => _topology.PutSilos(silo with { State = SiloState.Active }),
            (SiloChangeKind.Remove, SiloState.Active) => throw Unsafe($"{silo.Name} is active. Drain it first, and remove it when its data has moved."),
            _ when !isReachable(silo.Id) && !loss.IsSafe => throw Unsafe(DescribeLoss(silo)),
            (SiloChangeKind.Remove, _) => map.AllBuckets.Count(bucket => map.IsHeldBy(bucket, silo.Id)) is > 0 and var held
                ? throw Unsafe($"{silo.Name} still holds {held} replicas. It can be removed when they have moved.")
                : _topology.RemoveSilo(silo),
            (SiloChangeKind.Lost, _) when isReachable(silo.Id) => throw Unsafe($"{silo.Name} is running, so it is not lost. Drain it instead."),
            _ => _topology.PutSilos(silo with { State = change.Kind == SiloChangeKind.Lost ? SiloState.Lost : SiloState.Draining }),
        };
    }

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);

    private static StoreException Unsafe(string reason) => new(ErrorCode.Unsafe, reason);

    private string? FindObstacle(SiloRegistration request, StoreSilo known, DatacenterId home)
    {
        var (isEmpty, hasMoved, replica) = (request.Store == StoreId.None, known.Address != request.Address, replicaOf(known.Id));
        return known.Datacenter != home ? $"Silo {known.Name} belongs to datacenter {_topology.HomeNameOf(known.Id)}. Choose another name and address."
            : known.State == SiloState.Lost ? $"{RemovalNotice.ForLost(known.Name)}."
            : replica == ReplicaId.None ? null
            : isEmpty && hasMoved && !known.IsAbsent ? $"The store already has a silo {known.Name}, at {known.Address}. Choose another name with --silo."
            : !isEmpty && hasMoved && (isReachable(known.Id) || replica.Incarnation != request.Incarnation)
                ? $"The data folder is a copy of that of silo {known.Name}, which runs at {known.Address}. Give a new silo another, empty folder."
            : null;
    }

    private string DescribeLoss(StoreSilo silo) =>
        $"{silo.Name} {LastCopy}, because {(loss.BucketCount > 0 ? loss.BucketCount : "some")} buckets have no confirmed majority "
        + $"without it. {loss.Obstacles[0].Text} Start {silo.Name} with its data, or the other silos of these buckets.";

    private StoreSilo Create(SiloRegistration request, DatacenterId home)
    {
        var taken = _topology.Silos.Select(static silo => silo.Name).Concat(_topology.Datacenters.Select(static each => each.Name))
            .ToHashSet(TopologyRules.NameComparer);
        var name = request.Name ?? Enumerable.Range(2, taken.Count).Select(number => $"{request.Datacenter}-{number}").First(each => !taken.Contains(each));
        var error = request.Store != StoreId.None ? $"Silo {request.Name} was removed from the store. Delete its data folder to add it again."
            : !TopologyRules.IsName(name) ? $"The silo name '{name}' is not valid. A name is 1 to {Datacenter.MaxNameLength} ASCII letters, digits, - and _."
            : taken.Contains(name) ? $"The name {name} belongs to another silo or datacenter. Choose another name with --silo."
            : _topology.BucketCount.Value > Topology.MaxKeyspaceBuckets
                ? $"A store can get more silos only if its default keyspace has at most {Topology.MaxKeyspaceBuckets} buckets."
            : null;
        return error is null ? new StoreSilo(TopologyPlan.NextNumber(_topology), home, name) : throw Refuse(error);
    }
}
