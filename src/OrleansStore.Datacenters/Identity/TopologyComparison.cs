using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Compares the topology that a store was created with to the settings of a later start.</summary>
internal static class TopologyComparison
{
    /// <summary>Returns one phrase with both values for each difference. The list is empty if there is none.</summary>
    public static IReadOnlyList<string> Differences(Topology stored, Topology configured)
    {
        List<string> differences = [];

        // Settings without a count accept any. Another silo on the same database may have stored one since they were read.
        Compare("bucket count", Buckets(stored), Buckets(configured.DefaultGrows ? stored : configured));
        Compare("primary datacenter", Primary(stored), Primary(configured));
        Compare("replication factor", $"{stored.Goal.ReplicationFactor}", $"{configured.Goal.ReplicationFactor}");
        Compare("datacenters", Datacenters(stored), Datacenters(configured));
        return differences;

        void Compare(string fact, string created, string setting)
        {
            if (created != setting)
            {
                differences.Add($"{fact} differs: the store has {created}, but the settings specify {setting}");
            }
        }
    }

    private static string Buckets(Topology topology) => PeerIdentity.DescribeBuckets(PeerIdentity.BucketCountOf(topology));

    private static string Primary(Topology topology) => topology.Find(topology.Goal.PrimaryDatacenter)?.Name ?? "none (assigned by the ring)";

    private static string Datacenters(Topology topology) =>
        string.Join(' ', topology.Datacenters.Select(datacenter =>
            $"{datacenter.Name}={datacenter.Id}{(datacenter.Weight == 1 ? string.Empty : $" (weight {datacenter.Weight})")}"));
}
