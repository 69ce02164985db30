using System.Text;
using Orleans.Runtime.Placement;

namespace OrleansStore.Grains.Placement;

/// <summary>Chooses the silo for the grain of a bucket. With local disks, that is the silo in its key.</summary>
/// <remarks>
/// With a shared database, it spreads buckets evenly over the cluster, and every silo makes the same choice. An active bucket stays on its silo when other
/// silos join, and moves only after it has slept for a minute.
/// </remarks>
internal sealed class BucketPlacementDirector(StoreTopologyHint topology, SiloLocator locator) : IPlacementDirector
{
    // FNV-1a, 64 bits.
    private const ulong HashOffset = 14695981039346656037;
    private const ulong HashPrime = 1099511628211;

    // Replaced as a whole when the silos change.
    private volatile Assignment? _assignment;

    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        if (!locator.IsShared)
        {
            // If the silo is not in the cluster, an activation here answers in its place. That one owns no replica.
            return Task.FromResult((locator.IsLocal(target.GrainIdentity) ? null : locator.Find(target.GrainIdentity)) ?? context.LocalSilo);
        }

        var silos = context.GetCompatibleSilos(target);
        if (silos.Length == 1)
        {
            return Task.FromResult(silos[0]);
        }

        var hint = IPlacementDirector.GetPlacementHint(target.RequestContextData, silos);
        return Task.FromResult(hint ?? For(silos).SiloOf((ulong)target.GrainIdentity.GetIntegerKey()));
    }

    private Assignment For(SiloAddress[] silos)
    {
        if (_assignment is { } known && known.IsOf(silos, topology.BucketCount))
        {
            return known;
        }

        return _assignment = new Assignment([.. silos.Order()], topology.BucketCount);
    }

    private static ulong Hash(SiloAddress silo)
    {
        var hash = HashOffset;
        foreach (var b in Encoding.UTF8.GetBytes(silo.ToParsableString()))
        {
            hash = unchecked((hash ^ b) * HashPrime);
        }

        return hash;
    }

    private sealed class Assignment(SiloAddress[] silos, int buckets)
    {
        private readonly int[] _places = BucketSpread.Assign(buckets, silos.Select(Hash).ToArray());

        public bool IsOf(SiloAddress[] others, int count) => count == buckets && others.Length == silos.Length && others.Order().SequenceEqual(silos);

        public SiloAddress SiloOf(ulong bucket) => silos[_places[(int)((uint)bucket % (uint)buckets)]];
    }
}
