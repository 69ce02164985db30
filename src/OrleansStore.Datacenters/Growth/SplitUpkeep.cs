using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Closes the doublings that are complete, and orders those of the keyspaces whose buckets have grown large or busy. Every silo runs it.</summary>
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
        var whole = local.Placement;
        await CloseCompleteAsync(whole, stopping);
        await OrderDueAsync(local.Placement, stopping);
        await ReportProgressAsync(local.Placement);
        var plans = whole.Topology.KeyspaceSet.Splits;
        return plans.IsEmpty ? Worker.UntilWoken : plans.Values.Any(static plan => plan.IsOpen) ? OpenInterval : SizeInterval;
    }

    /// <summary>Updates the metrics, and asks the leaders for their reasons while no bucket splits.</summary>
    private async Task ReportProgressAsync(PlacementMap whole)
    {
        var (gauge, maps) = (local.Growth.Splits, ListKeyspaces(whole).ToList());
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

    private static IEnumerable<PlacementMap> ListKeyspaces(PlacementMap whole) =>
        whole.Topology.KeyspaceSet.Splits.Keys.OrderBy(static id => id.Value).Select(whole.In).OfType<PlacementMap>();

    private static SplitPlan PlanOf(PlacementMap map) => map.Topology.SplitPlanOf(map.Keyspace);

    private static string NameOf(PlacementMap map) => map.KeyspaceOf(map.Buckets.First())?.Name ?? Keyspace.DefaultName;

    /// <summary>A doubling is complete when every voter of every child has it. The same epoch opens the next one, if that was ordered.</summary>
    private async Task CloseCompleteAsync(PlacementMap whole, CancellationToken stopping)
    {
        // One silo proposes for each keyspace, so that fewer proposals compete.
        Topology? next = null;
        foreach (var map in ListKeyspaces(whole))
        {
            if (PlanOf(map) is { IsOpen: true } plan && local.HasSettled(map) && map.PrimaryOf(map.Buckets.First()) == local.Local)
            {
                next = (next ?? whole.Topology.Renew()).AmendWithPlan(map.Keyspace, plan with { Done = (byte)(plan.Done + 1), Spreads = true });
            }
        }

        await (next is null ? Task.CompletedTask : agreement.ProposeAsync(next, stopping));
    }

    /// <summary>Opens all doublings that are due in one epoch. The most overdue come first, in case the store has no room for all.</summary>
    private async Task OrderDueAsync(PlacementMap whole, CancellationToken stopping)
    {
        if (ListKeyspaces(whole).Where(MayBeDue).ToList() is not [_, ..] candidates)
        {
            return;
        }

        var loads = await LoadSurvey.AskAsync(local, whole.Topology.Silos);
        var replicas = loads.SelectMany(static load => load.Value.Replicas.Select(replica => KeyValuePair.Create((load.Key, replica.Bucket), replica)))
            .ToDictionary();
        var next = whole.Topology.Renew();
        List<PlacementMap> ordered = [];
        foreach (var map in candidates.Where(IsDue).OrderByDescending(FillOf))
        {
            if (TryOrder(next, map, loads) is { } amended)
            {
                next = amended;
                ordered.Add(map);
            }
        }

        // The proposal holds only for this epoch, so it cannot cancel a larger split that an operator has just ordered.
        if (ordered.Count > 0 && next.Equals(await agreement.ProposeAsync(next, stopping)))
        {
            foreach (var (name, count) in ordered.Select(static map => (NameOf(map), 2 * map.BucketCount.Value)))
            {
                LogOrdered(logger, name, count);
            }
        }

        IEnumerable<ReplicaLoad> ReplicasOf(PlacementMap map, BucketId bucket) =>
            map.SilosOf(bucket).ToArray().Select(silo => replicas.GetValueOrDefault((silo, bucket.Packed)));

        bool IsDue(PlacementMap map) => DoublingRule.Of(map, PlanOf(map)) is var rule
            && map.Buckets.Count(bucket => ReplicasOf(map, bucket).Any(rule.IsMetBy)) > map.BucketCount.Value / 2;

        double FillOf(PlacementMap map) =>
            map.Buckets.Average(bucket => ReplicasOf(map, bucket).Max(static each => each.Bytes)) / DoublingRule.Of(map, PlanOf(map)).Bytes;
    }

    private bool MayBeDue(PlacementMap map)
    {
        var plan = PlanOf(map);
        var rule = DoublingRule.Of(map, plan);
        if (plan.IsOpen || !rule.IsOn || 2 * map.BucketCount.Value > plan.BucketLimit || map.Topology.FindRestore(map.Keyspace) is not null)
        {
            return false;
        }

        // Most buckets must be large or busy, because no split divides one partition key. That is then also true of those on some silo, or it leads a busy one.
        var own = map.Buckets.Where(bucket => map.IsHeldBy(bucket, local.Local)).ToList();
        return own.Count(bucket => local.RecordBytesOf(bucket, plan.Done) > rule.Bytes) > own.Count / 2 || (rule.FollowsLoad && own.Exists(local.IsBusy));
    }

    /// <summary>Adds the doubling of a keyspace to the next topology. Returns null if it is refused.</summary>
    private Topology? TryOrder(Topology next, PlacementMap map, Dictionary<SiloId, SiloLoad> loads)
    {
        var name = NameOf(map);
        try
        {
            SplitControl.RequireSpace(map.Topology, map.Keyspace, loads);
            return ReplicaMemory.Require(next, next.AmendWithPlan(map.Keyspace, SplitControl.PlanFor(next, name, 2 * map.BucketCount.Value)!.Value), local);
        }
        catch (StoreException refusal) when (!refusal.IsTransient)
        {
            if (local.Now >= _quietUntil.GetValueOrDefault(map.Keyspace))
            {
                _quietUntil[map.Keyspace] = local.Now + RefusalInterval;
                LogRefused(logger, name, refusal.Message);
            }

            return null;
        }
    }

    [LoggerMessage(6711, LogLevel.Information, "The buckets of keyspace {Keyspace} have grown large or busy, so they are split into {Count}")]
    private static partial void LogOrdered(ILogger logger, string keyspace, int count);

    [LoggerMessage(6712, LogLevel.Warning, "The buckets of keyspace {Keyspace} have grown large or busy, but cannot be split. {Reason}")]
    private static partial void LogRefused(ILogger logger, string keyspace, string reason);
}
