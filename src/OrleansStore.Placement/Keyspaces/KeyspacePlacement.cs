using System.Collections.Immutable;
using System.Runtime.InteropServices;
using OrleansStore.Placement.Hashing;
using OrleansStore.Placement.Rings;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>Which datacenters hold the buckets of one keyspace. Immutable.</summary>
/// <remarks>
/// Each bucket is placed with one bucket of the default keyspace, its <em>companion</em>. Keyspaces therefore need no ring of their own, are balanced as well
/// as the default keyspace, and move with it. The choice of companion is part of the stored format, because it determines a bucket's initial members.
/// <para>Bucket i of n in keyspace k has this companion, modulo their count N: <c>((k * 2654435769 mod 2^32) &gt;&gt; (32 - log2 N)) + i * max(1, N / n)</c>. A
/// keyspace's own primary comes first in the list, and replaces the last datacenter if necessary. If a keyspace names s synchronous datacenters, they are
/// listed in ascending order from position <c>(k + i) mod s</c>, with the witness last.</para>
/// <para>A child is placed like its founder, unless the keyspace <see cref="SplitPlan.Spreads"/>. The last term is then the place of its lowest hash on the
/// ring, so a parent never moves. A child stays with its parent while its doubling is open, because each replica divides its own records.</para>
/// </remarks>
internal sealed class KeyspacePlacement
{
    private readonly int _replicas;
    private readonly int _founderCount;

    // The number of buckets that have places of their own. Each later one is placed like its ancestor among them.
    private readonly int _placed;

    // Invariant: these list the distinct datacenters of each bucket in turn, with the primary first.
    private readonly ImmutableArray<DatacenterId> _datacenters;
    private readonly ImmutableArray<DatacenterId> _founders;

    /// <summary>Computes the placement of a keyspace.</summary>
    /// <param name="keyspace">The keyspace.</param>
    /// <param name="plan">Its splits.</param>
    /// <param name="present">The current target placement of the default keyspace.</param>
    /// <param name="founding">The target placement of the default keyspace when this keyspace was created.</param>
    public KeyspacePlacement(Keyspace keyspace, SplitPlan plan, BucketAssignments present, BucketAssignments founding)
    {
        Keyspace = keyspace;
        var splits = plan.Spreads ? plan.Done : (byte)0;
        _placed = keyspace.BucketCount.Value << splits;
        _datacenters = keyspace.Layout.IsRing ? Place(keyspace, splits, present, keyspace.Primary) : Place(keyspace, splits, keyspace.Layout, keyspace.Primary);
        _founders = !keyspace.FounderTable.IsEmpty ? [.. keyspace.FounderTable.Select(index => new DatacenterId(keyspace.Founders[index].Datacenter))]
            : keyspace.FoundingLayout.IsRing ? Place(keyspace, splits: 0, founding, keyspace.FoundingPrimary)
            : Place(keyspace, splits: 0, keyspace.FoundingLayout, keyspace.FoundingPrimary);
        _founders = keyspace.FounderTable.IsEmpty ? ImmutableArray.CreateRange(_founders, keyspace.FoundingSiloIn) : _founders;
        (_replicas, _founderCount) = (_datacenters.Length / _placed, _founders.Length / keyspace.BucketCount.Value);
    }

    public Keyspace Keyspace { get; }

    public ReadOnlySpan<DatacenterId> DatacentersOf(uint bucket) => _datacenters.AsSpan().Slice((int)bucket % _placed * _replicas, _replicas);

    public ReadOnlySpan<DatacenterId> FoundersOf(uint bucket) => _founders.AsSpan().Slice((int)bucket * _founderCount, _founderCount);

    /// <summary>
    /// Returns the companion of a bucket in the default keyspace. The buckets of one keyspace are spread evenly over the companions, and single-bucket
    /// keyspaces are spread apart.
    /// </summary>
    internal static int CompanionOf(KeyspaceId keyspace, BucketCount own, uint bucket, BucketCount companions, byte splits = 0)
    {
        // Fibonacci hashing: consecutive numbers land far from each other.
        var offset = (int)((ulong)unchecked(keyspace.Value * 2654435769U) >> (32 - companions.Log2));
        var place = own.Value > companions.Value ? (int)bucket : new HashRange(bucket, own.Log2, splits).PlaceAmong(companions);
        return (offset + place) % companions.Value;
    }

    private static ImmutableArray<DatacenterId> Place(Keyspace keyspace, byte splits, BucketAssignments companions, DatacenterId primary)
    {
        var count = companions.PerBucket;
        var placed = new DatacenterId[(keyspace.BucketCount.Value << splits) * count];
        for (var bucket = 0; bucket < keyspace.BucketCount.Value << splits; bucket++)
        {
            var own = placed.AsSpan(bucket * count, count);
            companions.Of(CompanionOf(keyspace.Id, keyspace.BucketCount, (uint)bucket, companions.Count, splits)).CopyTo(own);
            if (companions.Holds(primary))
            {
                RegionSpread.Admit(own, primary, companions.Goal);
                PutFirst(own, primary);
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(placed);
    }

    /// <summary>Places every bucket in all named datacenters. The first position rotates among them, and the witness is always last.</summary>
    private static ImmutableArray<DatacenterId> Place(Keyspace keyspace, byte splits, KeyspaceLayout layout, DatacenterId primary)
    {
        var (count, full) = (layout.VoterCount, layout.Synchronous.Length);
        var placed = new DatacenterId[(keyspace.BucketCount.Value << splits) * count];
        for (var bucket = 0; bucket < keyspace.BucketCount.Value << splits; bucket++)
        {
            var own = placed.AsSpan(bucket * count, count);
            for (var place = 0; place < count; place++)
            {
                own[place] = place < full ? layout.Synchronous[((int)keyspace.Id.Value + bucket + place) % full] : layout.Witness;
            }

            if (primary != DatacenterId.None)
            {
                PutFirst(own, primary);
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(placed);
    }

    // The primary moves to the front, replacing the last datacenter if it is not in the list. The others keep their order.
    private static void PutFirst(Span<DatacenterId> own, DatacenterId primary)
    {
        var place = own.IndexOf(primary) is var found and >= 0 ? found : own.Length - 1;
        own[..place].CopyTo(own[1..]);
        own[0] = primary;
    }
}
