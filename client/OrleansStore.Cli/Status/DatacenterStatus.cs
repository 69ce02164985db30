using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Cli.Status;

/// <summary>The body of <c>/v1/status</c>: one datacenter's view of the store.</summary>
/// <param name="Datacenter">Its name.</param>
/// <param name="StoreId">The id of the store, or null before the store is created.</param>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Datacenters">All datacenters of the store.</param>
/// <param name="Links">Its links to others.</param>
/// <param name="Buckets">The buckets.</param>
internal sealed record DatacenterStatus(
    string Datacenter, string? StoreId, ulong Epoch, IReadOnlyList<DatacenterName> Datacenters, IReadOnlyList<LinkView> Links,
    IReadOnlyList<BucketView> Buckets)
{
    /// <summary>Whether the datacenter is ready for requests, or null if its release does not report that.</summary>
    public bool? Ready { get; init; }

    /// <summary>Warnings, and the reasons why it is not ready. Empty if its release does not report them.</summary>
    // The serializer sets a missing member to null, whatever its default, so the getter handles null.
    [AllowNull]
    public IReadOnlyList<ReasonView> Reasons
    {
        get => field ?? [];
        init;
    }

    /// <summary>The keyspaces other than the default one, or null if there are none.</summary>
    public IReadOnlyList<KeyspaceView>? Keyspaces { get; init; }

    /// <summary>How many buckets it leads.</summary>
    public int LedCount => Buckets.Count(bucket => bucket.State == "leader");

    /// <summary>How many buckets it should lead.</summary>
    public int PrimaryCount => Buckets.Count(bucket => bucket.Primary == Datacenter);

    /// <summary>The number of its replicas in each state.</summary>
    public IEnumerable<(string State, int Count)> States =>
        Buckets.GroupBy(bucket => bucket.State).Select(group => (group.Key, group.Count())).OrderBy(state => state.Key, StringComparer.Ordinal);
}
