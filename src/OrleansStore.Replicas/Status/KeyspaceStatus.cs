using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;

namespace OrleansStore.Service.Status;

/// <summary>A keyspace as its users see it.</summary>
/// <param name="Id">Its number, which never changes and is never used again.</param>
/// <param name="Name">Its name.</param>
/// <param name="Buckets">
/// Its number of buckets after the completed splits, but at least 64 if it grows. With one bucket, the changes of all its keys are totally ordered.
/// </param>
/// <param name="Primary">The name of the datacenter that leads its buckets; null if the ring spreads the leaders.</param>
/// <param name="IsDeleting">Whether it is being deleted and no longer serves requests.</param>
/// <param name="Changed">The topology epoch in which it was created or last changed.</param>
public sealed record KeyspaceStatus(KeyspaceId Id, string Name, int Buckets, string? Primary, bool IsDeleting, Epoch Changed)
{
    /// <summary>Whether the request that returned this status created the keyspace.</summary>
    public bool IsNew { get; init; }

    /// <summary>Whether <see cref="Primary"/> moves to where most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>The id of the backup from which it is being restored; null if it is not. It serves no records until the restore has ended.</summary>
    public string? RestoringFrom { get; init; }

    /// <summary>The settings that differ from the defaults.</summary>
    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>The number of buckets that a growing keyspace uses after its completed splits; null for any other keyspace.</summary>
    public int? BucketsInUse { get; init; }

    /// <summary>Whether the ring alone chooses its leaders, whatever the load.</summary>
    internal bool HasFixedRing { get; init; }

    /// <summary>The number of buckets that it has after the running split; null if none is running.</summary>
    internal int? SplittingTo { get; init; }

    internal VersionRules Versions { get; init; }

    /// <summary>Describes a keyspace of a topology.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="keyspace">One of its keyspaces; null for the default one.</param>
    public static KeyspaceStatus Of(Topology topology, Keyspace? keyspace)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var id = keyspace?.Id ?? KeyspaceId.Default;
        var (plan, buckets) = (topology.SplitPlanOf(id), topology.CountOf(id).Value);
        KeyspaceStatus status = keyspace is null
            ? new(id, Keyspace.DefaultName, buckets, topology.Find(topology.Goal.PrimaryDatacenter)?.Name, IsDeleting: false, topology.LastChangeOf(null))
            {
                Policy = Describe(topology, KeyspaceLayout.Ring, topology.RulesOf(null)),
            }
            : new(id, keyspace.Name, buckets, topology.Find(keyspace.Primary)?.Name, keyspace.State == KeyspaceState.Deleting, keyspace.Changed)
            {
                FollowsCallers = keyspace.Rules.FollowsCallers,
                Policy = Describe(topology, keyspace.Layout, keyspace.Rules),
            };
        return status with
        {
            Buckets = plan.Grows ? Math.Max(buckets, SplitPlan.Slots) : buckets,
            HasFixedRing = status.Primary is null && keyspace is { Rules: { HasAutomaticLeaders: false, FollowsCallers: false } },
            BucketsInUse = plan.Grows ? buckets : null,
            Versions = topology.RulesOf(keyspace).Versions,
            RestoringFrom = topology.FindRestore(id)?.Backup,
            SplittingTo = plan.IsOpen ? buckets << (plan.Wanted - plan.Done) : null,
            Policy = status.Policy with
            {
                SplitBytes = plan.SplitBytes == SplitPlan.DefaultSplitBytes ? null : UnlessZero(plan.SplitBytes),
                MaxBuckets = UnlessZero(plan.MaxBuckets),
            },
        };
    }

    private static KeyspacePolicy Describe(Topology topology, KeyspaceLayout layout, KeyspaceRules rules) => new()
    {
        Synchronous = NamesOf(topology, layout.Synchronous),
        Asynchronous = NamesOf(topology, layout.Asynchronous),
        Witness = topology.Find(layout.Witness)?.Name,
        Acknowledge = rules.AwaitsAllVoters ? Acknowledgement.AllSynchronous : null,
        Reads = rules.ReadsLocally ? ReadPolicy.Local : null,
        DefaultTimeToLive = UnlessZero(rules.DefaultTimeToLive),
        History = UnlessZero(rules.HistoryAge),
        HistoryBytes = UnlessZero(rules.HistoryBytes),
        QuotaBytes = UnlessZero(rules.QuotaBytes),
        QuotaRequests = UnlessZero(rules.QuotaRequests),
        FileCopies = UnlessZero(rules.FileCopies),
        InlineBytes = UnlessZero(rules.InlineBytes),
        Compression = rules.SkipsCompression ? false : null,
        QuotaFileBytes = UnlessZero(rules.QuotaFileBytes),
    };

    private static string[]? NamesOf(Topology topology, ImmutableArray<DatacenterId> datacenters) =>
        datacenters.IsEmpty ? null : [.. datacenters.Select(id => topology.Find(id)?.Name).OfType<string>()];

    private static T? UnlessZero<T>(T value)
        where T : struct, IEquatable<T> => value.Equals(default) ? null : value;
}
