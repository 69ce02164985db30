using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Spreads the replicas of a datacenter over its silos, and marks the silos that are absent. Safe for concurrent use.</summary>
/// <remarks>A round keeps no state, and its result is dropped if the epoch has changed meanwhile. Two balancers at once are therefore harmless.</remarks>
internal sealed partial class Balancer(BucketSilo local, TopologyAgreement agreement, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<SiloId, MonotonicTime> _lastSeen = new();

    /// <summary>Has the engine's actor run a round, and returns false if that call fails. Without an actor, the rounds run here.</summary>
    public Func<Task<bool>>? Actor { get; set; }

    /// <summary>Whether moves wait, because a backup reads the replicas at which it began. A rebuild does not wait.</summary>
    public static bool WaitsForBackup(BucketSilo local, DatacenterId datacenter) =>
        local.Contents.BackupTime is not null && local.Placement.Topology.SilosIn(datacenter).All(silo => local.IsReachable(silo.Id));

    public Worker Start(WorkGroup work) => work.Start("balancer", new Pacing(Interval, Interval), TickAsync);

    /// <summary>Runs one round.</summary>
    /// <exception cref="StoreException">The silos could not agree on the result.</exception>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        var (map, home) = (local.Placement, local.Topology.Home);
        var (topology, siblings) = (map.Topology, map.Topology.SilosIn(home));

        // The other datacenters confirm an absence, and know the sizes of the buckets that must be rebuilt.
        var needsAll = siblings.Any(silo => silo.IsServing ? IsOverdue(silo) : map.AllBuckets.Any(bucket => map.IsHeldBy(bucket, silo.Id)));
        var loads = await LoadSurvey.AskAsync(local, needsAll ? topology.Silos : siblings);
        if (siblings.Any(silo => loads.TryGetValue(silo.Id, out var load) && load.Epoch != topology.Epoch))
        {
            return;
        }

        var planner = new SiloPlanner(map, home, loads, local.IsReachable);
        var moves = planner.Plan();
        local.Growth.Moves.Report(
            planner.Shares.Sum(static share => share.Replicas.Count(replica => replica.IsArriving || !share.Silo.IsServing)),
            planner.Shares.Sum(static share => share.Load?.ReceivedBytes ?? 0));
        if (siblings.FirstOrDefault(silo => silo.IsAbsent ? loads.ContainsKey(silo.Id) : IsConfirmedAbsent(silo, topology, loads)) is { } changed)
        {
            if (await TryProposeAsync(topology.PutSilos(changed with { IsAbsent = !changed.IsAbsent }), cancellationToken))
            {
                LogPresence(logger, changed.Name, changed.IsAbsent ? "is back, and gets replicas again" : "is absent, so its siblings rebuild its data");
            }
        }
        else if (!WaitsForBackup(local, home) && moves.Count > 0 && await TryProposeAsync(topology.Assign(moves), cancellationToken))
        {
            LogMoves(logger, moves.Count);
        }
    }

    private async Task<TimeSpan> TickAsync(CancellationToken stopping)
    {
        var map = local.Placement;
        var siblings = map.Topology.SilosIn(local.Topology.Home);
        if (siblings is [{ IsAbsent: false }])
        {
            return Worker.UntilWoken;
        }

        // A silo that is cut off cannot tell who else is running.
        var isCutOff = !map.Topology.IsMajority([.. map.Topology.Silos.Select(static silo => silo.Id).Where(local.IsReachable)]);
        foreach (var silo in siblings.Where(silo => isCutOff || local.IsReachable(silo.Id) || !_lastSeen.ContainsKey(silo.Id)))
        {
            _lastSeen[silo.Id] = local.Now;
        }

        if (!isCutOff && siblings.First(silo => local.IsReachable(silo.Id)).Id == local.Local && (Actor is not { } actor || !await actor()))
        {
            await StepAsync(stopping);
        }

        // A round reads a report of every bucket.
        return Interval * (1 + (map.AllBuckets.Length / 2048));
    }

    private bool IsOverdue(StoreSilo silo) =>
        !local.IsReachable(silo.Id) && _lastSeen.TryGetValue(silo.Id, out var seen) && local.Now - seen >= local.Options.SiloAbsence;

    private bool IsConfirmedAbsent(StoreSilo silo, Topology topology, Dictionary<SiloId, SiloLoad> loads) =>
        silo.IsServing && IsOverdue(silo) && topology.IsMajority(loads.Keys) && loads.Values.All(load => load.Unreachable.Contains(silo.Id));

    private async Task<bool> TryProposeAsync(Topology next, CancellationToken cancellationToken) =>
        next.Equals(await agreement.ProposeAsync(next, cancellationToken));

    [LoggerMessage(6701, LogLevel.Warning, "Silo {Silo} {Change}")]
    private static partial void LogPresence(ILogger logger, string silo, string change);

    [LoggerMessage(6702, LogLevel.Information, "The balancer moves {Count} replicas to other silos of this datacenter")]
    private static partial void LogMoves(ILogger logger, int count);
}
