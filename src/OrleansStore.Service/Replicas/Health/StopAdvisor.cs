using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Finds out whether this datacenter can be stopped safely, by comparing its positions with the others'. Safe for concurrent use.</summary>
internal sealed class StopAdvisor(PeerPositions peerPositions, LocalPositions localPositions, SiloTopology topology, SiloStorage storage, SiloClock clock)
{
    // Followers learn the commit index with the next heartbeat, and seem to be behind until then.
    private static readonly TimeSpan MaxLagWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Task<StopAdvice>? _current;

    public ValueTask<StopAdvice> AdviseAsync()
    {
        if (!storage.IsOpen)
        {
            return new(StopAdvice.Unknown("The storage of this datacenter is not open yet."));
        }

        lock (_gate)
        {
            // Concurrent callers share one check.
            return new(_current is { IsCompleted: false } running ? running : _current = CheckAsync());
        }
    }

    private async Task<StopAdvice> CheckAsync()
    {
        try
        {
            return await CompareAsync(clock.Now + MaxLagWait);
        }
        catch (Exception reason) when (SiloStorage.IsTransient(reason))
        {
            return StopAdvice.Unknown($"The storage of this datacenter cannot be read: {reason.Message}");
        }
    }

    private async Task<StopAdvice> CompareAsync(MonotonicTime deadline)
    {
        var placement = topology.Placement;
        var decider = new StopDecider(placement, topology.Local);

        // A refusal may use recent positions, which limits the cost of tight polling. An approval needs fresh ones, because another datacenter may have begun
        // to stop.
        var isFresh = false;
        var others = await peerPositions.QueryAsync(new MonotonicTime(clock.Now.Ticks - peerPositions.ComparisonInterval.Ticks));
        var own = await localPositions.GetRecentAsync();
        var committed = StopDecider.FindCommitted(own, others);
        while (true)
        {
            if (placement != topology.Placement)
            {
                return clock.Now < deadline ? await CompareAsync(deadline) : StopAdvice.Unknown("The topology is changing.");
            }

            var advice = decider.Decide(committed, others, own);
            if (advice.IsSafe && !isFresh)
            {
                (others, isFresh) = (await peerPositions.QueryAsync(), true);
                continue;
            }

            if (advice.IsSafe || clock.Now >= deadline
                || !advice.Obstacles.Any(static obstacle => obstacle.Code is StopObstacle.Behind or StopObstacle.Unknown or StopObstacle.OtherTopology))
            {
                return advice;
            }

            await Task.Delay(PollInterval, clock.Time);
            var answered = others.Where(static other => other.Value.Report is not null).Select(static other => other.Key).ToHashSet();
            (others, isFresh) = (await peerPositions.QueryAsync(), true);
            if (others.Any(other => other.Value.Report is not null && !answered.Contains(other.Key)))
            {
                // A datacenter has responded for the first time, so include its commit indexes.
                committed = StopDecider.FindCommitted(own, others);
            }
        }
    }
}
