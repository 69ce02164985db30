using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Service.Status;

/// <summary>A keyspace as its users see it.</summary>
/// <param name="Id">Its number, which never changes and is never used again.</param>
/// <param name="Name">Its name.</param>
/// <param name="Buckets">How many buckets it has, for ever. With one there is one order over all its keys.</param>
/// <param name="Primary">The name of the datacenter that leads its buckets; null where the ring spreads them.</param>
/// <param name="IsDeleting">Whether it is being deleted, and serves nobody any more.</param>
/// <param name="Changed">The epoch of the topology that brought it or changed it last.</param>
public sealed record KeyspaceStatus(KeyspaceId Id, string Name, int Buckets, string? Primary, bool IsDeleting, Epoch Changed)
{
    /// <summary>Whether the request that this answers has created it.</summary>
    public bool IsNew { get; init; }

    /// <summary>Whether <see cref="Primary"/> moves to where most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>What differs from a keyspace without a policy.</summary>
    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>Describes a keyspace of a topology.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="keyspace">One of its keyspaces; null for the default one.</param>
    public static KeyspaceStatus Of(Topology topology, Keyspace? keyspace)
    {
        ArgumentNullException.ThrowIfNull(topology);
        return keyspace is null
            ? new(KeyspaceId.Default, Keyspace.DefaultName, topology.BucketCount.Value, topology.Find(topology.Goal.PrimaryDatacenter)?.Name, IsDeleting: false, Epoch.None.Next)
            : new(keyspace.Id, keyspace.Name, keyspace.BucketCount.Value, topology.Find(keyspace.Primary)?.Name, keyspace.State == KeyspaceState.Deleting, keyspace.Changed)
            {
                FollowsCallers = keyspace.Rules.FollowsCallers,
                Policy = Describe(topology, keyspace.Layout, keyspace.Rules),
            };
    }

    private static KeyspacePolicy Describe(Topology topology, KeyspaceLayout layout, KeyspaceRules rules) => new()
    {
        Synchronous = NamesOf(topology, layout.Synchronous),
        Asynchronous = NamesOf(topology, layout.Asynchronous),
        Witness = topology.Find(layout.Witness)?.Name,
        Acknowledge = rules.AwaitsAllVoters ? Acknowledgement.AllSynchronous : null,
        DefaultTimeToLive = UnlessZero(rules.DefaultTimeToLive),
        History = UnlessZero(rules.HistoryAge),
        HistoryBytes = UnlessZero(rules.HistoryBytes),
        QuotaBytes = UnlessZero(rules.QuotaBytes),
        QuotaRequests = UnlessZero(rules.QuotaRequests),
    };

    private static string[]? NamesOf(Topology topology, ImmutableArray<DatacenterId> datacenters) =>
        datacenters.IsEmpty ? null : [.. datacenters.Select(id => topology.Find(id)?.Name).OfType<string>()];

    private static T? UnlessZero<T>(T value)
        where T : struct, IEquatable<T> => value.Equals(default) ? null : value;
}
