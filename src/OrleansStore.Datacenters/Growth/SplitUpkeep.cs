using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Closes the doublings that are complete, and orders one when the buckets of a keyspace have grown large or busy. Every silo runs it.</summary>
internal sealed partial class SplitUpkeep(BucketSilo local, TopologyAgreement agreement, SplitControl control, ILogger logger)
{
    private static readonly TimeSpan OpenInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SizeInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<KeyspaceId, MonotonicTime> _quietUntil = [];
    private MonotonicTime _surveyedAt;

    public Worker Start(WorkGroup work) => work.Start("keyspace-splits", new Pacing(OpenInterval, OpenInterval, SizeInterval), StepAsync);

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        var (whole, pause) = (local.Placement, SizeInterval);
        foreach (var (id, plan) in whole.Topology.KeyspaceSet.Splits.OrderBy(static each => each.Key.Value))
        {
            if (whole.In(id) is { } map)
            {
                await (plan.IsOpen ? CloseIfCompleteAsync(map, plan, stopping) : OrderIfLargeAsync(map, plan, stopping));
                pause = plan.IsOpen ? OpenInterval : pause;
            }
        }

        await ReportProgressAsync(local.Placement);
        return whole.Topology.KeyspaceSet.Splits.IsEmpty ? Worker.UntilWoken : pause;
    }

    /// <summary>Updates the metrics, and asks the leaders for their reasons while no bucket splits.</summary>
    private async Task ReportProgressAsync(PlacementMap whole)
    {
        var (gauge, maps) = (local.Growth.Splits, whole.Topology.KeyspaceSet.Splits.Keys.Select(whole.In).OfType<PlacementMap>().ToList());
        gauge.Report(
            maps.Sum(map => SplitControl.WantedCountOf(map.Topology, map.Keyspace) - map.BucketCount.Value), maps.Sum(local.Topology.Children.CountIn));
        if (gauge.StalledFor < SizeInterval)
        {
            control.Obstacles = [];
        }
        else if (local.Now - _surveyedAt >= SizeInterval)
        {
            _surveyedAt = local.Now;
            var replicas = (await LoadSurvey.AskAsync(local, whole.Topology.Silos))
                .SelectMany(static load => load.Value.Replicas, static (load, replica) => (Silo: load.Key, Load: replica))
                .Where(static each => each.Load.SplitWaitsFor is not null)
                .ToLookup(
                    static each => each.Load.Bucket, static each => new SplitObstacle(each.Load.SplitWaitsFor!, each.Load.SplitLacksSpace ? each.Silo : null));
            control.Obstacles = maps.ToImmutableDictionary(
                static map => map.Keyspace,
                map => map.Buckets.SelectMany(bucket => replicas[bucket.Packed]).OrderBy(static each => each.FullSilo is null)
                    .FirstOrDefault(new SplitObstacle("The replicas are being divided or copied.")));
        }
    }

    /// <summary>A doubling is complete when every voter of every child has it. The same epoch opens the next one, if that was ordered.</summary>
    private async Task CloseIfCompleteAsync(PlacementMap map, SplitPlan plan, CancellationToken stopping)
    {
        // One silo proposes, so that proposals do not compete.
        if (local.HasSettled(map) && map.PrimaryOf(map.Buckets.First()) == local.Local)
        {
            var spreads = plan.Spreads || plan.Grows || ((IBucketClient)local).FeatureFloor >= FeatureLevels.GrowingKeyspaces;
            var closed = plan with { Done = (byte)(plan.Done + 1), Spreads = spreads };
            await agreement.ProposeAsync(map.Topology.Renew().AmendWithPlan(map.Keyspace, closed), stopping);
        }
    }

    private async Task OrderIfLargeAsync(PlacementMap map, SplitPlan plan, CancellationToken stopping)
    {
        var (count, rule) = (2 * map.BucketCount.Value, DoublingRule.Of(map, plan));
        if (!rule.IsOn || count > plan.BucketLimit || map.Topology.FindRestore(map.Keyspace) is not null)
        {
            return;
        }

        // Most buckets must be large or busy, because no split divides one partition key. That is then also true of those on some silo, or it leads a busy one.
        var own = map.Buckets.Where(bucket => map.IsHeldBy(bucket, local.Local)).ToList();
        if (own.Count(bucket => local.RecordBytesOf(bucket, plan.Done) > rule.Bytes) <= own.Count / 2 && !(rule.FollowsLoad && own.Exists(local.IsBusy)))
        {
            return;
        }

        var loads = await LoadSurvey.AskAsync(local, map.Topology.Silos);
        var replicas = loads.SelectMany(static load => load.Value.Replicas.Select(replica => KeyValuePair.Create((load.Key, replica.Bucket), replica)))
            .ToDictionary();
        var due = map.Buckets.Count(bucket => map.SilosOf(bucket).ToArray().Any(silo => rule.IsMetBy(replicas.GetValueOrDefault((silo, bucket.Packed)))));
        if (due <= map.BucketCount.Value / 2)
        {
            return;
        }

        var name = map.KeyspaceOf(map.Buckets.First())?.Name ?? Keyspace.DefaultName;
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
            if (local.Now >= _quietUntil.GetValueOrDefault(map.Keyspace))
            {
                _quietUntil[map.Keyspace] = local.Now + RefusalInterval;
                LogRefused(logger, name, refusal.Message);
            }
        }
    }

    [LoggerMessage(6711, LogLevel.Information, "The buckets of keyspace {Keyspace} have grown large or busy, so they are split into {Count}")]
    private static partial void LogOrdered(ILogger logger, string keyspace, int count);

    [LoggerMessage(6712, LogLevel.Warning, "The buckets of keyspace {Keyspace} have grown large or busy, but cannot be split. {Reason}")]
    private static partial void LogRefused(ILogger logger, string keyspace, string reason);
}
