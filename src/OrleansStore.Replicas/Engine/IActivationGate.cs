namespace OrleansStore.Service.Engine;

/// <summary>The engine port that decides when this process may hold a bucket in memory.</summary>
/// <remarks>
/// An engine with one process per datacenter admits every bucket immediately. An engine with virtual actors admits a bucket while its actor is active in this
/// process. Safe for concurrent use.
/// </remarks>
public interface IActivationGate
{
    /// <summary>
    /// Whether the buckets of this datacenter are spread over several processes, each bucket in one of them. The value never changes. If it is true:
    /// a request for a bucket in another process is sent to its actor, or over the links to the local datacenter;
    /// buckets with due work are woken through <see cref="WakeAsync"/>;
    /// and a bucket that another process has opened is unloaded instead of failed, because it may come back.
    /// </summary>
    bool IsShared { get; }

    /// <summary>The actors that own the replicas; null if the engine has none.</summary>
    internal IBucketActors? Actors => null;

    /// <summary>
    /// Whether this process may hold the bucket now, according to local knowledge. Does not block. Always true if <see cref="IsShared"/> is false.
    /// </summary>
    bool IsHere(BucketId bucket);

    /// <summary>Requests permission to load a bucket into memory.</summary>
    /// <remarks>
    /// Called when a bucket is needed and not in memory, for at most <see cref="Replicas.SiloOptions.MaxConcurrentActivations"/> buckets at a time.
    /// </remarks>
    /// <param name="bucket">A bucket that has a replica in this datacenter.</param>
    /// <returns>
    /// Null if this process may not hold the bucket now. Waiting requests are then refused as not proposed, and the next request tries again.
    /// </returns>
    /// <exception cref="Exception">Never thrown. An engine that cannot decide returns null.</exception>
    ValueTask<IBucketActivation?> EnterAsync(BucketId bucket);

    /// <summary>
    /// Wakes a bucket that has due work. The process that hosts the bucket calls <see cref="Replicas.BucketSilo.Wake"/>. Used only if <see cref="IsShared"/> is
    /// true.
    /// </summary>
    /// <param name="bucket">A bucket that has a replica in this datacenter.</param>
    /// <returns>False if no process could be reached. The caller tries again later.</returns>
    /// <exception cref="Exception">None.</exception>
    ValueTask<bool> WakeAsync(BucketId bucket);
}
