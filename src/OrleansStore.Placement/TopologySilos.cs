using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>Finds and changes the silos of a topology. Each change returns the topology of the next epoch.</summary>
/// <remarks>
/// A larger store would need links only between Raft peers, another encoding of sets, epochs that silos fetch, and watch tokens for more than 2,048 buckets.
/// </remarks>
internal static class TopologySilos
{
    /// <summary>The most silos of a store. All pairs are linked, and sets of silos travel as 64 bits.</summary>
    public const int MaxSilos = Topology.MaxDatacenters;

    public static StoreSilo? FindSilo(this Topology topology, SiloId id)
    {
        foreach (var silo in topology.Silos)
        {
            if (silo.Id == id)
            {
                return silo;
            }
        }

        return null;
    }

    public static StoreSilo? FindSilo(this Topology topology, string name) => topology.Silos.FirstOrDefault(silo => silo.Name == name);

    public static ImmutableArray<StoreSilo> SilosIn(this Topology topology, DatacenterId datacenter) =>
        topology.Silos.RemoveAll(silo => silo.Datacenter != datacenter);

    /// <summary>Returns the silos that are not lost.</summary>
    public static IEnumerable<StoreSilo> LivingSilos(this Topology topology) => topology.Silos.Where(static silo => silo.State != SiloState.Lost);

    /// <summary>Whether a silo was lost and is not removed yet, so that buckets may still lack a copy.</summary>
    public static bool HasLostSilo(this Topology topology) => topology.Silos.Any(static silo => silo.State == SiloState.Lost);

    /// <summary>Returns the datacenter of a silo. An unknown silo counts as a datacenter of its own.</summary>
    public static DatacenterId HomeOf(this Topology topology, SiloId silo) => topology.FindSilo(silo)?.Datacenter ?? silo;

    public static string HomeNameOf(this Topology topology, SiloId silo) => topology.Find(topology.HomeOf(silo))?.Name ?? silo.ToString();

    /// <summary>Returns the name of a silo or datacenter, or its number if it is unknown.</summary>
    public static string NameOf(this Topology topology, SiloId id) => topology.FindSilo(id)?.Name ?? topology.Find(id)?.Name ?? id.ToString();

    /// <summary>Names a silo at the start of a sentence. A founding silo without siblings is known to operators as its datacenter.</summary>
    public static string TitleOf(this Topology topology, SiloId id) =>
        $"{(topology.HasAddedSilos(topology.HomeOf(id)) ? "Silo" : "Datacenter")} {topology.NameOf(id)}";

    public static bool HasAddedSilos(this Topology topology, DatacenterId datacenter) =>
        topology.Silos.Any(silo => silo.Datacenter == datacenter && silo.Id != datacenter);

    /// <summary>Returns the datacenters that have a silo outside a set. Each of them has at most one such voter in any bucket.</summary>
    public static IEnumerable<DatacenterId> DatacentersBeyond(this Topology topology, IEnumerable<SiloId> silos) =>
        topology.LivingSilos().ExceptBy(silos, static silo => silo.Id).Select(static silo => silo.Datacenter).Distinct();

    /// <summary>Adds silos, or replaces those with the same numbers. Returns the same topology if that changes nothing.</summary>
    /// <exception cref="ArgumentException">A name or an address is invalid, or a name is taken.</exception>
    public static Topology PutSilos(this Topology topology, params IReadOnlyCollection<StoreSilo> silos) => silos.All(topology.Silos.Contains)
        ? topology
        : topology.With(topology.SiloTable with { All = [.. silos.UnionBy(topology.Silos, static silo => silo.Id)] });

    /// <inheritdoc cref="SiloTable.Without"/>
    public static Topology RemoveSilo(this Topology topology, StoreSilo silo) => topology.With(topology.SiloTable.Without(silo));

    /// <summary>Assigns buckets to other silos, each within the datacenter of its new silo.</summary>
    public static Topology Assign(this Topology topology, IEnumerable<(BucketId Bucket, SiloId Silo)> moves)
    {
        var table = topology.SiloTable;
        foreach (var group in moves.GroupBy(move => (move.Bucket.Keyspace, Home: topology.HomeOf(move.Silo))))
        {
            var (keyspace, home) = group.Key;
            var count = topology.CountOf(keyspace);
            var before = table.RowOf(keyspace, home);
            var row = Enumerable.Range(0, count.Value).Select(number => before[number % before.Length]).ToArray();
            foreach (var (bucket, silo) in group)
            {
                row[bucket.Number] = silo;
            }

            table = table.WithRow(keyspace, home, [.. row]);
        }

        return topology.With(table);
    }
}
