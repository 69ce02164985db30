using OrleansStore.Placement.Hashing;

namespace OrleansStore.Placement.Rings;

/// <summary>
/// The ring tokens of one datacenter. Token <c>t</c> ends the arc <c>(previous token, t]</c>. The ring is the 64-bit hash space, which wraps around.
/// </summary>
/// <remarks>
/// A bucket's position on the ring is its first hash value. The token of virtual node <c>v</c> depends only on the ring, the datacenter's number and <c>v</c>,
/// so a change of weight adds or removes tokens but never moves one.
/// </remarks>
internal sealed class VirtualNodes
{
    /// <summary>How many virtual nodes a datacenter of average weight has.</summary>
    public const int Average = 512;

    private const int Min = 64;
    private const int Max = 4096;

    // The ASCII bytes "OrleansStorering", so that tokens use a different hash key than record keys.
    private const ulong Key0 = KeyPlacement.Key0;
    private const ulong Key1 = 0x676e697265726f74UL;

    private readonly BucketCount _bucketCount;
    private readonly ulong[] _tokens;

    /// <summary>Creates the virtual nodes from the given tokens, in node order.</summary>
    internal VirtualNodes(BucketCount bucketCount, ulong[] tokens)
    {
        _bucketCount = bucketCount;
        _tokens = tokens;
    }

    /// <summary>Places the virtual nodes of a datacenter. Their number is <see cref="Average"/> times its weight, divided by the average weight.</summary>
    /// <param name="bucketCount">The number of buckets on the ring.</param>
    /// <param name="goal">The goal with all datacenters and weights.</param>
    /// <param name="slot">The position of the datacenter in the goal.</param>
    /// <param name="ring">The ring to use. Each ring has independent tokens.</param>
    public static VirtualNodes Of(BucketCount bucketCount, PlacementGoal goal, int slot, Ring ring)
    {
        var datacenter = goal.Datacenters[slot];
        var totalWeight = goal.Datacenters.Sum(each => (long)each.Weight);
        var tokens = new ulong[(int)Math.Clamp((long)Average * goal.Datacenters.Length * datacenter.Weight / totalWeight, Min, Max)];
        for (var node = 0; node < tokens.Length; node++)
        {
            tokens[node] = SipHash24.Hash(Key0, Key1, ((ulong)ring << 48) | ((ulong)datacenter.Id.Value << 32) | (uint)node, []);
        }

        return new VirtualNodes(bucketCount, tokens);
    }

    /// <summary>
    /// Returns all buckets in the order in which this datacenter takes them. Each virtual node first takes the bucket that contains its token. It then extends
    /// its arc backwards by one bucket per round until it reaches the previous arc.
    /// </summary>
    public int[] PreferredBuckets()
    {
        var count = _bucketCount.Value;
        var order = new int[count];
        var isTaken = new bool[count];
        var taken = 0;
        var arcs = new List<int>(_tokens.Length);
        foreach (var token in _tokens)
        {
            var bucket = (int)new KeyHash(token).BucketOf(_bucketCount).Number;
            if (!isTaken[bucket])
            {
                isTaken[bucket] = true;
                order[taken++] = bucket;
                arcs.Add(bucket);
            }
        }

        while (taken < count)
        {
            var growing = 0;
            for (var i = 0; i < arcs.Count; i++)
            {
                var bucket = (arcs[i] - 1) & (count - 1);
                if (!isTaken[bucket])
                {
                    isTaken[bucket] = true;
                    order[taken++] = bucket;
                    arcs[growing++] = bucket;
                }
            }

            arcs.RemoveRange(growing, arcs.Count - growing);
        }

        return order;
    }

    /// <summary>Returns the clockwise distance from each bucket's position to the next token; 0 if a token is at that position.</summary>
    public ulong[] Distances()
    {
        // Only the first token in each bucket matters. Finding those is much cheaper than sorting all.
        var firsts = new ulong?[_bucketCount.Value];
        foreach (var token in _tokens)
        {
            ref var first = ref firsts[new KeyHash(token).BucketOf(_bucketCount).Number];
            first = Math.Min(token, first ?? token);
        }

        var distances = new ulong[_bucketCount.Value];
        var next = _tokens.Min();
        for (var bucket = distances.Length - 1; bucket >= 0; bucket--)
        {
            // Shift in two steps. With a single bucket, the total shift is 64, which the processor would treat as 0.
            var position = (ulong)bucket << (63 - _bucketCount.Log2) << 1;
            next = firsts[bucket] ?? next;
            distances[bucket] = unchecked(next - position);
        }

        return distances;
    }
}
