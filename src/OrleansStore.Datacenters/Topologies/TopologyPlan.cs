using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Computes the topology that results from a change of a datacenter. A change that is already in effect returns the same topology. Pure.</summary>
/// <param name="topology">The topology in force.</param>
/// <param name="placementOf">Returns the placement of a topology.</param>
internal sealed class TopologyPlan(Topology topology, Func<Topology, PlacementMap> placementOf)
{
    private string Names => string.Join(", ", topology.Datacenters.Select(static datacenter => datacenter.Name));

    /// <summary>Applies a change.</summary>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.BadRequest"/>: the change is invalid. <see cref="ErrorCode.Unsafe"/>: buckets would lose copies that they need.
    /// </exception>
    public Topology Apply(DatacenterChange change)
    {
        RequireOnlyUsedArguments(change);
        if (Find(change.Name) is not { } found)
        {
            // The topology keeps no names of removed datacenters. A gap in the numbers shows that this may be a repeated removal.
            return change.Kind switch
            {
                DatacenterChangeKind.Add => Add(change),
                DatacenterChangeKind.Remove when topology.LastDatacenter.Value > topology.Silos.Length => topology,
                _ => throw Refuse($"The store has no datacenter {change.Name}. Its datacenters are {Names}."),
            };
        }

        return change.Kind switch
        {
            DatacenterChangeKind.Add => RepeatAdd(found, change),
            DatacenterChangeKind.Set => With(found, found with { Weight = WeightOf(change, found), Region = RegionOf(change, found) }),
            DatacenterChangeKind.Drain => Drain(found),
            DatacenterChangeKind.Resume => With(found, found with { IsDraining = false }),
            DatacenterChangeKind.Remove when found.IsDraining => With(found, null),
            DatacenterChangeKind.Remove =>
                throw new StoreException(ErrorCode.Unsafe, $"{found.Name} still holds buckets: drain it first, and remove it when they have moved."),
            _ => throw Refuse($"{change.Kind} is not a valid kind of change."),
        };
    }

    private static void RequireOnlyUsedArguments(DatacenterChange change)
    {
        if (change.Kind != DatacenterChangeKind.Add && (change.Address ?? change.InsteadOf) is not null)
        {
            throw Refuse("An address and a datacenter to replace can only be given when a datacenter is added.");
        }

        if (change.Kind is not (DatacenterChangeKind.Add or DatacenterChangeKind.Set) && (change.Weight != 0 || change.Region is not null))
        {
            throw Refuse("A weight and a region can only be given when a datacenter is added or set.");
        }

        if (change.InsteadOf == change.Name)
        {
            throw Refuse($"{change.Name} cannot replace itself. To replace its machine, add it without instead-of, which returns the text for --join.");
        }
    }

    private static int WeightOf(DatacenterChange change, Datacenter? before) => change.Weight != 0 ? change.Weight : before?.Weight ?? 1;

    private static string? RegionOf(DatacenterChange change, Datacenter? before) => change.Region is "" ? null : change.Region ?? before?.Region;

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);

    private Datacenter? Find(string name) => topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == name);

    private Topology Add(DatacenterChange change)
    {
        var old = change.InsteadOf is { } name
            ? Find(name) ?? throw Refuse($"The store has no datacenter {name} that {change.Name} could replace. Its datacenters are {Names}.")
            : null;
        var added = new Datacenter(NextNumber(topology), change.Name, WeightOf(change, null)) { Address = change.Address, Region = RegionOf(change, old) };
        var draft = topology.ToDraft();
        return Replace(old is null ? draft with { Datacenters = topology.Datacenters.Add(added) } : draft with
        {
            Datacenters = topology.Datacenters.Replace(old, old with { IsDraining = true }).Add(added),
            Succession = (old.Id, added.Id),
            PrimaryDatacenter = draft.PrimaryDatacenter == old.Id ? added.Id : draft.PrimaryDatacenter,
        });
    }

    /// <summary>Accepts the addition of an existing datacenter only if everything that it asks for is already in effect.</summary>
    private Topology RepeatAdd(Datacenter found, DatacenterChange change)
    {
        var conflict =
            found.IsDraining ? "is being drained. Resume it, or remove it before you add it again"
            : WeightOf(change, found) != found.Weight ? $"has weight {found.Weight}, not {change.Weight}. Use `ostore datacenter set` to change the weight"
            : RegionOf(change, found) != found.Region ? $"is in region {found.Region ?? "none"}. Use `ostore datacenter set` to change the region"
            : change.InsteadOf is { } old && Find(old) is { IsDraining: false } ? $"was not added instead of {old}. Drain {old} to move its buckets"
            : null;
        return conflict is null ? topology : throw Refuse($"Datacenter {found.Name} already exists and {conflict}. Nothing was changed.");
    }

    /// <summary>
    /// Chooses an unused number. Datacenters exchange sets of datacenters as 64 bits, indexed by number modulo 64, so a number that would share its bit
    /// with a present datacenter is skipped.
    /// </summary>
    public static DatacenterId NextNumber(Topology topology)
    {
        if (topology.Silos.Length == TopologySilos.MaxSilos)
        {
            throw Refuse($"The store has {TopologySilos.MaxSilos} {(topology.HasSilos ? "silos" : "datacenters")}, which is the maximum. Remove one first.");
        }

        var number = topology.LastDatacenter.Value + 1;
        while (topology.Silos.Any(silo => (number - silo.Id.Value) % Topology.MaxDatacenters == 0))
        {
            number++;
        }

        return number <= ushort.MaxValue
            ? new DatacenterId((ushort)number)
            : throw Refuse($"The store has used all {ushort.MaxValue} datacenter numbers. Replace machines under the names of existing datacenters.");
    }

    private Topology Drain(Datacenter found)
    {
        var next = With(found, found with { IsDraining = true });
        var (before, after) = (topology.Goal.ReplicasPerBucket, next.Goal.ReplicasPerBucket);
        return after >= before ? next : throw new StoreException(
            ErrorCode.Unsafe, $"Without {found.Name}, buckets would have {after} replicas instead of {before}. Add another datacenter first.");
    }

    private Topology With(Datacenter before, Datacenter? after)
    {
        var draft = topology.ToDraft();
        var losesPrimaries = draft.PrimaryDatacenter == before.Id && after is null or { IsDraining: true };
        return after == before ? topology : Replace(draft with
        {
            Datacenters = after is null ? topology.Datacenters.Remove(before) : topology.Datacenters.Replace(before, after),
            PrimaryDatacenter = losesPrimaries ? DatacenterId.None : draft.PrimaryDatacenter,
        });
    }

    private Topology Replace(TopologyDraft draft)
    {
        var basis = topology.IsHistoryFullFor(draft) ? GoalHistory.Shorten(topology, placementOf(topology)) : topology;
        var errors = basis.ValidateReplacement(draft);
        return errors.IsEmpty ? basis.Replace(draft) : throw Refuse(string.Join(' ', errors));
    }
}
