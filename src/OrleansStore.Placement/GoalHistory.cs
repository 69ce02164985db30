using System.Collections.Immutable;

namespace OrleansStore.Placement;

/// <summary>Shortens the list of past goals without changing the founders of any bucket.</summary>
/// <remarks>
/// A replica applies the membership changes in its log to the founding members of its bucket, so those must stay the same for the life of the bucket.
/// The founders of the default keyspace follow from the first goal, which is always kept. Those of another keyspace follow from all goals up to its
/// creation, so they are recorded in the keyspace before these goals are dropped. The wanted placement may change, because buckets follow it through
/// ordinary membership changes.
/// </remarks>
internal static class GoalHistory
{
    /// <summary>Returns a topology of the same epoch with as few past goals as possible. It is only a basis for the next epoch and is never stored.</summary>
    /// <param name="topology">The topology in force.</param>
    /// <param name="placement">The placement of <paramref name="topology"/>.</param>
    public static Topology Shorten(Topology topology, PlacementMap placement)
    {
        ImmutableArray<Keyspace> keyspaces = [.. topology.Keyspaces.Select(keyspace => Detach(topology, keyspace, placement))];
        var pastGoals = topology.PastGoals[..Math.Min(1, topology.PastGoals.Length)];
        var keyspaceSet = topology.KeyspaceSet with { All = keyspaces };
        return new Topology(
            topology.Epoch, topology.BucketCount, topology.LastDatacenter, topology.Datacenters, topology.Goal, pastGoals, keyspaceSet, topology.AccessMode,
            topology.SiloTable);
    }

    /// <summary>Makes the founders of a keyspace independent of the goals.</summary>
    private static Keyspace Detach(Topology topology, Keyspace keyspace, PlacementMap placement)
    {
        if (keyspace.FoundingGoal == 0 || keyspace.State != KeyspaceState.Active || !keyspace.FoundingLayout.IsRing)
        {
            return keyspace with { FoundingGoal = 0 };
        }

        var goal = keyspace.FoundingGoal < topology.PastGoals.Length ? topology.PastGoals[keyspace.FoundingGoal] : topology.Goal;
        var count = goal.Datacenters.Length;
        if (goal.ReplicasPerBucket == count)
        {
            // Every datacenter founded every bucket. A layout says the same in fewer bytes.
            return keyspace with
            {
                FoundingGoal = 0,
                FoundingLayout = new KeyspaceLayout([.. goal.Datacenters.Select(static datacenter => datacenter.Id)], []),
                FewestVoters = keyspace.FewestVoters == 0 ? count : Math.Min(keyspace.FewestVoters, count),
            };
        }

        return keyspace with { FoundingGoal = 0, FounderTable = ListFounders(keyspace, placement) };
    }

    private static ImmutableArray<byte> ListFounders(Keyspace keyspace, PlacementMap placement)
    {
        var table = ImmutableArray.CreateBuilder<byte>();
        for (uint number = 0; number < keyspace.BucketCount.Value; number++)
        {
            foreach (var datacenter in placement.FoundersOf(new BucketId(number) { Keyspace = keyspace.Id }))
            {
                table.Add((byte)keyspace.Founders.IndexOf(keyspace.FounderOf(datacenter)));
            }
        }

        return table.ToImmutable();
    }
}
