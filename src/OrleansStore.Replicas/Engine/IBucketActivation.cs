namespace OrleansStore.Service.Engine;

/// <summary>The right of this process to have one bucket in memory, from <see cref="IActivationGate.EnterAsync"/> to <see cref="Leave"/>.</summary>
public interface IBucketActivation
{
    /// <summary>
    /// Reports that the bucket is unloaded and its log is closed, because it hibernated, was evicted or failed. Called once; must not block or throw.
    /// </summary>
    void Leave();
}
