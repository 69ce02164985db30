using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas;

/// <content>Whether the others can do without this datacenter.</content>
public sealed partial class BucketSilo
{
    // Followers learn what is committed with the next heartbeat: until then they seem to lack it.
    private static readonly TimeSpan LagPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LagInterval = TimeSpan.FromMilliseconds(100);

    private Task<StopAdvice>? _advice;
    private volatile bool _isLeaving;

    /// <inheritdoc cref="IStoreService.PrepareToStop"/>
    /// <remarks>Not where other silos stay: then the datacenter does.</remarks>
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
            // All who ask at the same time wait for one look.
            return new(_advice is { IsCompleted: false } advice ? advice : _advice = FindAdviceAsync());
        }
    }

    private async Task<StopAdvice> FindAdviceAsync()
    {
        try
        {
            return await CompareWithOthersAsync(Now + LagPatience);
        }
        catch (Exception reason) when (IsPassing(reason))
        {
            return StopAdvice.Unknown($"The storage of this datacenter cannot be asked: {reason.Message}");
        }
    }

    private async Task<StopAdvice> CompareWithOthersAsync(MonotonicTime end)
    {
        var placement = Placement;
        var decider = new StopDecider(placement, Local);

        // Callers in a tight loop are refused by what was found a moment ago. A yes is found out now: another datacenter may have begun to stop since.
        var isNew = false;
        var others = await AskPositionsAsync(new MonotonicTime(Now.Ticks - ComparisonInterval.Ticks));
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
                (others, isNew) = (await AskPositionsAsync(Now), true);
                continue;
            }

            if (advice.IsSafe || Now >= end || !advice.Obstacles.Any(static obstacle => obstacle.Code is StopObstacle.Behind or StopObstacle.Unknown or StopObstacle.OtherTopology))
            {
                return advice;
            }

            await Task.Delay(LagInterval, _environment.Time);
            var answered = others.Where(static other => other.Value.Report is not null).Select(static other => other.Key).ToHashSet();
            (others, isNew) = (await AskPositionsAsync(Now), true);
            if (others.Any(other => other.Value.Report is not null && !answered.Contains(other.Key)))
            {
                // Only now is it known what this one has seen committed.
                committed = StopDecider.FindCommitted(own, others);
            }
        }
    }
}
