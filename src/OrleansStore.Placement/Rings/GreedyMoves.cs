using System.Numerics;

namespace OrleansStore.Placement.Rings;

/// <summary>
/// Performs most of the moves greedily. Each move takes a bucket from a datacenter with a surplus to one with a deficit, so few moves are wasted.
/// </summary>
/// <remarks>
/// Receivers and donors are interleaved in proportion to their remaining deficit or surplus. Each datacenter then shares buckets evenly with all others, which
/// keeps later changes, such as its departure, cheap. <see cref="AugmentingPaths"/> resolves the remaining imbalance.
/// </remarks>
internal sealed class GreedyMoves(Assignment assignment)
{
    /// <summary>Removes holders until each bucket has at most <paramref name="size"/>.</summary>
    public void DropExtraHolders(int size)
    {
        var supply = new Proportions(assignment, sign: 1);
        for (var bucket = 0; bucket < assignment.Held.Length; bucket++)
        {
            while (BitOperations.PopCount(assignment.Held[bucket]) > size)
            {
                assignment.Remove(bucket, supply.Largest(assignment.Givers(bucket)));
            }
        }
    }

    /// <summary>
    /// Adds holders until each bucket has <paramref name="size"/>. A preferred datacenter with a deficit is chosen first. If no candidate has a deficit, one of
    /// them exceeds its target.
    /// </summary>
    public void FillVacancies(int size)
    {
        var demand = new Proportions(assignment, sign: -1);
        for (var bucket = 0; bucket < assignment.Held.Length; bucket++)
        {
            while (BitOperations.PopCount(assignment.Held[bucket]) < size)
            {
                var best = demand.LargestPositive(assignment.Takers(bucket) & assignment.Preferred(bucket));
                assignment.Add(bucket, best >= 0 ? best : demand.Largest(assignment.Takers(bucket)));
            }
        }
    }

    /// <summary>
    /// Lets each datacenter with a deficit take over buckets in its preferred order. The donor is the holder with the largest fraction of its surplus
    /// remaining. A bucket is skipped if none of its holders has a surplus.
    /// </summary>
    /// <param name="preferredBuckets">Returns all buckets in the order in which a slot takes them.</param>
    public void MoveDirectly(Func<int, int[]> preferredBuckets)
    {
        var supply = new Proportions(assignment, sign: 1);
        for (var receiver = 0; receiver < assignment.Slots; receiver++)
        {
            if (assignment.Surplus(receiver) < 0)
            {
                Take(receiver, preferredBuckets(receiver), supply);
            }
        }
    }

    private void Take(int receiver, int[] buckets, Proportions supply)
    {
        foreach (var bucket in buckets)
        {
            if (assignment.Surplus(receiver) >= 0)
            {
                return;
            }

            var isTaker = (assignment.Takers(bucket) & assignment.Preferred(bucket) & (1UL << receiver)) != 0;
            var donor = isTaker ? supply.LargestPositive(assignment.Givers(bucket) & assignment.Original(bucket)) : -1;
            if (donor >= 0)
            {
                assignment.Replace(bucket, donor, receiver);
            }
        }
    }

    /// <summary>Tracks the remaining fraction of each slot's initial surplus (sign 1) or deficit (sign -1).</summary>
    private readonly struct Proportions
    {
        private readonly Assignment _assignment;
        private readonly int _sign;
        private readonly int[] _initial;

        public Proportions(Assignment assignment, int sign)
        {
            _assignment = assignment;
            _sign = sign;
            _initial = new int[assignment.Slots];
            for (var slot = 0; slot < _initial.Length; slot++)
            {
                _initial[slot] = Math.Max(1, sign * assignment.Surplus(slot));
            }
        }

        /// <summary>Returns the candidate with the largest remaining fraction, even if it is negative. Ties go to the lower slot.</summary>
        public int Largest(ulong candidates)
        {
            var best = -1;
            for (var rest = candidates; rest != 0; rest &= rest - 1)
            {
                var slot = BitOperations.TrailingZeroCount(rest);
                if (best < 0 || (long)Left(slot) * _initial[best] > (long)Left(best) * _initial[slot])
                {
                    best = slot;
                }
            }

            return best;
        }

        /// <summary>Returns the candidate with the largest remaining fraction; -1 if no fraction is positive.</summary>
        public int LargestPositive(ulong candidates) => Largest(candidates) is var best and >= 0 && Left(best) > 0 ? best : -1;

        private int Left(int slot) => _sign * _assignment.Surplus(slot);
    }
}
