using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.InteropServices;

namespace OrleansStore.Placement.Rings;

/// <summary>
/// Moves replicas of a bucket that the ring placed in the same region to regions without a replica. The function is pure, and it is part of the stored format
/// because it determines the initial members of a bucket.
/// </summary>
internal static class RegionSpread
{
    /// <summary>Spreads the replicas of all buckets. Primary datacenters do not change.</summary>
    /// <param name="ring">The datacenters of each bucket in turn, with the primary first.</param>
    /// <param name="goal">The goal for which the ring placement was computed.</param>
    public static ImmutableArray<DatacenterId> Apply(ImmutableArray<DatacenterId> ring, PlacementGoal goal)
    {
        if (goal.Datacenters.All(static datacenter => datacenter.Region == 0))
        {
            return ring;
        }

        var (placed, count) = (ring.ToArray(), goal.ReplicasPerBucket);
        for (var bucket = 0; bucket < placed.Length / count; bucket++)
        {
            var own = placed.AsSpan(bucket * count, count);
            for (var place = count - 1; place > 0; place--)
            {
                if (FindNeighbour(own[..place], own[place], goal) >= 0 && Draw(own, bucket, goal) is { } other)
                {
                    own[place] = other;
                }
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(placed);
    }

    /// <summary>Adds a datacenter that must hold a bucket by replacing a holder in the same region, if there is one.</summary>
    public static void Admit(Span<DatacenterId> own, DatacenterId datacenter, PlacementGoal goal)
    {
        if (!own.Contains(datacenter) && FindNeighbour(own, datacenter, goal) is var place and >= 0)
        {
            own[place] = datacenter;
        }
    }

    /// <summary>
    /// Chooses a datacenter from the regions without a replica by weighted rendezvous hashing, so that adding or removing a datacenter affects only its own
    /// buckets.
    /// </summary>
    private static DatacenterId? Draw(ReadOnlySpan<DatacenterId> own, int bucket, PlacementGoal goal)
    {
        var (found, best) = ((DatacenterId?)null, ulong.MaxValue);
        Span<byte> pair = stackalloc byte[sizeof(long)];
        foreach (var (id, weight) in goal.Datacenters)
        {
            if (FindNeighbour(own, id, goal) < 0)
            {
                BinaryPrimitives.WriteInt64LittleEndian(pair, ((long)bucket << 16) | id.Value);
                var score = NegativeLog(SipHash24.Hash(KeyPlacement.Key0, KeyPlacement.Key0, pair)) / (ulong)weight;
                (found, best) = score < best ? (id, score) : (found, best);
            }
        }

        return found;
    }

    // Approximates -log2(hash / 2^64) with 32 fractional bits, linear between powers of two. Math.Log may give different results on different machines.
    private static ulong NegativeLog(ulong hash)
    {
        var zeros = BitOperations.LeadingZeroCount(hash | 1);
        return ((ulong)(zeros + 1) << 32) - (hash << zeros << 1 >> 32);
    }

    /// <summary>Returns the position of a datacenter, or of another one in its region; -1 if there is none.</summary>
    private static int FindNeighbour(ReadOnlySpan<DatacenterId> own, DatacenterId datacenter, PlacementGoal goal)
    {
        var region = RegionOf(datacenter, goal);
        for (var place = 0; place < own.Length; place++)
        {
            if (own[place] == datacenter || (region != 0 && RegionOf(own[place], goal) == region))
            {
                return place;
            }
        }

        return -1;
    }

    private static byte RegionOf(DatacenterId datacenter, PlacementGoal goal)
    {
        foreach (var each in goal.Datacenters)
        {
            if (each.Id == datacenter)
            {
                return each.Region;
            }
        }

        return 0;
    }
}
