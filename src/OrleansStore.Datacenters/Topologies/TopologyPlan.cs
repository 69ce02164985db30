using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>What an operator's wish makes of a topology. Pure; a wish that is granted already gives the same topology.</summary>
internal static class TopologyPlan
{
    /// <summary>Grants a wish.</summary>
    /// <param name="topology">The topology in force.</param>
    /// <param name="change">The wish.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: it makes no sense; <see cref="ErrorCode.Unsafe"/>: buckets would have fewer copies, or lose some that are needed.</exception>
    public static Topology Apply(Topology topology, DatacenterChange change)
    {
        var found = topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == change.Name);
        if (found is null)
        {
            return change.Kind switch
            {
                DatacenterChangeKind.Add => Add(topology, change),
                DatacenterChangeKind.Remove => topology,
                _ => throw Refuse($"The store has no datacenter {change.Name}, but {string.Join(", ", topology.Datacenters.Select(static datacenter => datacenter.Name))}."),
            };
        }

        return change.Kind switch
        {
            DatacenterChangeKind.Add when change.InsteadOf is { } old => Apply(topology, new DatacenterChange(DatacenterChangeKind.Drain, old)),
            DatacenterChangeKind.Drain when !found.IsDraining => Drain(topology, found),
            DatacenterChangeKind.Set when found with { Weight = change.Weight == 0 ? found.Weight : change.Weight, Region = RegionOf(change, found) } is var next && next != found => With(topology, found, next),
            DatacenterChangeKind.Resume when found.IsDraining => With(topology, found, found with { IsDraining = false }),
            DatacenterChangeKind.Remove when !found.IsDraining => throw new StoreException(ErrorCode.Unsafe, $"{found.Name} holds buckets: drain it first, and remove it when they are gone."),
            DatacenterChangeKind.Remove => With(topology, found, null),
            _ => topology,
        };
    }

    private static Topology Add(Topology topology, DatacenterChange change)
    {
        var added = new Datacenter(new DatacenterId((ushort)(topology.LastDatacenter.Value + 1)), change.Name, change.Weight) { Address = change.Address, Region = RegionOf(change, null) };
        if (change.InsteadOf is not { } name)
        {
            return Replace(topology, topology.ToDraft() with { Datacenters = topology.Datacenters.Add(added) });
        }

        var old = topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == name)
            ?? throw Refuse($"The store has no datacenter {name} whose place {change.Name} could take, but {string.Join(", ", topology.Datacenters.Select(static datacenter => datacenter.Name))}.");
        var draft = topology.ToDraft();
        return Replace(topology, draft with
        {
            Datacenters = topology.Datacenters.Replace(old, old with { IsDraining = true }).Add(added with { Region = RegionOf(change, old) }),
            Succession = (old.Id, added.Id),
            PrimaryDatacenter = draft.PrimaryDatacenter == old.Id ? added.Id : draft.PrimaryDatacenter,
        });
    }

    private static string? RegionOf(DatacenterChange change, Datacenter? before) => change.Region is "" ? null : change.Region ?? before?.Region;

    private static Topology Drain(Topology topology, Datacenter found)
    {
        var next = With(topology, found, found with { IsDraining = true });
        return next.Goal.ReplicasPerBucket >= topology.Goal.ReplicasPerBucket
            ? next
            : throw new StoreException(
                ErrorCode.Unsafe, $"Without {found.Name} buckets would have {next.Goal.ReplicasPerBucket} replicas instead of {topology.Goal.ReplicasPerBucket}: add another datacenter first.");
    }

    private static Topology With(Topology topology, Datacenter before, Datacenter? after)
    {
        var draft = topology.ToDraft();
        return Replace(topology, draft with
        {
            Datacenters = after is null ? topology.Datacenters.Remove(before) : topology.Datacenters.Replace(before, after),

            // All primaries cannot be where no bucket is.
            PrimaryDatacenter = draft.PrimaryDatacenter == before.Id && after is null or { IsDraining: true } ? DatacenterId.None : draft.PrimaryDatacenter,
        });
    }

    private static Topology Replace(Topology topology, TopologyDraft draft)
    {
        var errors = topology.ValidateReplacement(draft);
        return errors.IsEmpty ? topology.Replace(draft) : throw Refuse(string.Join(' ', errors));
    }

    private static StoreException Refuse(string reason) => new(ErrorCode.BadRequest, reason);
}
