using System.Collections.Immutable;
using System.Runtime.InteropServices;
using OrleansStore.Placement.Rings;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>Which datacenters hold the buckets of one keyspace. Immutable.</summary>
/// <remarks>
/// Each bucket is placed with one bucket of the default keyspace, its <em>companion</em>. Keyspaces therefore need no ring of their own, are balanced as well
/// as the default keyspace, and move with it. The choice of companion is part of the stored format, because it determines a bucket's initial members.
/// <para>Bucket i of n in keyspace k has this companion, modulo their count N: <c>((k * 2654435769 mod 2^32) &gt;&gt; (32 - log2 N)) + i * max(1, N / n)</c>. A
/// keyspace's own primary comes first in the list, and replaces the last datacenter if necessary. If a keyspace names s synchronous datacenters, they are
/// listed in ascending order from position <c>(k + i) mod s</c>, with the witness last.</para>
/// </remarks>
internal sealed class KeyspacePlacement
{
    private readonly int _replicas;
    private readonly int _founderCount;

    // Invariant: these list the distinct datacenters of each bucket in turn, with the primary first.
    private readonly ImmutableArray<DatacenterId> _datacenters;
    private readonly ImmutableArray<DatacenterId> _founders;

    /// <summary>Computes the placement of a keyspace.</summary>
    /// <param name="keyspace">The keyspace.</param>
    /// <param name="present">The current target placement of the default keyspace.</param>
    /// <param name="founding">The target placement of the default keyspace when this keyspace was created.</param>
    public KeyspacePlacement(Keyspace keyspace, BucketAssignments present, BucketAssignments founding)
    {
        Keyspace = keyspace;
        _datacenters = keyspace.Layout.IsRing ? Place(keyspace, present, keyspace.Primary) : Place(keyspace, keyspace.Layout, keyspace.Primary);
        _founders = !keyspace.FounderTable.IsEmpty ? [.. keyspace.FounderTable.Select(index => new DatacenterId(keyspace.Founders[index].Datacenter))]
            : keyspace.FoundingLayout.IsRing ? Place(keyspace, founding, keyspace.FoundingPrimary)
            : Place(keyspace, keyspace.FoundingLayout, keyspace.FoundingPrimary);
        _founders = keyspace.FounderTable.IsEmpty ? ImmutableArray.CreateRange(_founders, keyspace.FoundingSiloIn) : _founders;
        (_replicas, _founderCount) = (_datacenters.Length / keyspace.BucketCount.Value, _founders.Length / keyspace.BucketCount.Value);
    }

    public Keyspace Keyspace { get; }

    public ReadOnlySpan<DatacenterId> DatacentersOf(uint bucket) =>
        _datacenters.AsSpan().Slice((int)bucket % Keyspace.BucketCount.Value * _replicas, _replicas);

    public ReadOnlySpan<DatacenterId> FoundersOf(uint bucket) => _founders.AsSpan().Slice((int)bucket * _founderCount, _founderCount);

    /// <summary>
    /// Returns the companion of a bucket in the default keyspace. The buckets of one keyspace are spread evenly over the companions, and single-bucket
    /// keyspaces are spread apart.
    /// </summary>
    internal static int CompanionOf(KeyspaceId keyspace, BucketCount own, uint bucket, BucketCount companions)
    {
        // Fibonacci hashing: consecutive numbers land far from each other.
        var offset = (int)((ulong)unchecked(keyspace.Value * 2654435769U) >> (32 - companions.Log2));
        var step = Math.Max(1, companions.Value / own.Value);
        return (int)((offset + ((long)bucket * step)) % companions.Value);
    }

    private static ImmutableArray<DatacenterId> Place(Keyspace keyspace, BucketAssignments companions, DatacenterId primary)
    {
        var count = companions.PerBucket;
        var placed = new DatacenterId[keyspace.BucketCount.Value * count];
        for (var bucket = 0; bucket < keyspace.BucketCount.Value; bucket++)
        {
            var own = placed.AsSpan(bucket * count, count);
            companions.Of(CompanionOf(keyspace.Id, keyspace.BucketCount, (uint)bucket, companions.Count)).CopyTo(own);
            if (companions.Holds(primary))
            {
                RegionSpread.Admit(own, primary, companions.Goal);
                PutFirst(own, primary);
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(placed);
    }

    /// <summary>Places every bucket in all named datacenters. The first position rotates among them, and the witness is always last.</summary>
    private static ImmutableArray<DatacenterId> Place(Keyspace keyspace, KeyspaceLayout layout, DatacenterId primary)
    {
        var (count, full) = (layout.VoterCount, layout.Synchronous.Length);
        var placed = new DatacenterId[keyspace.BucketCount.Value * count];
        for (var bucket = 0; bucket < keyspace.BucketCount.Value; bucket++)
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
