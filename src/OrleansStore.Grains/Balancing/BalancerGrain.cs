using Orleans.Placement;
using OrleansStore.Grains.Access;
using OrleansStore.Grains.Buckets;

namespace OrleansStore.Grains.Balancing;

/// <summary>Runs the rounds of a datacenter's balancer, one at a time.</summary>
/// <remarks>A round proposes its moves as one epoch of the topology, so a duplicate activation is harmless.</remarks>
[PreferLocalPlacement]
internal sealed class BalancerGrain(StoreEngine engine, ClusterClientGate clients) : Grain, IBalancerGrain, IIncomingGrainCallFilter
{
    // Shorter than the caller's timeout, so that calls do not queue up.
    private static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Calls the grain of this cluster, and returns whether it ran a round.</summary>
    public static async Task<bool> TryStepAsync(IGrainFactory grains)
    {
        try
        {
            return await grains.GetGrain<IBalancerGrain>(0).StepAsync();
        }
        catch (Exception reason) when (BucketGrains.IsFailedCall(reason))
        {
            return false;
        }
    }

    public async Task<bool> StepAsync()
    {
        var isDone = engine.Uplink is { IsRemoved: false } && await TryRunAsync();
        if (!isDone)
        {
            // The next call places the grain on the caller's silo.
            DeactivateOnIdle();
        }

        return isDone;
    }

    public Task Invoke(IIncomingGrainCallContext context) => ClusterClientGate.IsFromClusterClient(context)
        ? clients.Refuse(context, "Only the silos of the cluster may call the balancer grain.")
        : context.Invoke();

    private async Task<bool> TryRunAsync()
    {
        try
        {
            using var timeout = new CancellationTokenSource(RoundTimeout);
            await engine.Datacenter.Balancer.StepAsync(timeout.Token);
            return true;
        }
        catch (Exception reason) when (reason is StoreException or OperationCanceledException)
        {
            return false;
        }
    }
}
