using System.Collections.Immutable;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Opens and cancels the doublings of keyspaces, and reports their progress. The leaders of the buckets carry them out.</summary>
internal sealed class SplitControl(BucketSilo local, TopologyAgreement agreement) : ISplitControl
{
    /// <summary>The reasons that the leaders have last given for the doublings that do not advance.</summary>
    public ImmutableDictionary<KeyspaceId, SplitObstacle> Obstacles { get; set; } = [];

    public SplitStatus Describe(string keyspace) => Describe(local.Placement, keyspace);

    public async Task<SplitStatus> SplitAsync(string keyspace, int buckets, bool isDryRun, CancellationToken cancellationToken)
    {
        var map = local.Placement;
        var next = ReplicaMemory.Require(map.Topology, Order(map.Topology, keyspace, buckets), local);
        if (!ReferenceEquals(next, map.Topology))
        {
            if (IdOf(next, keyspace) is var id && buckets > WantedCountOf(map.Topology, id))
            {
                RequireSpace(map.Topology, id, await LoadSurvey.AskAsync(local, map.Topology.Silos));
            }

            next = isDryRun ? next : await agreement.InTimeAsync(AgreeAsync, cancellationToken);
        }

        return Describe(ReferenceEquals(next, map.Topology) ? map : PlacementMap.Create(next), keyspace);

        async Task<Topology> AgreeAsync(CancellationToken token)
        {
            var chosen = await agreement.ChangeAsync(present => Order(present, keyspace, buckets), token);
            await agreement.AwaitReachableAsync(chosen.Epoch, token);
            return chosen;
        }
    }

    private static KeyspaceId IdOf(Topology topology, string name) =>
        name == Keyspace.DefaultName ? KeyspaceId.Default
        : KeyspacePlan.Find(topology, name) is { State: KeyspaceState.Active } found ? found.Id
        : throw new StoreException(ErrorCode.KeyspaceDeleting, $"The keyspace {name} is being deleted.");

    public static int WantedCountOf(Topology topology, KeyspaceId id) =>
        topology.CountOf(id).Value << (topology.SplitPlanOf(id).Wanted - topology.SplitPlanOf(id).Done);

    /// <summary>Returns the topology in which a keyspace is to have a number of buckets. A lower number than before cancels later doublings.</summary>
    public static Topology Order(Topology topology, string name, int buckets) =>
        PlanFor(topology, name, buckets) is { } plan ? topology.Renew().AmendWithPlan(IdOf(topology, name), plan) : topology;

    /// <summary>Returns the plan of a keyspace for that number; null if it has it already.</summary>
    public static SplitPlan? PlanFor(Topology topology, string name, int buckets)
    {
        var id = IdOf(topology, name);
        var (plan, present, wanted) = (topology.SplitPlanOf(id), topology.CountOf(id), WantedCountOf(topology, id));
        if (buckets == wanted)
        {
            return null;
        }

        var others = id == KeyspaceId.Default ? 0 : topology.Keyspaces.Sum(each => WantedCountOf(topology, each.Id)) - wanted;
        var error = !BucketCount.TryCreate(buckets, out var count) || buckets > Topology.MaxKeyspaceBuckets
                ? $"The number of buckets must be a power of two up to {Topology.MaxKeyspaceBuckets}, but {buckets} was requested."
            : buckets < present.Value ? $"The keyspace {name} {(plan.Grows ? "uses" : "has")} {present.Value} buckets, and buckets cannot be merged."
            : buckets == present.Value
                ? $"The doubling of {name} to {2 * buckets} buckets has begun, and buckets cannot be merged. Ask for {2 * buckets} to cancel any later ones."
            : topology.HasOneOrder(id) ? $"The keyspace {name} has one bucket, which promises one order for all its keys. It cannot be split."
            : others + buckets > Topology.MaxKeyspaceBuckets
                ? $"The other keyspaces have {others} buckets, and all together may have at most {Topology.MaxKeyspaceBuckets}."
            : topology.FindRestore(id) is not null ? $"The keyspace {name} is being restored. Split it afterwards."
            : null;
        return error is null
            ? plan with { Wanted = (byte)(plan.Done + count.Log2 - present.Log2) }
            : throw new StoreException(ErrorCode.BadRequest, error);
    }

    /// <summary>Refuses a split that could not begin. Each voter checks its space again for each bucket.</summary>
    public static void RequireSpace(Topology topology, KeyspaceId id, Dictionary<SiloId, SiloLoad> loads)
    {
        foreach (var (silo, load) in loads)
        {
            var needed = load.Replicas.Where(replica => BucketId.TryUnpack(replica.Bucket, out var bucket) && bucket.Keyspace == id)
                .Select(static replica => Math.Max(replica.Bytes, replica.StoredBytes)).DefaultIfEmpty().Max();
            var free = Math.Max(load.FreeBytes, load.AvailableBytes - load.ReserveBytes + load.RewriteBytes);
            if (needed > free && !load.IsSpaceUnknown)
            {
                throw new StoreException(
                    ErrorCode.DiskFull,
                    $"The split needs {(needed >> 20) + 1} MiB on {topology.NameOf(silo)}, which has {free >> 20} MiB above its reserve.");
            }
        }
    }

    private SplitStatus Describe(PlacementMap whole, string name)
    {
        var map = whole.In(IdOf(whole.Topology, name))!;
        var voters = map.Buckets.Where(map.IsSplitting).SelectMany(bucket => map.SilosOf(bucket).ToArray()).Distinct().ToList();
        var obstacle = voters.Find(silo => !local.IsReachable(silo) || !local.HasRoom(silo));

        // A silo that is short of space may have reported how much it needs.
        var reported = Obstacles.GetValueOrDefault(map.Keyspace);
        var reason = obstacle != SiloId.None && !(local.IsReachable(obstacle) && reported.FullSilo == obstacle)
                ? $"{map.Topology.NameOf(obstacle)} {(local.IsReachable(obstacle) ? "is short of disk space or memory" : "cannot be reached")}."
            : voters.Count > 0 && local.Contents.BackupPausesSplits ? "A backup is running."
            : voters.Count > 0 ? reported.Text
            : null;
        var plan = map.Topology.SplitPlanOf(map.Keyspace);
        return new SplitStatus(map.BucketCount.Value, WantedCountOf(map.Topology, map.Keyspace), local.Topology.Children.CountIn(map), reason)
        {
            SplitBytes = plan.SplitBytes,
            GrowthBytes = DoublingRule.Of(map, plan) is { FollowsLoad: true } rule ? rule.Bytes : null,
            MaxBuckets = plan.BucketLimit,
        };
    }
}
