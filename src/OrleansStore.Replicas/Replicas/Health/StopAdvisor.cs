using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Finds out whether the store can do without a silo, by comparing the positions of all silos. Safe for concurrent use.</summary>
/// <remarks>
/// A founder of the buckets of a new keyspace may already have lost its folder. Its successor does not count until those buckets have added it.
/// </remarks>
internal sealed class StopAdvisor(
    PeerPositions peerPositions, LocalPositions localPositions, PositionResponder responder, SiloTopology topology, ClusterMonitor cluster, SiloStorage storage,
    SiloClock clock)
{
    // Followers learn the commit index with the next heartbeat, and seem to be behind until then.
    private static readonly TimeSpan MaxLagWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Task<StopAdvice>? _current;

    public ValueTask<StopAdvice> AdviseAsync()
    {
        lock (_gate)
        {
            // Concurrent callers share one check.
            return new(_current is { IsCompleted: false } running ? running : _current = AdviseAsync(topology.Local));
        }
    }

    public async Task<CopyView> SurveyAsync() => new(topology.Placement, await QueryAsync(SiloId.None, clock.Now));

    /// <summary>Checks any silo, which need not be running.</summary>
    public async Task<StopAdvice> AdviseAsync(SiloId subject)
    {
        if (!storage.IsOpen)
        {
            return StopAdvice.Unknown("The storage of this datacenter is not open yet.");
        }

        try
        {
            return await CompareAsync(subject, clock.Now + MaxLagWait);
        }
        catch (Exception reason) when (SiloStorage.IsTransient(reason))
        {
            return StopAdvice.Unknown($"The storage of this datacenter cannot be read: {reason.Message}");
        }
    }

    private static bool MayPass(StopObstacle obstacle) =>
        obstacle.Code is StopObstacle.Behind or StopObstacle.Unknown or StopObstacle.OtherTopology or StopObstacle.Unhealthy;

    // Another silo is checked before it is declared lost. Only the copies matter then, because the writes already do without it.
    private StopDecider CreateDecider(PlacementMap placement, SiloId subject)
    {
        var view = cluster.View;
        return new(placement, subject)
        {
            FindIllness = voter => subject == topology.Local ? view.ConditionOf(voter).FindStopObstacle(view.ConditionOf(subject)) : null,
        };
    }

    /// <summary>Queries the peers. The local replicas count for another silo as they would if that silo had asked.</summary>
    private async Task<IReadOnlyDictionary<SiloId, PositionAnswer>> QueryAsync(SiloId subject, MonotonicTime notBefore)
    {
        var answers = await peerPositions.QueryAsync(notBefore);
        return subject == topology.Local ? answers : new Dictionary<SiloId, PositionAnswer>(answers)
        {
            [topology.Local] = new(responder.IsDependable ? await localPositions.GetRecentAsync() : null),
        };
    }

    private async Task<StopAdvice> CompareAsync(SiloId subject, MonotonicTime deadline)
    {
        var placement = topology.Placement;

        // A refusal may use recent positions, which limits the cost of tight polling. An approval needs fresh ones, because another datacenter may have begun
        // to stop.
        var isFresh = false;
        var others = await QueryAsync(subject, new MonotonicTime(clock.Now.Ticks - peerPositions.ComparisonInterval.Ticks));
        var own = await localPositions.GetRecentAsync();
        var committed = StopDecider.FindCommitted(own, others);
        while (true)
        {
            if (placement != topology.Placement)
            {
                return clock.Now < deadline ? await CompareAsync(subject, deadline) : StopAdvice.Unknown("The topology is changing.");
            }

            var advice = CreateDecider(placement, subject).Decide(committed, others, subject == topology.Local ? own : null);
            if (advice.IsSafe && !isFresh)
            {
                (others, isFresh) = (await QueryAsync(subject, clock.Now), true);
                continue;
            }

            // The buckets of a dead silo may be changing their voters, which report no vote for a moment.
            if (advice.IsSafe || clock.Now >= deadline || (subject == topology.Local && !advice.Obstacles.Any(MayPass)))
            {
                return advice;
            }

            await Task.Delay(PollInterval, clock.Time);
            var answered = others.Where(static other => other.Value.Report is not null).Select(static other => other.Key).ToHashSet();
            (others, isFresh) = (await QueryAsync(subject, clock.Now), true);
            if (others.Any(other => other.Value.Report is not null && !answered.Contains(other.Key)))
            {
                // A datacenter has responded for the first time, so include its commit indexes.
                committed = StopDecider.FindCommitted(own, others);
            }
        }
    }
}
