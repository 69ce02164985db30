using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>The figures and descriptions that <c>ostore status</c> derives from the status of a datacenter.</summary>
internal static class StatusSummary
{
    /// <summary>Returns the name of the silo whose view the status is.</summary>
    public static string Name(this StatusAnswer status) => status.Silo ?? status.Datacenter;

    /// <summary>Returns the names of the silos of a datacenter.</summary>
    public static IReadOnlyList<string> SiloNames(this DatacenterEntry datacenter) => datacenter.Silos ?? [datacenter.Name];

    /// <summary>Returns how many buckets the silo leads.</summary>
    public static int LedCount(this StatusAnswer status) => status.Buckets.Count(static bucket => bucket.State == "leader");

    /// <summary>Returns how many buckets the silo should lead.</summary>
    public static int PrimaryCount(this StatusAnswer status) =>
        status.Buckets.Count(bucket => bucket.Primary == status.Datacenter && (status.Silo is null || bucket.State != "absent"));

    /// <summary>Returns the number of the datacenter's replicas in each state, ordered by state.</summary>
    public static Dictionary<string, int> States(this StatusAnswer status) =>
        status.Buckets.CountBy(static bucket => bucket.State).OrderBy(static state => state.Key, StringComparer.Ordinal).ToDictionary();

    /// <summary>Returns a description of the keyspace's problem and its remedy, or null if it has none.</summary>
    public static string? Trouble(this KeyspaceHealthEntry keyspace)
    {
        var unreachable = keyspace.Unreachable.Count > 0 ? string.Join(", ", keyspace.Unreachable) : null;
        return keyspace.State == KeyspaceAnswer.Deleting ? $"is being deleted; if that has stopped, repeat: ostore keyspace delete {keyspace.Name}"
            : keyspace.State == KeyspaceAnswer.Restoring ? "is being restored; if that has stopped, repeat the restore, or run: ostore restore --abort"
            : keyspace.WithoutMajority > 0
                ? $"takes no writes in {keyspace.WithoutMajority} of {keyspace.Buckets} buckets: bring back {unreachable ?? "the datacenters that are down"}"
            : unreachable is not null ? $"continues without {unreachable}"
            : null;
    }
}
