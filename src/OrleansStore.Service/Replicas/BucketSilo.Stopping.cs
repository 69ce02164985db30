using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>Decides whether this datacenter can be stopped safely.</content>
public sealed partial class BucketSilo
{
    // Followers learn the commit index with the next heartbeat, and seem to be behind until then.
    private static readonly TimeSpan MaxLagWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LagInterval = TimeSpan.FromMilliseconds(100);

    private Task<StopAdvice>? _advice;
    private volatile bool _isLeaving;

    /// <inheritdoc cref="IStoreService.PrepareToStop"/>
    /// <remarks>Has no effect in a datacenter of several silos, which keeps running without this one.</remarks>
    public void PrepareToStop() => _isLeaving = !Gate.IsShared;

    /// <inheritdoc/>
    public ValueTask<StopAdvice> AdviseStopAsync()
    {
        if (_storage is null)
        {
            return new(StopAdvice.Unknown("The storage of this datacenter is not open yet."));
        }

        lock (_positionGate)
        {
            // Concurrent callers share one check.
            return new(_advice is { IsCompleted: false } advice ? advice : _advice = FindAdviceAsync());
        }
    }

    private async Task<StopAdvice> FindAdviceAsync()
    {
        try
        {
            return await CompareWithOthersAsync(Now + MaxLagWait);
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            return StopAdvice.Unknown($"The storage of this datacenter cannot be read: {reason.Message}");
        }
    }

    private async Task<StopAdvice> CompareWithOthersAsync(MonotonicTime end)
    {
        var placement = Placement;
        var decider = new StopDecider(placement, Local);

        // A refusal may use recent positions, which limits the cost of tight polling. An approval needs fresh ones, because another datacenter may have begun
        // to stop.
        var isNew = false;
        var others = await QueryPositionsAsync(new MonotonicTime(Now.Ticks - ComparisonInterval.Ticks));
        var own = await ListPositionsAsync();
        var committed = StopDecider.FindCommitted(own, others);
        while (true)
        {
            if (placement != Placement)
            {
                return Now < end ? await CompareWithOthersAsync(end) : StopAdvice.Unknown("The topology is changing.");
            }

            var advice = decider.Decide(committed, others, own);
            if (advice.IsSafe && !isNew)
            {
                (others, isNew) = (await QueryPositionsAsync(Now), true);
                continue;
            }

            if (advice.IsSafe || Now >= end
                || !advice.Obstacles.Any(static obstacle => obstacle.Code is StopObstacle.Behind or StopObstacle.Unknown or StopObstacle.OtherTopology))
            {
                return advice;
            }

            await Task.Delay(LagInterval, _environment.Time);
            var answered = others.Where(static other => other.Value.Report is not null).Select(static other => other.Key).ToHashSet();
            (others, isNew) = (await QueryPositionsAsync(Now), true);
            if (others.Any(other => other.Value.Report is not null && !answered.Contains(other.Key)))
            {
                // A datacenter has responded for the first time, so include its commit indexes.
                committed = StopDecider.FindCommitted(own, others);
            }
        }
    }
}
