namespace OrleansStore.Placement.Rings;

/// <summary>The weighted share of primaries and of replicas that a goal gives each datacenter.</summary>
internal static class WeightedShares
{
    /// <summary>One share per datacenter of <paramref name="goal"/>; they add up to <paramref name="bucketCount"/>.</summary>
    public static Share[] OfPrimaries(PlacementGoal goal, int bucketCount)
    {
        if (goal.PrimaryDatacenter != DatacenterId.None)
        {
            return [.. goal.Datacenters.Select(datacenter => Share.Of(datacenter.Id == goal.PrimaryDatacenter ? bucketCount : 0))];
        }

        var totalWeight = goal.Datacenters.Sum(datacenter => (long)datacenter.Weight);
        return [.. goal.Datacenters.Select(datacenter => Share.Of((long)datacenter.Weight * bucketCount, totalWeight))];
    }

    /// <summary>
    /// Returns one share per datacenter of <paramref name="goal"/>. The shares add up to the bucket count times the replicas per bucket, and none exceeds the
    /// bucket count.
    /// </summary>
    /// <remarks>
    /// The algorithm is water-filling. A datacenter holds at most one replica of a bucket, so its share is capped at the bucket count, and the excess is
    /// divided among the others by weight. A datacenter that is the primary of all buckets holds every bucket regardless of its weight.
    /// </remarks>
    public static Share[] OfReplicas(PlacementGoal goal, int bucketCount)
    {
        var datacenters = goal.Datacenters;
        var isFull = new bool[datacenters.Length];
        long places = goal.ReplicasPerBucket;
        long openWeight = datacenters.Sum(datacenter => (long)datacenter.Weight);
        for (var i = 0; i < datacenters.Length; i++)
        {
            if (datacenters[i].Id == goal.PrimaryDatacenter)
            {
                Fill(i);
            }
        }

        // Capping one datacenter leaves more replicas for the others, which may bring another to the cap. Repeat until nothing changes, which takes at most one
        // round per datacenter.
        for (var hasChanged = true; hasChanged;)
        {
            hasChanged = false;
            for (var i = 0; i < datacenters.Length; i++)
            {
                if (!isFull[i] && places > 0 && places * datacenters[i].Weight >= openWeight)
                {
                    Fill(i);
                    hasChanged = true;
                }
            }
        }

        return [.. datacenters.Select((datacenter, i) => isFull[i] ? Share.Of(bucketCount) : Share.Of(places * bucketCount * datacenter.Weight, openWeight))];

        void Fill(int i)
        {
            isFull[i] = true;
            places--;
            openWeight -= datacenters[i].Weight;
        }
    }
}
