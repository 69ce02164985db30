using OrleansStore.Placement;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Aims faults at the silos that a new topology gives work to. A move or a split is so brief that faults at random times rarely meet one.</summary>
internal sealed class AimedFaults(SimCluster cluster)
{
    private static readonly int[] MaxDelaysMs = [10, 100, 1_000];
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _notBefore;

    public void Observe(PlacementMap before, PlacementMap after)
    {
        var (world, random) = (cluster.World, cluster.World.Random);
        if (!cluster.IsHostile || world.Time < _notBefore || random.Next(100) >= cluster.Faults.AimedPercent)
        {
            return;
        }

        var involved = cluster.Datacenters.Where(each => after.AllBuckets.Any(bucket => Concerns(each.Id, bucket, before, after))).ToList();

        // The store goes on without an asynchronous copy, so only such a copy can miss a whole operation.
        var copies = involved.FindAll(each => after.AllBuckets.Any(bucket => after.LearnersOf(bucket).Contains(each.Id)));
        involved = copies.Count > 0 && random.Next(3) > 0 ? copies : involved;
        if (involved.Count > 0)
        {
            _notBefore = world.Time + MinInterval;
            world.After(world.Milliseconds(MaxDelaysMs[random.Next(MaxDelaysMs.Length)]), () => Strike(involved[random.Next(involved.Count)]));
        }
    }

    private static bool Concerns(DatacenterId silo, BucketId bucket, PlacementMap before, PlacementMap after) =>
        after.IsHeldBy(bucket, silo) != (before.Contains(bucket) && before.IsHeldBy(bucket, silo));

    /// <summary>Prefers the faults that last, because an operation outlives the others.</summary>
    private void Strike(SimDatacenter victim)
    {
        var random = cluster.World.Random;
        SimFaultKind[] kinds = [SimFaultKind.Outage, SimFaultKind.Destruction, SimFaultKind.Crowding, cluster.Faults.DrawKind(random)];
        cluster.Reached(
            "fault aimed at a change", cluster.IsHostile && kinds.OrderBy(_ => random.Next(1_000)).Any(kind => cluster.Nemesis.TryInject(kind, victim)));
    }
}
