using OrleansStore.Placement;

namespace OrleansStore.Service.Silos;

/// <summary>Pairs each serving silo of a datacenter with one silo of each other datacenter. Partners should hold the same buckets.</summary>
/// <remarks>
/// A silo that replicates with few others sends larger batches. The silos that share the most buckets are paired first, so the pairs need not be stored, and
/// the replacement of one silo leaves the other pairs as they are.
/// <para>A datacenter adopts the assignment of another with equally many silos, if that is nearly even and moves at most a third of its records.</para>
/// </remarks>
internal sealed class SiloPartners
{
    // A lost silo is rebuilt from its partners alone. With more silos, that could take over twice as long as a rebuild from all of them.
    private const int MaxSilos = 3;

    private readonly PlacementMap _map;

    // For each paired silo of another datacenter, its partner in this one.
    private readonly Dictionary<SiloId, SiloId> _partners = [];

    // Only datacenters with a lower number are followed, so that two of them never follow each other's moves.
    private readonly List<DatacenterId> _followed = [];

    public SiloPartners(PlacementMap map, DatacenterId home)
    {
        _map = map;
        var serving = map.Topology.Silos.Where(static silo => silo.IsServing).ToLookup(static silo => silo.Datacenter, static silo => silo.Id);
        IsWanted = serving.All(static each => each.Count() <= MaxSilos);
        foreach (var others in serving.Where(each => IsWanted && each.Key != home && each.Count() > 1).OrderBy(static each => each.Key))
        {
            var shared = map.AllBuckets.Where(bucket => Holds(home, bucket) && Holds(others.Key, bucket))
                .CountBy(bucket => (map.SiloOf(bucket, home), map.SiloOf(bucket, others.Key))).ToDictionary();
            var unpaired = serving[home].ToHashSet();
            foreach (var (own, other) in serving[home].SelectMany(_ => others, ValueTuple.Create).OrderByDescending(shared.GetValueOrDefault))
            {
                if (!_partners.ContainsKey(other) && unpaired.Remove(own))
                {
                    _partners[other] = own;
                }
            }

            if (others.Key < home && others.Count() == serving[home].Count())
            {
                _followed.Add(others.Key);
            }
        }
    }

    /// <summary>Whether the datacenters are small enough to have partners.</summary>
    public bool IsWanted { get; }

    /// <summary>Returns how many more voters of a bucket are partners of the target than of the source.</summary>
    public int GainOf(BucketId bucket, SiloId source, SiloId target)
    {
        var gain = 0;
        foreach (var voter in _map.SilosOf(bucket))
        {
            var partner = _partners.GetValueOrDefault(voter);
            gain += partner == target ? 1 : partner == source ? -1 : 0;
        }

        return gain;
    }

    /// <summary>Returns the silo whose partner holds a bucket in the first datacenter with equally many silos, or null if there is none.</summary>
    public SiloId? FindAligned(BucketId bucket) =>
        _followed.Find(each => Holds(each, bucket)) is { Value: > 0 } first && _partners.TryGetValue(_map.SiloOf(bucket, first), out var own) ? own : null;

    private bool Holds(DatacenterId datacenter, BucketId bucket) => _map.IsHeldBy(bucket, _map.SiloOf(bucket, datacenter));
}
