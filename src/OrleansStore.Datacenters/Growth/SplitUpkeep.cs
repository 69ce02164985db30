using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Closes the doublings that are complete, and orders one when the buckets of a keyspace have grown large. Every silo runs it.</summary>
internal sealed partial class SplitUpkeep(BucketSilo local, TopologyAgreement agreement, ISplitControl control, ILogger logger)
{
    private static readonly TimeSpan OpenInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SizeInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<KeyspaceId, MonotonicTime> _refusedUntil = [];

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

        return whole.Topology.KeyspaceSet.Splits.IsEmpty ? Worker.UntilWoken : pause;
    }

    /// <summary>A doubling is complete when every voter of every child has it. The same epoch opens the next one, if that was ordered.</summary>
    private async Task CloseIfCompleteAsync(PlacementMap map, SplitPlan plan, CancellationToken stopping)
    {
        // One silo proposes, so that proposals do not compete.
        if (local.HasSettled(map) && map.PrimaryOf(map.Buckets.First()) == local.Local)
        {
            await agreement.ProposeAsync(map.Topology.Renew().AmendWithPlan(map.Keyspace, plan with { Done = (byte)(plan.Done + 1) }), stopping);
        }
    }

    private async Task OrderIfLargeAsync(PlacementMap map, SplitPlan plan, CancellationToken stopping)
    {
        var count = 2 * map.BucketCount.Value;
        if (plan.SplitBytes == 0 || count == 2 || count > plan.BucketLimit || map.Topology.FindRestore(map.Keyspace) is not null
            || local.Now < _refusedUntil.GetValueOrDefault(map.Keyspace))
        {
            return;
        }

        // Hashing keeps buckets even, so the local ones are a fair sample. Most must be large, because no split divides one large partition key.
        var own = map.Buckets.Where(bucket => map.IsHeldBy(bucket, local.Local)).ToList();
        if (own.Count(bucket => local.RecordBytesOf(bucket, plan.Done) > plan.SplitBytes) <= own.Count / 2)
        {
            return;
        }

        var name = map.KeyspaceOf(map.Buckets.First())?.Name ?? Keyspace.DefaultName;
        try
        {
            await control.SplitAsync(name, count, isDryRun: false, stopping);
            LogOrdered(logger, name, count);
        }
        catch (StoreException refusal) when (!refusal.IsTransient)
        {
            _refusedUntil[map.Keyspace] = local.Now + RefusalInterval;
            LogRefused(logger, name, refusal.Message);
        }
    }

    [LoggerMessage(6711, LogLevel.Information, "The buckets of keyspace {Keyspace} have grown large, so they are split into {Count}")]
    private static partial void LogOrdered(ILogger logger, string keyspace, int count);

    [LoggerMessage(6712, LogLevel.Warning, "The buckets of keyspace {Keyspace} have grown large, but cannot be split. {Reason}")]
    private static partial void LogRefused(ILogger logger, string keyspace, string reason);
}
