namespace OrleansStore.Service.Engine;

/// <summary>
/// The gate of an engine with one process per datacenter. It admits every bucket, because the storage lock already excludes other processes
/// (invariant "one writer per replica").
/// </summary>
public sealed class OpenGate : IActivationGate
{
    private static readonly Activation Always = new();

    /// <inheritdoc/>
    public bool IsShared => false;

    /// <inheritdoc/>
    public bool IsHere(BucketId bucket) => true;

    /// <inheritdoc/>
    public ValueTask<IBucketActivation?> EnterAsync(BucketId bucket) => new(Always);

    /// <inheritdoc/>
    public ValueTask<bool> WakeAsync(BucketId bucket) => throw new InvalidOperationException("WakeAsync must not be called if IsShared is false.");

    private sealed class Activation : IBucketActivation
    {
        public void Leave()
        {
            // The gate is always open, so leaving needs no report.
        }
    }
}
