using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Opens the doublings of keyspaces, and reports their progress. The leaders of the buckets carry them out.</summary>
internal sealed class SplitControl(BucketSilo local, TopologyAgreement agreement, IStoreStatusSource status) : ISplitControl
{
    // A silo may be dividing this many large buckets at once: one for each of three leaders, and one whose old tables are not deleted yet.
    private const int ConcurrentDivisions = 4;

    public SplitStatus Describe(string keyspace) => Describe(local.Placement, keyspace);

    public async Task<SplitStatus> SplitAsync(string keyspace, int buckets, bool isDryRun, CancellationToken cancellationToken)
    {
        var map = local.Placement;
        var next = Order(map.Topology, keyspace, buckets);
        if (!ReferenceEquals(next, map.Topology))
        {
            await LevelGate.RequireAsync(status, local.Time, FeatureLevels.Trimming, "A split", cancellationToken);
            await RequireSpaceAsync(map.Topology, IdOf(next, keyspace));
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

    private static int WantedCountOf(Topology topology, KeyspaceId id) =>
        topology.CountOf(id).Value << (topology.SplitPlanOf(id).Wanted - topology.SplitPlanOf(id).Done);

    private static Topology Order(Topology topology, string name, int buckets)
    {
        var id = IdOf(topology, name);
        var (plan, present, wanted) = (topology.SplitPlanOf(id), topology.CountOf(id), WantedCountOf(topology, id));
        if (buckets == wanted)
        {
            return topology;
        }

        var others = id == KeyspaceId.Default ? 0 : topology.Keyspaces.Sum(each => WantedCountOf(topology, each.Id)) - wanted;
        var error = !BucketCount.TryCreate(buckets, out var count) || buckets > Topology.MaxKeyspaceBuckets
                ? $"The number of buckets must be a power of two up to {Topology.MaxKeyspaceBuckets}, but {buckets} was requested."
            : buckets < wanted ? $"The keyspace {name} {(plan.IsOpen ? "is being split into" : "has")} {wanted} buckets, and buckets cannot be merged."
            : present.Value == 1 ? $"The keyspace {name} has one bucket, which promises one order for all its keys. It cannot be split."
            : others + buckets > Topology.MaxKeyspaceBuckets
                ? $"The other keyspaces have {others} buckets, and all together may have at most {Topology.MaxKeyspaceBuckets}."
            : topology.FindRestore(id) is not null ? $"The keyspace {name} is being restored. Split it afterwards."
            : null;
        return error is null
            ? topology.Renew().AmendWithPlan(id, plan with { Wanted = (byte)(plan.Done + count.Log2 - present.Log2) })
            : throw new StoreException(ErrorCode.BadRequest, error);
    }

    private async Task RequireSpaceAsync(Topology topology, KeyspaceId id)
    {
        foreach (var (silo, load) in await LoadSurvey.AskAsync(local, topology.Silos))
        {
            var needed = load.Replicas.Where(replica => BucketId.TryUnpack(replica.Bucket, out var bucket) && bucket.Keyspace == id)
                .Select(static replica => replica.Bytes).OrderDescending().Take(ConcurrentDivisions).Sum();
            if (needed > load.FreeBytes)
            {
                throw new StoreException(
                    ErrorCode.DiskFull,
                    $"The split needs {(needed >> 20) + 1} MiB on {topology.NameOf(silo)}, which has {load.FreeBytes >> 20} MiB above its reserve.");
            }
        }
    }

    private SplitStatus Describe(PlacementMap whole, string name)
    {
        var map = whole.In(IdOf(whole.Topology, name))!;
        var voters = map.Buckets.Where(map.IsSplitting).SelectMany(bucket => map.SilosOf(bucket).ToArray()).Distinct().ToList();
        var obstacle = voters.Find(silo => !local.IsReachable(silo) || !local.HasRoom(silo));
        var reason = obstacle != SiloId.None
                ? $"{map.Topology.NameOf(obstacle)} {(local.IsReachable(obstacle) ? "is short of disk space or memory" : "cannot be reached")}."
            : voters.Count > 0 && local.Contents.BackupTime is not null ? "A backup is running."
            : null;
        var plan = map.Topology.SplitPlanOf(map.Keyspace);
        return new SplitStatus(map.BucketCount.Value, WantedCountOf(map.Topology, map.Keyspace), local.Topology.Children.CountIn(map), reason)
        {
            SplitBytes = plan.SplitBytes,
            MaxBuckets = plan.BucketLimit,
        };
    }
}
