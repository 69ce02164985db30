namespace OrleansStore.Grains.Balancing;

/// <summary>Plans the moves of replicas between the silos of a datacenter. Its key is 0. Only the silos of its cluster call it.</summary>
[Alias("orleansstore.balancer")]
internal interface IBalancerGrain : IGrainWithIntegerKey
{
    /// <summary>Runs one round. Returns false if it failed, in which case the caller runs the round and reports its error.</summary>
    [Alias("step"), ResponseTimeout("00:00:10")]
    Task<bool> StepAsync();
}
