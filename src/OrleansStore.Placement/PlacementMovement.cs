namespace OrleansStore.Placement;

/// <summary>The work needed to change from one placement to another.</summary>
/// <param name="Primaries">Buckets whose primary datacenter differs: leaderships to transfer.</param>
/// <param name="Replicas">
/// The number of replicas to copy: for each bucket, the datacenters that hold it afterwards but not before. Dropped replicas and reordered datacenters do not
/// count.
/// </param>
public readonly record struct PlacementMovement(int Primaries, int Replicas)
{
    /// <summary>Compares two placements of the same store.</summary>
    /// <exception cref="ArgumentException">They differ in the number of buckets.</exception>
    public static PlacementMovement Between(PlacementMap before, PlacementMap after)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(after);
        var count = before.Topology.BucketCount;
        if (count != after.Topology.BucketCount)
        {
            throw new ArgumentException($"{count} buckets cannot be compared with {after.Topology.BucketCount}.", nameof(after));
        }

        var primaries = 0;
        var replicas = 0;
        foreach (var bucket in before.AllBuckets.Where(after.Contains))
        {
            primaries += before.PrimaryOf(bucket) != after.PrimaryOf(bucket) ? 1 : 0;
            replicas += CountNew(before, bucket, after.SilosOf(bucket)) + CountNew(before, bucket, after.LearnersOf(bucket));
        }

        return new PlacementMovement(primaries, replicas);
    }

    private static int CountNew(PlacementMap before, BucketId bucket, ReadOnlySpan<DatacenterId> holders)
    {
        var count = 0;
        foreach (var datacenter in holders)
        {
            count += before.IsHeldBy(bucket, datacenter) ? 0 : 1;
        }

        return count;
    }
}
