using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Orders the doubling of a growing keyspace while the local disk still has room for it. Every silo runs it.</summary>
/// <remarks>A silo keeps space free to rewrite its largest bucket, so a few large buckets would fill a disk that holds 64 small ones.</remarks>
internal sealed partial class SpaceDoubling(BucketSilo local, TopologyAgreement agreement, ILogger logger)
{
    // Writers can use up the room on a small disk within seconds.
    private static readonly TimeSpan TightInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<KeyspaceId, (MonotonicTime RetryAt, MonotonicTime WarnAt)> _refused = [];

    public Worker Start(WorkGroup work) => work.Start("keyspace-space", new Pacing(TightInterval, TightInterval, Interval), StepAsync);

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        var pause = Worker.UntilWoken;
        foreach (var id in local.Placement.Topology.KeyspaceSet.Splits.Keys.OrderBy(static each => each.Value))
        {
            if (local.Placement.In(id) is { Grows: true, BucketCount.Value: < SplitPlan.Slots } map && local.Storage.Statistics.Space is var space)
            {
                var maxBytes = BucketShare.MaxRecordBytes(space.AvailableBytes - space.MinReserveBytes, space.MinReserveBytes);
                var isTight = space.VolumeBytes > 0 && maxBytes < SplitPlan.GrowthBytes;
                pause = isTight ? TightInterval : Interval;
                if (isTight && local.Now >= _refused.GetValueOrDefault(id).RetryAt)
                {
                    await OrderIfLargerAsync(map, maxBytes, stopping);
                }
            }
        }

        return pause;
    }

    private async Task OrderIfLargerAsync(PlacementMap map, long maxBytes, CancellationToken stopping)
    {
        var (plan, count) = (map.Topology.SplitPlanOf(map.Keyspace), 2 * map.BucketCount.Value);
        var own = map.Buckets.Where(bucket => map.IsHeldBy(bucket, local.Local)).ToList();
        if (plan.IsOpen || count > plan.BucketLimit || map.Topology.FindRestore(map.Keyspace) is not null
            || own.Count(bucket => local.RecordBytesOf(bucket, plan.Done) > maxBytes) <= own.Count / 2)
        {
            return;
        }

        // Most of all buckets must be large, because no split divides one partition key.
        var loads = await LoadSurvey.AskAsync(local, map.Topology.Silos);
        var large = loads.SelectMany(static load => load.Value.Replicas).Where(each => each.Bytes > maxBytes).Select(static each => each.Bucket).ToHashSet();
        var (name, warnAt) = (map.KeyspaceOf(map.Buckets.First())?.Name ?? Keyspace.DefaultName, _refused.GetValueOrDefault(map.Keyspace).WarnAt);
        if (map.Buckets.Count(bucket => large.Contains(bucket.Packed)) <= map.BucketCount.Value / 2)
        {
            _refused[map.Keyspace] = (local.Now + Interval, warnAt);
            return;
        }

        try
        {
            // The proposal holds only for this epoch, so it cannot cancel a larger split that an operator has just ordered.
            SplitControl.RequireSpace(map.Topology, map.Keyspace, loads);
            var next = ReplicaMemory.Require(map.Topology, SplitControl.Order(map.Topology, name, count), local);
            if (next.Equals(await agreement.ProposeAsync(next, stopping)))
            {
                LogOrdered(logger, name, count);
            }
        }
        catch (StoreException refusal) when (!refusal.IsTransient)
        {
            if (local.Now >= warnAt)
            {
                warnAt = local.Now + WarningInterval;
                LogRefused(logger, name, refusal.Message);
            }

            _refused[map.Keyspace] = (local.Now + Interval, warnAt);
        }
    }

    [LoggerMessage(6718, LogLevel.Information, "The buckets of keyspace {Keyspace} are large for the free disk space, so they are split into {Count}")]
    private static partial void LogOrdered(ILogger logger, string keyspace, int count);

    [LoggerMessage(6719, LogLevel.Warning, "The buckets of keyspace {Keyspace} are large for the free disk space, but cannot be split. {Reason}")]
    private static partial void LogRefused(ILogger logger, string keyspace, string reason);
}
