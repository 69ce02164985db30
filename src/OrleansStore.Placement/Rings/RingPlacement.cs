using System.Collections.Immutable;
using System.Numerics;

namespace OrleansStore.Placement.Rings;

/// <summary>The replicas and the primary of each bucket under one placement goal, and the transition to the next goal. Immutable.</summary>
/// <remarks>
/// The movement has no bound if a datacenter is entitled to more than 60 % of the buckets, but not to all. When another datacenter leaves, the large one
/// already holds most of its buckets, and can grow only by displacing other replicas. With the weights 1, 1, 2, 1 and two replicas, no placement keeps every
/// departure below 1.167 times its share. The worst measured ratio is 1.641.
/// </remarks>
internal sealed class RingPlacement
{
    private readonly BucketCount _bucketCount;
    private readonly PlacementGoal _goal;

    // One bit mask per bucket, in which bit i represents datacenter i of the goal.
    private readonly ulong[] _replicas;
    private readonly ulong[] _primaries;

    private RingPlacement(BucketCount bucketCount, PlacementGoal goal, ulong[] replicas, ulong[] primaries)
    {
        _bucketCount = bucketCount;
        _goal = goal;
        _replicas = replicas;
        _primaries = primaries;
    }

    /// <summary>
    /// Returns the initial placement of a topology's store. It is built one datacenter at a time in ascending order of their numbers, as if they had joined one
    /// after another.
    /// </summary>
    public static RingPlacement OfFounders(Topology topology)
    {
        var founding = topology.FoundingGoal;
        var empty = new ulong[topology.BucketCount.Value];
        var placement = new RingPlacement(topology.BucketCount, founding.Prefix(1), empty, empty);
        for (var count = 1; count <= founding.Datacenters.Length; count++)
        {
            placement = placement.Next(founding.Prefix(count));
        }

        return placement;
    }

    /// <summary>
    /// Returns the placement for a new goal. It minimizes the moves of primaries first and then, with the primaries fixed, the moves of replicas.
    /// </summary>
    public RingPlacement Next(PlacementGoal goal)
    {
        var orders = new PreferredOrders(_bucketCount, goal);
        var replicas = Translate(_replicas, goal);
        var primaries = PlacePrimaries(goal, Translate(_primaries, goal), replicas, orders);
        return new RingPlacement(_bucketCount, goal, PlaceReplicas(goal, replicas, primaries, orders), primaries);
    }

    /// <summary>
    /// Returns the datacenters of all buckets in one array. For each bucket in turn, it lists the primary first and then the others in ring order.
    /// </summary>
    public ImmutableArray<DatacenterId> ToOrderedDatacenters()
    {
        var size = _goal.ReplicasPerBucket;
        var distances = _goal.Datacenters.Select((_, slot) => VirtualNodes.Of(_bucketCount, _goal, slot, Ring.Succession).Distances()).ToArray();
        var ordered = ImmutableArray.CreateBuilder<DatacenterId>(_replicas.Length * size);
        Span<int> slots = stackalloc int[Topology.MaxReplicationFactor];
        for (var bucket = 0; bucket < _replicas.Length; bucket++)
        {
            slots[0] = BitOperations.TrailingZeroCount(_primaries[bucket]);
            var count = 1;
            for (var rest = _replicas[bucket] & ~_primaries[bucket]; rest != 0; rest &= rest - 1)
            {
                // Insertion sort by the distance to the next token; slots are read in ascending order, so ties go to the lower number.
                var slot = BitOperations.TrailingZeroCount(rest);
                var place = count++;
                for (; place > 1 && distances[slots[place - 1]][bucket] > distances[slot][bucket]; place--)
                {
                    slots[place] = slots[place - 1];
                }

                slots[place] = slot;
            }

            foreach (var slot in slots[..size])
            {
                ordered.Add(_goal.Datacenters[slot].Id);
            }
        }

        return ordered.MoveToImmutable();
    }

    private static ulong[] PlacePrimaries(PlacementGoal goal, ulong[] primaries, ulong[] replicas, PreferredOrders orders)
    {
        var slots = goal.Datacenters.Length;
        var replicaCounts = Assignment.Count(replicas, slots);
        var wanted = Quotas.OfReplicas(goal, replicas.Length, replicaCounts, new int[slots]).Wanted;

        // A datacenter that has a replica of the bucket, or takes new replicas anyway, can become its primary without moving another replica.
        var growing = 0UL;
        for (var slot = 0; slot < slots; slot++)
        {
            growing |= wanted[slot] > replicaCounts[slot] ? 1UL << slot : 0;
        }

        var preferred = new ulong[replicas.Length];
        for (var bucket = 0; bucket < preferred.Length; bucket++)
        {
            preferred[bucket] = replicas[bucket] | growing;
        }

        var quotas = Quotas.OfPrimaries(goal, replicas.Length, Assignment.Count(primaries, slots));
        return Place(new Assignment(primaries, preferred, new ulong[primaries.Length], quotas), 1, orders);
    }

    private static ulong[] PlaceReplicas(PlacementGoal goal, ulong[] replicas, ulong[] primaries, PreferredOrders orders)
    {
        var slots = goal.Datacenters.Length;
        var quotas = Quotas.OfReplicas(goal, replicas.Length, Assignment.Count(replicas, slots), Assignment.Count(primaries, slots));
        var preferred = new ulong[replicas.Length];
        Array.Fill(preferred, ulong.MaxValue);
        return Place(new Assignment(replicas, preferred, primaries, quotas), goal.ReplicasPerBucket, orders);
    }

    private static ulong[] Place(Assignment assignment, int size, PreferredOrders orders)
    {
        var greedy = new GreedyMoves(assignment);
        greedy.DropExtraHolders(size);
        greedy.FillVacancies(size);
        greedy.MoveDirectly(orders.Of);
        AugmentingPaths.Balance(assignment);
        return assignment.Held;
    }

    /// <summary>Converts masks over this goal's datacenters to masks over another goal's, dropping datacenters that the other goal lacks.</summary>
    private ulong[] Translate(ulong[] masks, PlacementGoal goal)
    {
        var slots = _goal.Datacenters.Select(old => goal.Datacenters.Select(datacenter => datacenter.Id).ToList().IndexOf(old.Id)).ToArray();
        var translated = new ulong[masks.Length];
        for (var bucket = 0; bucket < masks.Length; bucket++)
        {
            for (var rest = masks[bucket]; rest != 0; rest &= rest - 1)
            {
                var slot = slots[BitOperations.TrailingZeroCount(rest)];
                translated[bucket] |= slot < 0 ? 0 : 1UL << slot;
            }
        }

        return translated;
    }

    /// <summary>The order in which each datacenter takes buckets, computed on first use.</summary>
    private sealed class PreferredOrders(BucketCount bucketCount, PlacementGoal goal)
    {
        private readonly int[]?[] _orders = new int[goal.Datacenters.Length][];

        public int[] Of(int slot) => _orders[slot] ??= VirtualNodes.Of(bucketCount, goal, slot, Ring.Assignment).PreferredBuckets();
    }
}
