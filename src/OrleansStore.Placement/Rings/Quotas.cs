using OrleansStore.Diagnostics;

namespace OrleansStore.Placement.Rings;

/// <summary>The number of replicas or primaries that each datacenter should have, which is its share rounded up or down.</summary>
/// <remarks>
/// The rounding minimizes changes to the current counts. A datacenter whose count already equals its share rounded up or down keeps that count if the total
/// allows it. The remaining buckets are assigned by largest fractional part, then by lowest datacenter number.
/// </remarks>
internal sealed class Quotas
{
    private Quotas(int[] min, int[] max, int[] wanted)
    {
        Min = min;
        Max = max;
        Wanted = wanted;
    }

    /// <summary>The minimum count for each datacenter of the goal.</summary>
    public int[] Min { get; }

    /// <summary>The maximum count for each datacenter of the goal.</summary>
    public int[] Max { get; }

    /// <summary>
    /// The target count for each datacenter of the goal. The targets add up to the total. Another count within the bounds is used if it saves a move.
    /// </summary>
    public int[] Wanted { get; }

    /// <summary>Computes the quotas of primaries.</summary>
    /// <param name="goal">The goal.</param>
    /// <param name="bucketCount">How many buckets there are.</param>
    /// <param name="current">How many primaries each datacenter of the goal has now.</param>
    public static Quotas OfPrimaries(PlacementGoal goal, int bucketCount, ReadOnlySpan<int> current)
    {
        var shares = WeightedShares.OfPrimaries(goal, bucketCount);
        int[] min = [.. shares.Select(share => share.Floor)];
        var max = MaxPrimaries(shares, WeightedShares.OfReplicas(goal, bucketCount), bucketCount * goal.ReplicasPerBucket, current);
        return new Quotas(min, max, Round(shares, min, max, current, bucketCount));
    }

    /// <summary>Computes the quotas of replicas.</summary>
    /// <param name="goal">The goal.</param>
    /// <param name="bucketCount">How many buckets there are.</param>
    /// <param name="current">How many replicas each datacenter of the goal has now.</param>
    /// <param name="primaries">The number of primaries that each datacenter will have, which is a lower bound on its replicas.</param>
    public static Quotas OfReplicas(PlacementGoal goal, int bucketCount, ReadOnlySpan<int> current, int[] primaries)
    {
        var shares = WeightedShares.OfReplicas(goal, bucketCount);
        int[] min = [.. shares.Select((share, i) => Math.Max(share.Floor, primaries[i]))];
        int[] max = [.. shares.Select(share => share.Ceiling)];
        return new Quotas(min, max, Round(shares, min, max, current, bucketCount * goal.ReplicasPerBucket));
    }

    /// <summary>
    /// Rounds shares to integers within the bounds, so that they add up to <paramref name="total"/> and stay as close to <paramref name="current"/> as
    /// possible.
    /// </summary>
    internal static int[] Round(ReadOnlySpan<Share> shares, ReadOnlySpan<int> min, ReadOnlySpan<int> max, ReadOnlySpan<int> current, int total)
    {
        var quotas = new int[shares.Length];
        var sum = 0;
        for (var i = 0; i < quotas.Length; i++)
        {
            quotas[i] = Math.Clamp(current[i], min[i], max[i]);
            sum += quotas[i];
        }

        for (; sum < total; sum++)
        {
            quotas[Best(shares, quotas, max, sign: 1)]++;
        }

        for (; sum > total; sum--)
        {
            quotas[Best(shares, quotas, min, sign: -1)]--;
        }

        return quotas;
    }

    /// <summary>The datacenter with the largest (sign 1) or smallest (sign -1) fractional part among those that are not at their bound.</summary>
    private static int Best(ReadOnlySpan<Share> shares, ReadOnlySpan<int> quotas, ReadOnlySpan<int> bound, int sign)
    {
        var best = -1;
        for (var i = 0; i < quotas.Length; i++)
        {
            // All fractional shares have the same denominator, so their remainders can be compared directly.
            if (quotas[i] != bound[i] && (best < 0 || sign * shares[i].Remainder > sign * shares[best].Remainder))
            {
                best = i;
            }
        }

        Invariant.Check(best >= 0, $"no quota can change by {sign}; datacenters={quotas.Length}");
        return best;
    }

    /// <summary>
    /// Returns the shares of primaries rounded up. A datacenter whose share of replicas is below one gets 0 instead if no replica is left for it.
    /// </summary>
    /// <remarks>
    /// This matters only if many datacenters share few buckets. If a datacenter's share of replicas is at least one, that share rounded down covers its share
    /// of primaries rounded up. (With two or more replicas per bucket, its share of replicas is at least twice its share of primaries.) Among the other
    /// datacenters, only as many can become a primary as there are replicas left. Their shares add up to no more than that number, so the primaries still fit.
    /// Current primaries are chosen first, then the datacenters with the larger share.
    /// </remarks>
    private static int[] MaxPrimaries(Share[] primaries, Share[] replicas, int replicaCount, ReadOnlySpan<int> current)
    {
        int[] max = [.. primaries.Select(share => share.Ceiling)];
        var left = replicaCount - replicas.Sum(share => share.Floor);
        var keys = current.ToArray();
        var small = Enumerable.Range(0, max.Length).Where(i => replicas[i].Floor == 0 && max[i] > 0);
        foreach (var i in small.OrderByDescending(i => keys[i]).ThenByDescending(i => primaries[i].Remainder).Skip(left))
        {
            max[i] = 0;
        }

        return max;
    }
}
