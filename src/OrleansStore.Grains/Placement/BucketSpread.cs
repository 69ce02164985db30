namespace OrleansStore.Grains.Placement;

/// <summary>Assigns buckets to places (silos) as evenly as possible, with few changes when a place is added or removed. It is a pure function.</summary>
/// <remarks>
/// Every bucket ranks the places by a hash of the bucket and the place (rendezvous hashing). Buckets choose in order, and skip a place that already has its
/// share, rounded up.
/// </remarks>
internal static class BucketSpread
{
    /// <summary>Assigns all buckets.</summary>
    /// <param name="buckets">The number of buckets. Must be positive.</param>
    /// <param name="places">
    /// A stable number for each place, such as a hash of its address. The numbers must be distinct, and there must be at least one.
    /// </param>
    /// <returns>An index into <paramref name="places"/> for each bucket number. The order of the places does not affect the assignment.</returns>
    public static int[] Assign(int buckets, ReadOnlySpan<ulong> places)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(buckets);
        ArgumentOutOfRangeException.ThrowIfZero(places.Length, nameof(places));
        var share = (buckets + places.Length - 1) / places.Length;
        var taken = new int[places.Length];
        var assigned = new int[buckets];
        for (var bucket = 0; bucket < buckets; bucket++)
        {
            var best = -1;
            for (var place = 0; place < places.Length; place++)
            {
                if (taken[place] < share && (best < 0 || Ranks(bucket, places[place], places[best])))
                {
                    best = place;
                }
            }

            taken[best]++;
            assigned[bucket] = best;
        }

        return assigned;
    }

    // Equal weights are extremely unlikely. The number of the place breaks the tie, so that every silo makes the same choice.
    private static bool Ranks(int bucket, ulong place, ulong other)
    {
        var (weight, otherWeight) = (Weight(bucket, place), Weight(bucket, other));
        return weight != otherWeight ? weight > otherWeight : place > other;
    }

    private static ulong Weight(int bucket, ulong place) => new SplitMix64(place ^ ((ulong)bucket * 0x9E37_79B9_7F4A_7C15)).NextUInt64();
}
